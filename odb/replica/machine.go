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

	"signalbox.internal/odb/sqldb"
)

// machine is what the log's commands lead to: the ODB in a SQLite file. It is the
// [raft.BatchingFSM] of a replica.
type machine struct {
	folder  string
	journal *journal
	brake   *brake
	clock   func() time.Time
	known   map[string]operation
	format  int // the newest that it knows
	log     *slog.Logger

	asItIs  func() bool
	small   int64      // see smallState
	writing sync.Mutex // one replay at a time
	reached uint64     // everything up to here is in the file

	using sync.RWMutex // held while db is in use; a snapshot puts another in its place
	db    *sqldb.Replica

	copyUsers atomic.Int32 // transfers that create or read a copy of the state
}

// stateName is the value of the journal that says which file is the present one.
const stateName = "state"

func stateFile(name []byte) string { return cmp.Or(string(name), "state.sqlite") }

// openMachine opens and checks the state. After an error nothing is left open.
func openMachine(ctx context.Context, m *machine, thorough bool) error {
	name, err := m.journal.Get([]byte(stateName))
	if err != nil {
		return fmt.Errorf("read the state file name: %w", err)
	}
	file := stateFile(name)
	if err := m.tidy(file); err != nil {
		return err
	}
	if err := m.mayChange(ctx, filepath.Join(m.folder, file)); err != nil {
		return err
	}
	if m.db, err = sqldb.OpenReplica(ctx, filepath.Join(m.folder, file), m.clock, m.log); err != nil {
		return err
	}
	if err = m.check(ctx, thorough); err == nil {
		m.reached, _, err = m.db.Position(ctx)
	}
	if err != nil {
		return errors.Join(err, m.close()) //nolint:contextcheck // closing has no context
	}
	return nil
}

// tidy removes the files of other states: snapshots that were not finished or have been
// followed by another.
func (m *machine) tidy(present string) error {
	files, err := matching(m.folder, stateFiles)
	for _, f := range files {
		base := filepath.Base(f)
		if base != present && !strings.HasPrefix(base, present+"-") {
			err = errors.Join(err, os.Remove(f))
		}
	}
	return err
}

func (m *machine) close() error {
	m.using.Lock()
	defer m.using.Unlock()
	return m.db.Close()
}

// Apply makes what an entry tells.
func (m *machine) Apply(l *raft.Log) any { return m.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch makes what entries tell and returns their outcomes: bytes of an [outcome], or
// an error when the replica has stopped.
func (m *machine) ApplyBatch(logs []*raft.Log) []any {
	m.writing.Lock()
	defer m.writing.Unlock()
	outcomes, err := m.replay(logs)
	answers := make([]any, len(logs))
	for i := range logs {
		answers[i] = err
		if err == nil {
			answers[i] = outcomes[i]
		}
	}
	return answers
}

// replay makes what entries tell, in one transaction; writing is held. An error stops
// the replica: the entries are committed, so the others have them.
func (m *machine) replay(logs []*raft.Log) (outcomes [][]byte, err error) {
	if err := m.brake.stopped(); err != nil {
		return nil, err
	}
	defer func() {
		if p := recover(); p != nil { // a fault in one command must not end the process
			err = fmt.Errorf("apply entries %d to %d: %v", logs[0].Index, logs[len(logs)-1].Index, p)
		}
		if err != nil {
			m.brake.stop(err)
		}
	}()
	var operations []sqldb.Operation
	var of []int // entry of an operation
	for i, l := range logs {
		o := sqldb.Operation{Position: l.Index, ID: fmt.Sprint("entry ", l.Index), Do: func(context.Context, *sqldb.DB) []byte { return nil }}
		switch l.Type { //nolint:exhaustive // the others lead to nothing
		case raft.LogCommand:
			if o, err = plan(m.known, m.format, l.Index, l.Data); err != nil {
				return nil, err
			}
		case raft.LogConfiguration: // it counts for the position of a snapshot
		default:
			continue
		}
		operations, of = append(operations, o), append(of, i)
	}
	outcomes = make([][]byte, len(logs))
	if len(operations) > 0 {
		made, err := m.db.Replay(context.Background(), operations)
		if err != nil {
			return nil, err
		}
		for i, o := range made {
			outcomes[of[i]] = o
		}
	}
	m.reached = max(m.reached, logs[len(logs)-1].Index)
	return outcomes, nil
}

// catchUp makes what the log tells up to a position that is known to be committed with
// this term, and waits for entries that have not come yet. Raft would tell so later.
func (m *machine) catchUp(ctx context.Context, p point) error {
	for {
		grown := m.journal.growth()
		there, err := m.advance(p) //nolint:contextcheck // what is begun is made, whoever waits
		if there || err != nil {
			return err
		}
		select {
		case <-grown:
		case <-m.brake.done:
			return m.brake.stopped()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// How many entries, and about how many bytes of them, are applied at once.
const (
	stride      = 64
	strideBytes = 4 << 20
)

// advance reports whether all up to a point is made, and makes what can be.
func (m *machine) advance(p point) (bool, error) {
	m.writing.Lock()
	defer m.writing.Unlock()
	if m.reached >= p.Position {
		return true, nil
	}
	var last raft.Log
	if err := m.journal.GetLog(p.Position, &last); errors.Is(err, raft.ErrLogNotFound) || last.Term != p.Term {
		return false, m.brake.stopped()
	}
	for m.reached < p.Position {
		var logs []*raft.Log
		for i, size := m.reached+1, 0; i <= min(p.Position, m.reached+stride) && size < strideBytes; i++ {
			l := new(raft.Log)
			if err := m.journal.GetLog(i, l); err != nil { // a snapshot is on its way
				return false, nil //nolint:nilerr // it is waited for
			}
			logs, size = append(logs, l), size+len(l.Data)
		}
		if _, err := m.replay(logs); err != nil {
			return false, err
		}
	}
	return true, nil
}

// Restore puts a snapshot in the place of the state. It has no error, for which raft
// would end the process: the replica stops instead.
func (m *machine) Restore(r io.ReadCloser) error {
	m.writing.Lock()
	defer m.writing.Unlock()
	if m.brake.stopped() != nil {
		return nil
	}
	if err := m.exchange(r); err != nil {
		m.brake.stop(fmt.Errorf("install snapshot: %w", err))
	}
	return nil
}

func (m *machine) exchange(r io.Reader) error {
	ctx := context.Background()
	name := fmt.Sprintf("state-%d.sqlite", time.Now().UnixNano())
	f, err := os.OpenFile(filepath.Join(m.folder, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	n, err := io.Copy(f, r)
	if err == nil && n == 0 {
		err = errors.New("the snapshot is empty")
	}
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	db, err := sqldb.OpenReplica(ctx, f.Name(), m.clock, m.log)
	if err != nil {
		return err
	}
	reached, _, err := db.Position(ctx)
	if err == nil {
		err = m.journal.Set([]byte(stateName), []byte(name))
	}
	if err = errors.Join(err, m.brake.stopped()); err != nil {
		return errors.Join(err, db.Close())
	}
	m.using.Lock()
	old := m.db
	m.db, m.reached = db, reached
	m.using.Unlock()
	m.journal.mu.Lock()
	m.journal.grow()
	m.journal.mu.Unlock()
	return errors.Join(old.Close(), m.tidy(name))
}

// save brings the state to the disk. What a crash takes of it is made again from the log.
func (m *machine) save(ctx context.Context) error {
	m.using.RLock()
	defer m.using.RUnlock()
	err := m.db.Save(ctx)
	if err != nil {
		m.brake.stop(err)
	}
	return err
}

// shrink returns the free space of the state's file to the file system.
func (m *machine) shrink(ctx context.Context) error {
	m.using.RLock()
	defer m.using.RUnlock()
	return m.db.GiveBack(ctx)
}
