package replica

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	"github.com/ncruces/go-sqlite3"
)

// journal is the log of a replica and the few values that must survive with it, in one
// SQLite file: a [raft.LogStore] and [raft.StableStore]. Whatever the disk refuses stops
// the replica, see brake: raft would end the process for some of it.
type journal struct {
	brake *brake
	limit func() error // for tests: what the disk says to a write

	mu          sync.Mutex
	db          *sqlite3.Conn
	statements  map[string]*sqlite3.Stmt
	first, last uint64
	grown       chan struct{} // closed when entries come, or a snapshot in their place
	closed      bool
}

const journalTables = `
	PRAGMA busy_timeout = 10000; PRAGMA journal_mode = wal; PRAGMA synchronous = full;
	CREATE TABLE IF NOT EXISTS entry (position INTEGER PRIMARY KEY, term INTEGER NOT NULL, type INTEGER NOT NULL, at_ns INTEGER NOT NULL, data BLOB, more BLOB) STRICT;
	CREATE TABLE IF NOT EXISTS value (name TEXT PRIMARY KEY, value BLOB NOT NULL) STRICT, WITHOUT ROWID`

func openJournal(path string, b *brake) (*journal, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600) // only its owner may read it
	if err != nil {
		return nil, err
	}
	if err := f.Close(); err != nil {
		return nil, err
	}
	db, err := sqlite3.Open(path)
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", path, err)
	}
	j := &journal{brake: b, db: db, statements: map[string]*sqlite3.Stmt{}, grown: make(chan struct{})}
	if err = errors.Join(smallPages(db), db.Exec(journalTables)); err == nil {
		err = j.bounds()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open %s: %w", path, err), j.close())
	}
	return j, nil
}

// smallPages has a file made of pages of 1 KiB: each entry is written on its own, with all the
// pages that it touches. One that cannot be changed now stays as it is.
func smallPages(db *sqlite3.Conn) error {
	s, _, err := db.Prepare(`PRAGMA page_size`)
	if err != nil {
		return err
	}
	isSmall := s.Step() && s.ColumnInt(0) == 1024
	if err := s.Close(); isSmall || err != nil {
		return err
	}
	_ = db.Exec(`PRAGMA busy_timeout = 10000; PRAGMA journal_mode = delete; PRAGMA synchronous = full; PRAGMA page_size = 1024; VACUUM`) // such as on a full disk
	return nil
}

func (j *journal) close() error {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.closed = true
	var errs []error
	for _, s := range j.statements {
		errs = append(errs, s.Close())
	}
	return errors.Join(append(errs, j.db.Close())...)
}

// run executes a statement and calls row for each of its rows; mu is held. Arguments are
// int64, string or []byte.
func (j *journal) run(text string, row func(s *sqlite3.Stmt), args ...any) error {
	if j.closed { // a member that connects may come late
		return errClosed
	}
	s := j.statements[text]
	if s == nil {
		var err error
		if s, _, err = j.db.Prepare(text); err != nil {
			return err
		}
		j.statements[text] = s
	}
	defer s.Reset() //nolint:errcheck // it tells again what Err told
	for i, a := range args {
		var err error
		switch v := a.(type) {
		case int64:
			err = s.BindInt64(i+1, v)
		case string:
			err = s.BindText(i+1, v)
		case []byte:
			err = s.BindBlob(i+1, v)
		}
		if err != nil {
			return err
		}
	}
	for s.Step() {
		if row != nil {
			row(s)
		}
	}
	return s.Err()
}

// write runs work as one transaction. An error stops the replica.
func (j *journal) write(what string, work func() error) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	if err := j.brake.stopped(); err != nil {
		return err
	}
	err := j.db.Exec(`BEGIN IMMEDIATE`)
	if err == nil {
		if err = work(); err == nil && j.limit != nil {
			err = j.limit()
		}
		if err == nil {
			err = j.db.Exec(`COMMIT`)
		}
		if err != nil {
			_ = j.db.Exec(`ROLLBACK`) // of no use if the disk has gone
		}
	}
	if err != nil {
		err = fmt.Errorf("%s: %w", what, err)
		j.brake.stop(err)
	}
	return err
}

// bounds reads where the log begins and ends.
func (j *journal) bounds() error {
	return j.run(`SELECT COALESCE(MIN(position), 0), COALESCE(MAX(position), 0) FROM entry`, func(s *sqlite3.Stmt) {
		j.first, j.last = uint64(s.ColumnInt64(0)), uint64(s.ColumnInt64(1)) //nolint:gosec // they were
	})
}

// FirstIndex returns the position of the oldest entry; 0 without any.
func (j *journal) FirstIndex() (uint64, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.first, nil
}

// LastIndex returns the position of the newest entry; 0 without any.
func (j *journal) LastIndex() (uint64, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.last, nil
}

// holds reports whether the log has a position.
func (j *journal) holds(position uint64) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return position > 0 && position >= j.first && position <= j.last
}

// GetLog reads an entry. When the disk fails, or has failed before, it is an empty one,
// which nobody will act upon.
func (j *journal) GetLog(position uint64, l *raft.Log) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	there := false
	err := j.run(`SELECT term, type, at_ns, data, more FROM entry WHERE position = ?`, func(s *sqlite3.Stmt) {
		there = true
		*l = raft.Log{
			Index: position, Term: uint64(s.ColumnInt64(0)), Type: raft.LogType(s.ColumnInt64(1)), //nolint:gosec // they were
			AppendedAt: time.Unix(0, s.ColumnInt64(2)), Data: s.ColumnBlob(3, nil), Extensions: s.ColumnBlob(4, nil),
		}
	}, int64(position)) //nolint:gosec // no log is so long
	if err != nil {
		j.brake.stop(fmt.Errorf("read entry %d of the log: %w", position, err))
	}
	if j.brake.stopped() != nil {
		*l = raft.Log{Index: position, Type: raft.LogNoop}
		return nil
	}
	if there {
		return nil
	}
	if position == 0 || position < j.first || position > j.last {
		return raft.ErrLogNotFound
	}
	j.brake.stop(fmt.Errorf("%w: entry %d of the log", errIncomplete, position))
	*l = raft.Log{Index: position, Type: raft.LogNoop}
	return nil
}

// StoreLog stores an entry.
func (j *journal) StoreLog(l *raft.Log) error { return j.StoreLogs([]*raft.Log{l}) }

// StoreLogs stores entries, all or none; they are on the disk then.
func (j *journal) StoreLogs(logs []*raft.Log) error {
	return j.write("write to the log", func() error {
		for _, l := range logs {
			err := j.run(`INSERT OR REPLACE INTO entry (position, term, type, at_ns, data, more) VALUES (?, ?, ?, ?, ?, ?)`, nil,
				int64(l.Index), int64(l.Term), int64(l.Type), l.AppendedAt.UnixNano(), l.Data, l.Extensions) //nolint:gosec // as above
			if err != nil {
				return err
			}
			j.last = l.Index
			if j.first == 0 {
				j.first = l.Index
			}
		}
		j.grow()
		return nil
	})
}

// grow wakes those who wait for what comes; mu is held.
func (j *journal) grow() {
	close(j.grown)
	j.grown = make(chan struct{})
}

// DeleteRange removes entries, both ends included.
func (j *journal) DeleteRange(from, to uint64) error {
	err := j.write("truncate the log", func() error {
		if err := j.run(`DELETE FROM entry WHERE position >= ? AND position <= ?`, nil, int64(from), int64(to)); err != nil { //nolint:gosec // as above
			return err
		}
		return j.bounds()
	})
	if err == nil {
		_ = j.shrink() // an optimisation, which needs free disk space
	}
	return err
}

// growth returns a channel that is closed when entries come, or a snapshot in their place.
func (j *journal) growth() <-chan struct{} {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.grown
}

// Set stores a value. Once the replica has stopped it is nil: raft would end the process
// for an error, and what it believes to be stored reaches nobody any more.
func (j *journal) Set(name, value []byte) error {
	_ = j.write("write log file", func() error { return j.put(string(name), value) })
	return nil
}

// put is Set within a write.
func (j *journal) put(name string, value []byte) error {
	return j.run(`INSERT OR REPLACE INTO value (name, value) VALUES (?, ?)`, nil, name, append([]byte{}, value...))
}

// Get returns a value; an empty one when there is none.
func (j *journal) Get(name []byte) ([]byte, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	var value []byte
	err := j.run(`SELECT value FROM value WHERE name = ?`, func(s *sqlite3.Stmt) { value = s.ColumnBlob(0, nil) }, string(name))
	return value, err
}

// SetUint64 is Set for a number.
func (j *journal) SetUint64(name []byte, n uint64) error {
	return j.Set(name, binary.BigEndian.AppendUint64(nil, n))
}

// GetUint64 is Get for a number; 0 when there is none.
func (j *journal) GetUint64(name []byte) (uint64, error) {
	value, err := j.Get(name)
	if err != nil || len(value) != 8 {
		return 0, err
	}
	return binary.BigEndian.Uint64(value), nil
}
