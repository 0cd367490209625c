package replica

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/sqldb"
)

// fsm is the replica's [raft.BatchingFSM]: it applies commands to the ODB in a SQLite file.
type fsm struct {
	folder    string
	logStore  *logStore
	stopper   *stopper
	clock     func() time.Time
	commands  map[string]commandFunc
	maxFormat int // the newest supported command format
	log       *slog.Logger

	noMigrate   func() bool // reports whether schema migrations are forbidden; may be nil
	maxCopySize int64       // see defaultMaxCopySize
	onlyCopy    bool        // neither the log nor another member could replace a damaged file
	applyMu     sync.Mutex  // serializes replays
	applied     uint64      // the last log index applied to the file

	dbMu sync.RWMutex // held while db is in use; Restore replaces db
	db   *sqldb.Replica

	copyUsers atomic.Int32 // transfers that create or read a copy of the state

	scanner scanner
	verdict *atomic.Pointer[storedVerdict] // the Store's; nil if the replica does not run
}

// stateFileKey is the log store's key for the name of the current state file.
const stateFileKey = "state"

// stateFile returns the name of the state database file: the name stored under stateFileKey, or the
// default if that is empty.
func stateFile(storedName []byte) string { return cmp.Or(string(storedName), "state.sqlite") }

// openFSM opens the state database of f and checks its integrity. A database larger than
// maxIntegrityCheckSize is checked only if thorough is true. After an error nothing is left open.
func openFSM(ctx context.Context, f *fsm, thorough bool) error {
	name, err := f.logStore.Get([]byte(stateFileKey))
	if err != nil {
		return fmt.Errorf("read the state file name: %w", err)
	}
	file := stateFile(name)
	if err := f.removeOtherStateFiles(file); err != nil {
		return err
	}
	if err := f.checkMigrationAllowed(ctx, filepath.Join(f.folder, file)); err != nil {
		return err
	}
	if f.db, err = sqldb.OpenReplicaAsItIs(ctx, filepath.Join(f.folder, file), f.clock, f.log, f.noMigrate); err != nil {
		return err
	}
	if err = f.check(ctx, thorough); err == nil {
		f.applied, _, err = f.db.Position(ctx)
	}
	if err != nil {
		return errors.Join(err, f.close()) //nolint:contextcheck // closing has no context
	}
	return nil
}

// removeOtherStateFiles removes incomplete and superseded state files: all except the current
// database file and its SQLite side files.
func (f *fsm) removeOtherStateFiles(current string) error {
	files, err := globIn(f.folder, stateFilePattern)
	for _, file := range files {
		base := filepath.Base(file)
		if base != current && !strings.HasPrefix(base, current+"-") {
			err = errors.Join(err, hostfs.Remove(file))
		}
	}
	return err
}

func (f *fsm) close() error {
	f.scanner.stop()
	f.dbMu.Lock()
	defer f.dbMu.Unlock()
	return f.db.Close()
}

// Apply applies one entry.
func (f *fsm) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch applies entries and returns, for each, an encoded [outcome], or an error if the
// replica has stopped.
func (f *fsm) ApplyBatch(logs []*raft.Log) []any {
	f.applyMu.Lock()
	defer f.applyMu.Unlock()
	outcomes, err := f.replay(logs)
	results := make([]any, len(logs))
	for i := range logs {
		results[i] = err
		if err == nil {
			results[i] = outcomes[i]
		}
	}
	return results
}

// replay applies entries; applyMu is held. An error stops the replica, because the entries are
// committed and cannot be skipped.
func (f *fsm) replay(logs []*raft.Log) (outcomes [][]byte, err error) {
	if err := f.stopper.stopped(); err != nil {
		return nil, err
	}
	defer func() {
		if p := recover(); p != nil { // a bug in one command must not crash the process
			err = fmt.Errorf("apply entries %d to %d: %v", logs[0].Index, logs[len(logs)-1].Index, p)
		}
		if err != nil {
			f.stopper.stop(err)
		}
	}()
	outcomes = make([][]byte, 0, len(logs))
	for len(outcomes) < len(logs) {
		more, err := f.replayTransaction(logs[len(outcomes):])
		if err != nil {
			return nil, err
		}
		outcomes = append(outcomes, more...)
	}
	return outcomes, nil
}

// replayTransaction applies entries in one transaction, and returns an outcome for each that it has applied.
// It stops after an entry of a comparison, because a marker needs the state at exactly its position.
func (f *fsm) replayTransaction(logs []*raft.Log) (outcomes [][]byte, err error) {
	var comparisonEntry *raft.Log
	var operations []sqldb.Operation
	var entryOf []int // index in logs of each operation
	for i, l := range logs {
		o := sqldb.Operation{Position: l.Index, ID: fmt.Sprint("entry ", l.Index), Do: func(context.Context, *sqldb.DB) []byte { return nil }}
		switch l.Type { //nolint:exhaustive // other types do not affect the state
		case raft.LogCommand:
			if o, err = decodeEntry(f.commands, f.maxFormat, l.Index, l.Data); err != nil {
				return nil, err
			}
		case raft.LogConfiguration: // advances the position that a snapshot records
		default:
			continue
		}
		operations, entryOf = append(operations, o), append(entryOf, i)
		if isComparisonEntry(o.ID) {
			comparisonEntry, logs = l, logs[:i+1]
			break
		}
	}
	outcomes = make([][]byte, len(logs))
	if len(operations) > 0 {
		results, err := f.db.Replay(context.Background(), operations)
		if err != nil {
			return nil, err
		}
		for i, o := range results {
			outcomes[entryOf[i]] = o
		}
	}
	if comparisonEntry != nil {
		if err := f.applyComparisonEntry(comparisonEntry); err != nil {
			return nil, err
		}
	}
	f.applied = max(f.applied, logs[len(logs)-1].Index)
	return outcomes, nil
}

// catchUp applies the log up to the read index p, and waits for any entries that have not arrived yet. All
// entries up to p are known to be committed, so it does not wait for raft's commit notification.
func (f *fsm) catchUp(ctx context.Context, p point) error {
	for {
		appended := f.logStore.appendSignal()
		caughtUp, err := f.tryCatchUp(p) //nolint:contextcheck // a replay must not be canceled
		if caughtUp || err != nil {
			return err
		}
		select {
		case <-appended:
		case <-f.stopper.done:
			return f.stopper.stopped()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// The limits of one batch of applied log entries: their number and their approximate total size.
const (
	applyBatchEntries = 64
	applyBatchBytes   = 4 << 20
)

// tryCatchUp applies the log up to the read index p if the local log has that entry. It reports whether the
// state database has reached p.
func (f *fsm) tryCatchUp(p point) (bool, error) {
	f.applyMu.Lock()
	defer f.applyMu.Unlock()
	if f.applied >= p.Position {
		return true, nil
	}
	var last raft.Log
	if err := f.logStore.GetLog(p.Position, &last); errors.Is(err, raft.ErrLogNotFound) || last.Term != p.Term {
		return false, f.stopper.stopped()
	}
	for f.applied < p.Position {
		var logs []*raft.Log
		for i, size := f.applied+1, 0; i <= min(p.Position, f.applied+applyBatchEntries) && size < applyBatchBytes; i++ {
			l := new(raft.Log)
			if err := f.logStore.GetLog(i, l); err != nil { // a snapshot is being installed
				return false, nil // the caller waits for it
			}
			logs, size = append(logs, l), size+len(l.Data)
		}
		if _, err := f.replay(logs); err != nil {
			return false, err
		}
	}
	return true, nil
}

// Restore replaces the state with a snapshot. It never returns an error, because raft would panic;
// a failure stops the replica instead.
func (f *fsm) Restore(r io.ReadCloser) error {
	f.applyMu.Lock()
	defer f.applyMu.Unlock()
	if f.stopper.stopped() != nil {
		return nil
	}
	if err := f.installState(r); err != nil {
		f.stopper.stop(fmt.Errorf("install snapshot: %w", err))
	}
	return nil
}

// installState writes a snapshot to a new database file and makes that file the current state.
func (f *fsm) installState(r io.Reader) error {
	ctx := context.Background()
	name := fmt.Sprintf("state-%d.sqlite", time.Now().UnixNano())
	file, err := os.OpenFile(filepath.Join(f.folder, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	n, err := io.Copy(file, r)
	if err == nil && n == 0 {
		err = errors.New("the snapshot is empty")
	}
	if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	db, err := sqldb.OpenReplicaAsItIs(ctx, file.Name(), f.clock, f.log, f.noMigrate)
	if err != nil {
		return err
	}
	reached, _, err := db.Position(ctx)
	if err == nil {
		err = f.logStore.Set([]byte(stateFileKey), []byte(name))
	}
	if err = errors.Join(err, f.stopper.stopped()); err != nil {
		return errors.Join(err, db.Close())
	}
	f.scanner.stop()
	f.dbMu.Lock()
	old := f.db
	f.db, f.applied = db, reached
	f.dbMu.Unlock()
	f.logStore.mu.Lock()
	f.logStore.notifyAppend()
	f.logStore.mu.Unlock()
	return errors.Join(old.Close(), f.removeOtherStateFiles(name))
}

// flush writes the state database to disk. Unflushed changes that a crash loses are replayed from
// the log.
func (f *fsm) flush(ctx context.Context) error {
	f.dbMu.RLock()
	defer f.dbMu.RUnlock()
	err := f.db.Save(ctx)
	if err != nil {
		f.stopper.stop(err)
	}
	return err
}

// shrink returns the free space of the state's file to the file system.
func (f *fsm) shrink(ctx context.Context) error {
	if f.scanner.running() { // the checkpoint would block writes while it waits for the scan
		return nil
	}
	f.dbMu.RLock()
	defer f.dbMu.RUnlock()
	return f.db.GiveBack(ctx)
}
