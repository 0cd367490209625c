package replica

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/internal/lowdisk"
	"signalbox.internal/odb/internal/replace"
	"signalbox.internal/odb/internal/sqlitefile"
	"signalbox.internal/odb/sqldb"
)

// ErrNotSoleMember rejects a [Salvage] of a replica whose group has other members.
var ErrNotSoleMember = errors.New("other members have replicas of this ODB; start this node to fetch a new copy, " +
	`or run "signalbox odb group" on another node for advice if they have no quorum; if they are permanently lost, add --last-survivor`)

// Salvage is [sqldb.Salvage] for the closed replica of a group's only member. The new replica has the
// readable rows of the state, with the rest of the log applied to them.
func Salvage(ctx context.Context, id, folder string, cfg sqldb.SalvageConfig) (odb.SalvageReport, error) {
	return (&salvage{id: id, folder: folder, cfg: cfg}).run(ctx)
}

// SalvageSurvivor is [Salvage] for a replica whose other members are permanently lost. Like [Store.Alone],
// it makes the replica the only member of a new epoch. It does not change an intact replica.
func SalvageSurvivor(ctx context.Context, id, folder string, cfg sqldb.SalvageConfig) (odb.SalvageReport, error) {
	return (&salvage{id: id, folder: folder, cfg: cfg, survivor: true}).run(ctx)
}

func (s *salvage) run(ctx context.Context) (odb.SalvageReport, error) {
	s.folder, s.cfg.Log = replace.Resolve(s.folder), cmp.Or(s.cfg.Log, slog.Default())
	return replace.Run(s.folder, s.cfg.DryRun, func(target string, report *odb.SalvageReport) error {
		s.report = report
		return s.build(ctx, target)
	})
}

// salvage builds a new replica folder from a damaged one.
type salvage struct {
	id, folder string
	cfg        sqldb.SalvageConfig
	report     *odb.SalvageReport
	survivor   bool // the other members are lost

	log      *damagedLog
	snapshot raft.SnapshotMeta
	position uint64 // of the new state

	fromState bool // the log is applied to the damaged state, not to a snapshot
}

func (s *salvage) build(ctx context.Context, target string) error {
	if _, err := os.Stat(s.folder); err != nil {
		return err
	}
	err := errors.Join(atomicfile.MkdirPrivate(target), (&Store{cfg: Config{Folder: s.folder}}).forEachDatabase(lowdisk.Resume))
	if err != nil {
		return err
	}
	if s.log, err = openDamagedLog(filepath.Join(s.folder, logFile)); err != nil {
		return err
	}
	defer s.log.close()
	state, base, err := s.sources()
	if err != nil {
		return err
	}
	if !s.survivor && slices.ContainsFunc(s.log.servers, func(x raft.Server) bool { return string(x.ID) != s.id }) {
		return ErrNotSoleMember
	}
	s.fromState = base == state
	job := sqldb.ReplicaSalvage{Source: base, Target: filepath.Join(target, stateFile(nil)), Archives: archiveDir{s.folder}}
	job.Replay = func(r *sqldb.Replica, applied func(string) bool) error {
		if err := s.replay(ctx, r, applied); err != nil {
			return err
		}
		if !s.fromState {
			s.report.Intact = sqlitefile.Intact(ctx, state)
		}
		s.report.Intact = s.report.Intact && !s.report.RecentLost && !s.log.loss.Any && sqlitefile.Intact(ctx, filepath.Join(s.folder, logFile))
		if !s.survivor {
			return s.checkMembers(ctx, r)
		}
		if !s.report.Intact {
			s.report.RecentLost = true // the others may have committed more
			s.report.Notes = append(s.report.Notes, "This node continues as the only replica. Remove or replace the lost nodes, and join any witness again.")
		}
		return nil
	}
	if err := sqldb.SalvageReplica(ctx, job, s.cfg, s.report); err != nil || s.report.Intact {
		return err
	}
	if err := os.CopyFS(archiveDir{target}.dir(), os.DirFS(archiveDir{s.folder}.dir())); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("copy the packages: %w", err)
	}
	return s.writeRaftState(target)
}

// sources returns the state's file, and the file to which the log is applied. That is a stored
// snapshot, or "" for an empty ODB, if the log has everything since.
func (s *salvage) sources() (state, base string, err error) {
	state = filepath.Join(s.folder, stateFile(s.log.values[stateFileKey]))
	if all, err := globIn(s.folder, "state*.sqlite"); err == nil && len(all) > 0 && !slices.Contains(all, state) {
		state = all[0] // the log has lost the name
	}
	store, err := raft.NewFileSnapshotStoreWithLogger(s.folder, 1, raftLogger(s.cfg.Log))
	if err != nil {
		return "", "", err
	}
	all, err := store.List()
	if len(all) > 0 {
		s.snapshot = *all[0]
	}
	if len(s.log.servers) == 0 || s.snapshot.ConfigurationIndex > s.log.serversAt {
		s.log.servers = s.snapshot.Configuration.Servers
	}
	if len(all) == 0 && s.log.first == 1 && s.log.completeAfter(0) {
		return state, "", err
	}
	if s.snapshot.Size > 0 && (s.log.completeAfter(s.snapshot.Index) || lowdisk.Size(state) == 0) {
		if _, content, err := store.Open(s.snapshot.ID); err == nil { // it verifies the checksum
			return state, filepath.Join(s.folder, snapshotFolder, s.snapshot.ID, "state.bin"), content.Close()
		}
	}
	return state, state, err
}

// checkMembers consults the member list if the log may have lost a change of the group.
func (s *salvage) checkMembers(ctx context.Context, r *sqldb.Replica) error {
	if len(s.log.servers) > 0 && !s.log.loss.Any {
		return nil
	}
	members, err := r.ListMembers(ctx)
	if slices.ContainsFunc(members, func(m odb.Member) bool { return m.ID != s.id && m.Removed.IsZero() }) {
		return ErrNotSoleMember
	}
	return err
}

func (s *salvage) incomplete(tables ...string) bool {
	return slices.ContainsFunc(s.report.Tables, func(t odb.TableLoss) bool { return slices.Contains(tables, t.Table) })
}

// findPosition determines the last entry that the copied state contains.
func (s *salvage) findPosition(ctx context.Context, r *sqldb.Replica, applied func(string) bool) (err error) {
	if !s.incomplete("replay_position") {
		s.position, _, err = r.Position(ctx)
		return err
	}
	s.position = s.snapshot.Index
	seen := map[string]bool{} // a retried request is in the log twice
	return s.log.commands(0, func(index uint64, c command, _ []byte) error {
		if !seen[c.ID] && applied(c.ID) {
			seen[c.ID], s.position = true, max(s.position, index)
		}
		return nil
	})
}

// replay applies the entries that the state lacks. A sole member commits every entry that it has stored.
func (s *salvage) replay(ctx context.Context, r *sqldb.Replica, applied func(string) bool) error {
	if err := s.findPosition(ctx, r, applied); err != nil {
		return err
	}
	// The log replaces whatever the state's own write-ahead log has lost.
	s.report.RecentLost = !s.log.completeAfter(s.position) || s.log.first == 0 && s.position < s.snapshot.Index ||
		s.incomplete("replay_position") && s.incomplete("replay_outcome")
	// Replayed messages may then get other sequence numbers, and an acknowledgement would delete the wrong one.
	renumbered, skipped := s.report.RecentLost || s.incomplete("odb_queue", "odb_delayed", "odb_message_id"), false
	commands := allCommands()
	err := s.log.commands(s.position, func(index uint64, c command, data []byte) error {
		renumbered = renumbered || c.Name == moveMessagesCommand && s.incomplete("odb_message") ||
			c.Name == "release delayed messages" && s.fromState // the node may have skipped some that are now recovered
		if renumbered && c.Name == "settle messages" {
			skipped = true
			return nil
		}
		o, err := decodeEntry(commands, newestFormat, index, data)
		if err == nil {
			_, err = r.Replay(ctx, []sqldb.Operation{o})
		}
		s.report.Replayed++
		return err
	})
	if err != nil {
		return err
	}
	if skipped {
		s.report.Notes = append(s.report.Notes, "Recent acknowledgements could not be matched to their messages, which will be delivered again.")
	}
	// A change set fails as a whole if it needs a lost definition.
	s.report.RecentLost = s.report.RecentLost || s.report.Replayed > 0 && s.incomplete("odb_definition") && s.incomplete("odb_change")
	s.position = max(s.position, s.log.last, s.snapshot.Index) + 1
	_, err = r.Replay(ctx, []sqldb.Operation{{Position: s.position, ID: odb.NewID(), Do: func(context.Context, *sqldb.DB) []byte { return nil }}})
	return err
}

// writeRaftState creates an empty log, and an empty snapshot at the position of the new state.
func (s *salvage) writeRaftState(target string) error {
	term := max(s.log.term, s.snapshot.Term) + 1
	stop := newStopper(func() {})
	ls, err := openLogStore(filepath.Join(target, logFile), stop)
	if err != nil {
		return err
	}
	err = errors.Join(ls.SetUint64([]byte(termKey), term), s.writeEpoch(ls), stop.stopped(), ls.close())
	if err != nil {
		return err
	}
	store, err := raft.NewFileSnapshotStoreWithLogger(target, 1, raftLogger(s.cfg.Log))
	if err != nil {
		return err
	}
	self := raft.Server{ID: raft.ServerID(s.id), Address: raft.ServerAddress(s.id)}
	if i := slices.IndexFunc(s.log.servers, func(x raft.Server) bool { return x.ID == self.ID }); i >= 0 {
		self.Address = s.log.servers[i].Address
	}
	_, encoder := raft.NewInmemTransport("") // only encodes addresses
	sink, err := store.Create(1, s.position, term, raft.Configuration{Servers: []raft.Server{self}}, s.position, encoder)
	if err != nil {
		return err
	}
	return sink.Close()
}

// writeEpoch retains the epoch, or starts the next one for a survivor. Its start count must exceed any that
// a returning member has seen, which would otherwise report a disk rollback.
func (s *salvage) writeEpoch(ls *logStore) error {
	stored := s.log.values[epochKey]
	if !s.survivor {
		return ls.Set([]byte(epochKey), stored)
	}
	starts := openings{}.reset(s.position * maxStartsPerLogIndex)
	return errors.Join(ls.Set([]byte(epochKey), decodeEpoch(stored).next().bytes()), ls.Set([]byte(startCountKey), encode(starts)))
}
