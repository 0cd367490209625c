package replica

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
)

// epoch identifies one generation of the Raft group. Each forced recovery after a lost quorum
// ([Store.Alone]) starts a new epoch, which supersedes the earlier ones. Members exchange raft messages
// only within an epoch, so lost members that return cannot outvote the recovered group.
type epoch struct {
	Number uint64 // number of recoveries
	Mark   uint64 // random ID, because two replicas may recover concurrently
}

// Keys in the log store, in addition to raft's own.
const (
	// epochKey is the key of the replica's encoded [epoch].
	epochKey = "era"
	// recoveryKey marks an unfinished forced recovery ([Store.Alone]). Its value is the replica's address.
	recoveryKey = "alone"
)

// epochSize is the size of an encoded epoch, in bytes.
const epochSize = 16

// bytes encodes the epoch for the log store and for connection headers.
func (e epoch) bytes() []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, e.Number), e.Mark)
}

// decodeEpoch reverses [epoch.bytes]. It returns the zero epoch if b has the wrong size.
func decodeEpoch(b []byte) epoch {
	if len(b) != epochSize {
		return epoch{}
	}
	return epoch{binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[8:])}
}

// next returns the following epoch, with a new random ID.
func (e epoch) next() epoch {
	var randomID [8]byte
	_, _ = rand.Read(randomID[:]) // it never fails
	return epoch{e.Number + 1, binary.BigEndian.Uint64(randomID[:])}
}

// supersededError stops a replica whose group was recovered without it and has continued in a later
// [epoch].
type supersededError struct{ newer epoch }

func (e *supersededError) Error() string {
	return "the group continued without this replica, which is resynchronizing from the others"
}

// epochHeader returns the encoded epoch, which is the header of an outgoing raft connection.
func (inst *instance) epochHeader() []byte {
	inst.epochMu.Lock()
	defer inst.epochMu.Unlock()
	return inst.epoch.bytes()
}

// acceptEpoch reads a peer's [epoch] from a raft connection and reports whether to accept the
// connection. If the peer's epoch is later, a replica that was never a member adopts that epoch; any
// other replica stops, so that it can be reset and rejoin in that epoch.
func (inst *instance) acceptEpoch(conn io.Reader) bool {
	var b [epochSize]byte
	if _, err := io.ReadFull(conn, b[:]); err != nil {
		return false
	}
	peerEpoch := decodeEpoch(b[:])
	inst.epochMu.Lock()
	defer inst.epochMu.Unlock()
	if peerEpoch == inst.epoch {
		return true
	}
	if peerEpoch.Number <= inst.epoch.Number {
		return false
	}
	neverJoined, err := inst.isNew()
	switch {
	case err != nil:
		return false
	case !neverJoined:
		inst.stopper.stop(&supersededError{peerEpoch})
		return false
	}
	_ = inst.logStore.Set([]byte(epochKey), peerEpoch.bytes()) // a failure stops the replica
	inst.epoch = peerEpoch
	return inst.stopper.stopped() == nil
}

// isNew reports whether the replica has never been a member of a group.
func (inst *instance) isNew() (bool, error) {
	last, err := inst.logStore.LastIndex()
	if err != nil || last > 0 {
		return false, err
	}
	all, err := inst.snapshots.List()
	return len(all) == 0, err
}

// resetForNewEpoch empties a replica that a later [epoch] has superseded, and otherwise does nothing. The
// caller must not have opened any file except the log store. If the reset is interrupted, the next connection
// from a peer of the later epoch triggers it again.
func (s *Store) resetForNewEpoch(ctx context.Context, ls *logStore) error {
	if s.nextEpoch == (epoch{}) {
		return s.retainSuperseded(ls)
	}
	ended, err := ls.Get([]byte(epochKey))
	if err := errors.Join(err, s.applyWholeLog(ctx, ls)); err != nil {
		return err
	}
	name, err := ls.Get([]byte(stateFileKey))
	if err == nil {
		err = hostfs.RemoveAll(filepath.Join(s.cfg.Folder, snapshotFolder))
	}
	if err != nil {
		return err
	}
	rename := stateFile(name) + " " + supersededName(decodeEpoch(ended), time.Now())
	s.starts = s.starts.reset(0) // the history that peers know does not apply to the new copy
	if err := ls.write("reset the log", func() error {
		if err := errors.Join(ls.run(`DELETE FROM entry`, nil), ls.run(`DELETE FROM value WHERE name NOT LIKE 'member %'`, nil)); err != nil {
			return err
		}
		next := fmt.Sprintf("state-%d.sqlite", time.Now().UnixNano())
		return errors.Join(ls.put(retainKey, []byte(rename)), ls.put(stateFileKey, []byte(next)), ls.put(epochKey, s.nextEpoch.bytes()), ls.put(startCountKey, encode(s.starts)), ls.loadBounds())
	}); err != nil {
		return err
	}
	s.nextEpoch = epoch{}
	return s.retainSuperseded(ls)
}

// finishRecovery turns the replica into a single-member group if a forced recovery ([Store.Alone]) is pending.
// A pending recovery is recorded under [recoveryKey], so it resumes after a power failure.
func (inst *instance) finishRecovery(edit recoveryFunc) error {
	address, err := inst.logStore.Get([]byte(recoveryKey))
	if err != nil || len(address) == 0 {
		return err
	}
	self := raft.Server{ID: inst.config.LocalID, Address: raft.ServerAddress(address)}
	last, err := inst.logStore.LastIndex()
	if err != nil {
		return err
	}
	err = raft.RecoverCluster(inst.config, recoveryFSM{inst.fsm, last, edit}, raftLog{inst.logStore}, inst.logStore, inst.snapshots, inst.transport, raft.Configuration{Servers: []raft.Server{self}})
	next := inst.epoch.next()
	return errors.Join(err, inst.logStore.write("create a single-member group", func() error {
		if err == nil {
			err = inst.logStore.put(epochKey, next.bytes())
			inst.epoch = next
			inst.fsm.verdict.Store(new(storedVerdict)) // this replica now defines the data, even if it was outvoted
		}
		return errors.Join(err, inst.logStore.run(`DELETE FROM value WHERE name IN (?, ?, ?)`, nil, recoveryKey, noVoteUntilKey, verdictKey))
	}))
}

// recoveryFSM wraps the fsm during a recovery, in which a snapshot replaces the log. It advances
// the state's position to the end of the log before taking that snapshot. Raft does not apply every
// type of entry, so the last entries would otherwise appear to be missing.
type recoveryFSM struct {
	*fsm
	lastIndex uint64 // of the log
	edit      recoveryFunc
}

// Snapshot implements [raft.FSM].
func (r recoveryFSM) Snapshot() (raft.FSMSnapshot, error) {
	if r.lastIndex > r.applied {
		r.ApplyBatch([]*raft.Log{{Index: r.lastIndex, Type: raft.LogConfiguration}})
	}
	if err := errors.Join(r.advanceFencingTokens(context.Background()), r.pauseWorkflowRuns(context.Background())); err != nil {
		return nil, err
	}
	r.editState(context.Background())
	return r.fsm.Snapshot()
}

// recoveryFunc is [Config.OnRecovery]. It bypasses the log, and runs again after a power failure.
type recoveryFunc = func(ctx context.Context, db interface {
	odb.Store
	odb.Durable
}) error

// recoveryEditTimeout outlasts the short leases that a lost member may still hold.
const recoveryEditTimeout = 30 * time.Second

func (r recoveryFSM) editState(ctx context.Context) {
	if r.edit == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, recoveryEditTimeout)
	defer cancel()
	err := r.edit(ctx, r.db.Whole(archiveDir{r.folder}))
	if _, moved := errors.AsType[*odb.Moved](err); err != nil && !moved {
		r.log.ErrorContext(ctx, "the recovery continues, but work of the lost members may be repeated", "error", err)
	}
}

// backUpFiles copies a replica's files, except package archives, to a new folder. The files must
// not be written during the copy.
func backUpFiles(from, to string) error {
	if err := os.Mkdir(to, 0o700); err != nil {
		return err
	}
	return filepath.WalkDir(from, func(path string, d os.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name, err := filepath.Rel(from, path)
		switch {
		case err != nil || name == ".":
			return err
		case d.IsDir() && (name == "packages" || strings.HasPrefix(name, damagedPrefix) || strings.HasPrefix(name, outvotedPrefix)):
			return filepath.SkipDir
		case d.IsDir():
			return os.Mkdir(filepath.Join(to, name), 0o700)
		case strings.HasSuffix(name, "-shm"):
			return nil
		}
		return copyFile(path, filepath.Join(to, name))
	})
}

// copyFile copies a file to a path that must not exist, and syncs the copy to disk.
func copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close() //nolint:errcheck // read-only
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Sync(), out.Close())
}
