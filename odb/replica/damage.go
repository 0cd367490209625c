package replica

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"
	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/internal/lowdisk"
)

var (
	errMissingOrCorrupt = errors.New("data is missing or corrupt")
	errSuspectedDamage  = errors.New("the replica's files appear to be damaged")
)

// isCorrupt reports whether an error is about the content of a file, so that a retry cannot help.
func isCorrupt(err error) bool {
	return errors.Is(err, sqlite3.CORRUPT) || errors.Is(err, sqlite3.NOTADB) || errors.Is(err, errMissingOrCorrupt) || errors.Is(err, errSuspectedDamage)
}

// damagedError reports that a replica's files are corrupt, so the replica needs a new copy of the
// ODB from the leader.
type damagedError struct {
	cause      string
	soleMember bool // its log is readable and lists no other member
}

// Error implements error.
func (e *damagedError) Error() string {
	what := fmt.Sprintf("this node's replica of the ODB is damaged (%s)", e.cause)
	if e.soleMember {
		return what + ", and no other node has a replica; " + soleReplicaAdvice
	}
	return what + "; it fetches a new copy as soon as the other nodes have a quorum without it. " +
		`If they cannot form one, run "signalbox odb group" on one of them for advice; if there are none, ` + soleReplicaAdvice
}

const soleReplicaAdvice = `stop the node and run "signalbox odb salvage", or restore a backup into an empty data directory`

// checkLogExists returns an error if the Raft log file was lost, before a new log is created in its
// place. The log is the first file that a replica creates, so a state file or snapshot without a
// log proves the loss.
func checkLogExists(folder string) error {
	info, err := os.Stat(filepath.Join(folder, logFile))
	if err == nil && info.Size() > 0 || err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	others, err := globIn(folder, stateFilePattern, filepath.Join(snapshotFolder, "*"))
	if err == nil && len(others) > 0 {
		err = fmt.Errorf("%w: %s is empty or missing", errMissingOrCorrupt, logFile)
	}
	return err
}

// checkLogCommits returns an error if opening the Raft log would discard acknowledged entries or votes.
func checkLogCommits(folder string) error {
	if lowdisk.LostCommits(filepath.Join(folder, logFile)) {
		return fmt.Errorf("%w: committed changes in %s-wal are unreadable", errMissingOrCorrupt, logFile)
	}
	return nil
}

// check verifies the integrity of the log file, and that the log continues without a gap from the
// snapshot that ends at snapshotIndex.
func (ls *logStore) check(snapshotIndex uint64) error {
	ls.mu.Lock()
	var problem string
	err := ls.run(`PRAGMA quick_check(1)`, func(s *sqlite3.Stmt) { problem = s.ColumnText(0) })
	ls.mu.Unlock()
	if err == nil && problem != "ok" {
		err = fmt.Errorf("%w: %s", errMissingOrCorrupt, problem)
	}
	if err == nil {
		err = ls.trimBeforeGap(snapshotIndex)
	}
	if err != nil {
		return fmt.Errorf("check %s: %w", logFile, err)
	}
	ls.mu.Lock()
	defer ls.mu.Unlock()
	n, err := ls.queryInt(`SELECT COUNT(*) FROM entry`)
	if err == nil && n > 0 && (ls.first > snapshotIndex+1 || uint64(n) != ls.last-ls.first+1) {
		err = fmt.Errorf("%w: %s has %d of the entries %d to %d, and the snapshot ends at %d", errMissingOrCorrupt, logFile, n, ls.first, ls.last, snapshotIndex)
	}
	return err
}

// maxIntegrityCheckSize is the size, in bytes, up to which the state database is checked for corruption at
// every start. Damage in a larger database is found when the damaged part is read.
const maxIntegrityCheckSize = 32 << 20

// check verifies the integrity of the state database. Unless thorough is set, it skips a database
// larger than maxIntegrityCheckSize.
func (f *fsm) check(ctx context.Context, thorough bool) error {
	size, err := f.db.Size(ctx)
	if err != nil || size > maxIntegrityCheckSize && !thorough {
		return err
	}
	problem, err := f.db.Integrity(ctx, thorough)
	if err == nil && problem != "" {
		err = fmt.Errorf("%w: the state: %s", errMissingOrCorrupt, problem)
	}
	if isCorrupt(err) && f.onlyCopy {
		f.log.WarnContext(ctx, "the only replica of the ODB is damaged; continuing with its readable data", "error", err, "remedy", soleReplicaAdvice)
		f.db.TolerateDamage()
		return nil
	}
	return err
}

// Damaged reports whether this is the only replica and needs a [Salvage].
func (s *Store) Damaged() bool { return s.damaged.Load() }

// rejectIfDamaged precedes a write that would probably meet the damage. A logged command that cannot
// be applied stops the replica.
func (s *Store) rejectIfDamaged(op, key string) error {
	if !s.Damaged() {
		return nil
	}
	return odb.Errorf(odb.Invalid, op, key, "%w", odb.ErrDamaged)
}

// isSoleMember reports whether the log is readable and lists no other member.
func (s *Store) isSoleMember(inst *instance) bool {
	if inst.snapshots == nil { // the log did not pass its check
		return false
	}
	all, err := inst.storedServers()
	return err == nil && len(all) == 1 && string(all[0].ID) == s.cfg.ID
}

// openState opens the state database. A damaged database is rebuilt from the snapshot and the log if they
// contain all the data. A replica that is rebuilt this way has lost nothing, so it need not be demoted to a
// non-voter.
func (s *Store) openState(ctx context.Context, inst *instance, snapshot raft.SnapshotMeta) error {
	f := inst.snapshots.fsm
	complete := snapshot.Index == 0 || snapshot.Size > 0
	f.onlyCopy = !complete && s.isSoleMember(inst)
	err := openFSM(ctx, f, s.damageSuspected.Load() || s.Damaged())
	if isCorrupt(err) && complete {
		if err = s.quarantine(ctx, err, stateFilePattern); err == nil {
			err = openFSM(ctx, f, false)
		}
	}
	if err == nil {
		err = f.dropSupersededState(ctx, snapshot)
	}
	if err != nil {
		return err
	}
	inst.fsm = f
	s.damaged.Store(f.db.Damaged())
	return inst.restoreIfBehind(snapshot) //nolint:contextcheck // raft has none to pass on
}

// classifyOpenError converts an error from opening an instance to a [damagedError] if the
// instance's files are corrupt.
func (s *Store) classifyOpenError(inst *instance, err error) error {
	if !isCorrupt(err) {
		return err
	}
	return &damagedError{cause: err.Error(), soleMember: s.isSoleMember(inst)}
}

// replaceDamaged quarantines a damaged replica's files and rejoins the group to get a new copy of
// the ODB. The replica may have lost votes and acknowledged entries, so its files stay in place,
// and raft stays stopped, until a quorum of the other members has demoted it to a non-voter.
func (s *Store) replaceDamaged(ctx context.Context, d *damagedError) error {
	rollback := &rollbackError{}
	p, err := s.awaitDemotion(ctx, rollback)
	if err != nil {
		s.log.DebugContext(ctx, "damaged replica is waiting for a leader", "error", err)
		return d
	}
	s.reopenMu.Lock()
	// The log goes first: after a crash in between, checkLogExists finds the rest.
	err = s.quarantine(ctx, errors.New(d.cause), logFile+"*", stateFilePattern, snapshotFolder)
	s.reopenMu.Unlock()
	if err != nil {
		return fmt.Errorf("%w (%w)", d, err)
	}
	if err := s.rejoin(ctx, rollback, p); err != nil {
		return fmt.Errorf("%w (%w)", err, rollback) // the retry must not start from an empty log that may vote
	}
	return nil
}

// File names, patterns and prefixes in a replica's folder.
const (
	stateFilePattern = "state*"
	snapshotFolder   = "snapshots"
	damagedPrefix    = "damaged-"
)

// maxQuarantined is how many folders of damaged files are retained. The limit keeps a failing disk
// from filling up.
const maxQuarantined = 3

// quarantine moves the damaged files that match patterns, in the order of the patterns, into a new
// folder. It deletes the oldest such folders beyond maxQuarantined.
func (s *Store) quarantine(ctx context.Context, cause error, patterns ...string) error {
	to, err := s.moveAside(damagedPrefix, patterns...)
	if err != nil {
		return fmt.Errorf("move the damaged files aside: %w", err)
	}
	s.log.WarnContext(ctx, "the replica of the ODB was damaged and is being replaced; check the disk", "damaged_files", to, "error", cause)
	older := slices.DeleteFunc(s.quarantineFolders(), func(dir string) bool { return dir == to })
	for _, dir := range older[:max(0, len(older)-(maxQuarantined-1))] {
		_ = hostfs.RemoveAll(dir) // it only takes space
	}
	return nil
}

// moveAside moves the files that match patterns, in the order of the patterns, into a new folder whose name
// starts with prefix and the time.
func (s *Store) moveAside(prefix string, patterns ...string) (folder string, err error) {
	files, err := globIn(s.cfg.Folder, patterns...)
	if err != nil {
		return "", err
	}
	folder, err = os.MkdirTemp(s.cfg.Folder, prefix+s.cfg.Clock().UTC().Format("20060102-150405.000-"))
	for i := 0; i < len(files) && err == nil; i++ {
		err = hostfs.Rename(files[i], filepath.Join(folder, filepath.Base(files[i])))
	}
	return folder, err
}

// quarantineFolders returns the folders with damaged files, oldest first.
func (s *Store) quarantineFolders() []string {
	all, _ := globIn(s.cfg.Folder, damagedPrefix+"*") //nolint:errcheck // the pattern is valid
	return all
}

// globIn returns the paths in a folder that match patterns. The folder's own name may
// contain pattern characters.
func globIn(folder string, patterns ...string) (paths []string, err error) {
	for _, pattern := range patterns {
		names, err := fs.Glob(os.DirFS(folder), filepath.ToSlash(pattern))
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			paths = append(paths, filepath.Join(folder, name))
		}
	}
	return paths, nil
}
