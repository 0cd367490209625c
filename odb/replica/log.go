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

	"signalbox.internal/odb/sqliteuri"
)

// logStore implements [raft.LogStore] and [raft.StableStore] in one SQLite file. A disk error stops
// the instance through its [stopper], because raft would panic on some errors.
type logStore struct {
	stopper   *stopper
	writeHook func() error // for tests: injects a write error

	mu          sync.Mutex
	db          *sqlite3.Conn
	statements  map[string]*sqlite3.Stmt
	first, last uint64        // indexes of the oldest and newest entry; 0 if the log is empty
	appended    chan struct{} // closed when entries are appended or a snapshot is installed
	closed      bool
}

// logStoreSchema configures the log's SQLite file and creates its tables.
const logStoreSchema = `
	PRAGMA busy_timeout = 10000; PRAGMA journal_mode = wal; PRAGMA synchronous = full;
	CREATE TABLE IF NOT EXISTS entry (position INTEGER PRIMARY KEY, term INTEGER NOT NULL, type INTEGER NOT NULL, at_ns INTEGER NOT NULL, data BLOB, more BLOB) STRICT;
	CREATE TABLE IF NOT EXISTS value (name TEXT PRIMARY KEY, value BLOB NOT NULL) STRICT, WITHOUT ROWID`

// openLogStore opens or creates the log store at path. Later disk errors are reported to stop.
func openLogStore(path string, stop *stopper) (*logStore, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600) // only its owner may read it
	if err != nil {
		return nil, err
	}
	if err := f.Close(); err != nil {
		return nil, err
	}
	db, err := sqlite3.Open(sqliteuri.Of(path, nil))
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", path, err)
	}
	ls := &logStore{stopper: stop, db: db, statements: map[string]*sqlite3.Stmt{}, appended: make(chan struct{})}
	if err = errors.Join(useSmallPages(db), db.Exec(logStoreSchema)); err == nil {
		err = ls.loadBounds()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open %s: %w", path, err), ls.close())
	}
	return ls, nil
}

// useSmallPages converts the file to 1 KiB pages, because each entry is synced separately with
// every page that it touches. If the conversion fails, the file stays unchanged.
func useSmallPages(db *sqlite3.Conn) error {
	s, _, err := db.Prepare(`PRAGMA page_size`)
	if err != nil {
		return err
	}
	isSmall := s.Step() && s.ColumnInt(0) == 1024
	if err := s.Close(); isSmall || err != nil {
		return err
	}
	_ = db.Exec(`PRAGMA busy_timeout = 10000; PRAGMA journal_mode = delete; PRAGMA synchronous = full; PRAGMA page_size = 1024; VACUUM`) // can fail on a full disk
	return nil
}

func (ls *logStore) close() error {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	ls.closed = true
	var errs []error
	for _, s := range ls.statements {
		errs = append(errs, s.Close())
	}
	return errors.Join(append(errs, ls.db.Close())...)
}

// run executes a statement and calls onRow for each of its rows; mu is held. Arguments are
// int64, string or []byte.
func (ls *logStore) run(query string, onRow func(s *sqlite3.Stmt), args ...any) error {
	if ls.closed { // a handshake can outlast the instance
		return errClosed
	}
	s := ls.statements[query]
	if s == nil {
		var err error
		if s, _, err = ls.db.Prepare(query); err != nil {
			return err
		}
		ls.statements[query] = s
	}
	defer s.Reset() //nolint:errcheck // repeats the result of Err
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
		if onRow != nil {
			onRow(s)
		}
	}
	return s.Err()
}

// write runs transaction atomically. An error is prefixed with description and stops the replica.
func (ls *logStore) write(description string, transaction func() error) error {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if err := ls.stopper.stopped(); err != nil {
		return err
	}
	err := ls.db.Exec(`BEGIN IMMEDIATE`)
	if err == nil {
		if err = transaction(); err == nil && ls.writeHook != nil {
			err = ls.writeHook()
		}
		if err == nil {
			err = ls.db.Exec(`COMMIT`)
		}
		if err != nil {
			_ = ls.db.Exec(`ROLLBACK`) // fails too if the disk is gone
		}
	}
	if err != nil {
		err = fmt.Errorf("%s: %w", description, err)
		ls.stopper.stop(err)
	}
	return err
}

// loadBounds reads the first and last index of the log.
func (ls *logStore) loadBounds() error {
	return ls.run(`SELECT COALESCE(MIN(position), 0), COALESCE(MAX(position), 0) FROM entry`, func(s *sqlite3.Stmt) {
		ls.first, ls.last = uint64(s.ColumnInt64(0)), uint64(s.ColumnInt64(1))
	})
}

// FirstIndex returns the index of the oldest entry, or 0 if the log is empty.
func (ls *logStore) FirstIndex() (uint64, error) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	return ls.first, nil
}

// LastIndex returns the index of the newest entry, or 0 if the log is empty.
func (ls *logStore) LastIndex() (uint64, error) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	return ls.last, nil
}

// contains reports whether the log has an entry at position.
func (ls *logStore) contains(position uint64) bool {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	return position > 0 && position >= ls.first && position <= ls.last
}

// GetLog reads a log entry into l. A disk error is not returned: it stops the instance, and l becomes a no-op
// entry. A stopped instance sends nothing, so no other member receives that entry.
func (ls *logStore) GetLog(position uint64, l *raft.Log) error {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	found := false
	err := ls.run(`SELECT term, type, at_ns, data, more FROM entry WHERE position = ?`, func(s *sqlite3.Stmt) {
		found = true
		*l = raft.Log{
			Index: position, Term: uint64(s.ColumnInt64(0)), Type: raft.LogType(s.ColumnInt64(1)),
			AppendedAt: time.Unix(0, s.ColumnInt64(2)), Data: s.ColumnBlob(3, nil), Extensions: s.ColumnBlob(4, nil),
		}
	}, int64(position))
	if err != nil {
		ls.stopper.stop(fmt.Errorf("read entry %d of the log: %w", position, err))
	}
	if ls.stopper.stopped() != nil {
		*l = raft.Log{Index: position, Type: raft.LogNoop}
		return nil
	}
	if found {
		return nil
	}
	if position == 0 || position < ls.first || position > ls.last {
		return raft.ErrLogNotFound
	}
	ls.stopper.stop(fmt.Errorf("%w: entry %d of the log", errMissingOrCorrupt, position))
	*l = raft.Log{Index: position, Type: raft.LogNoop}
	return nil
}

// StoreLog stores an entry.
func (ls *logStore) StoreLog(l *raft.Log) error { return ls.StoreLogs([]*raft.Log{l}) }

// StoreLogs stores entries atomically and syncs them to disk.
func (ls *logStore) StoreLogs(logs []*raft.Log) error {
	return ls.write("write to the log", func() error {
		for _, l := range logs {
			err := ls.run(`INSERT OR REPLACE INTO entry (position, term, type, at_ns, data, more) VALUES (?, ?, ?, ?, ?, ?)`, nil,
				int64(l.Index), int64(l.Term), int64(l.Type), l.AppendedAt.UnixNano(), l.Data, l.Extensions)
			if err != nil {
				return err
			}
			ls.last = l.Index
			if ls.first == 0 {
				ls.first = l.Index
			}
		}
		ls.notifyAppend()
		return nil
	})
}

// notifyAppend wakes the waiters on appendSignal; mu is held.
func (ls *logStore) notifyAppend() {
	close(ls.appended)
	ls.appended = make(chan struct{})
}

// DeleteRange removes entries, both ends included.
func (ls *logStore) DeleteRange(from, to uint64) error {
	err := ls.write("truncate the log", func() error {
		if err := ls.run(`DELETE FROM entry WHERE position >= ? AND position <= ?`, nil, int64(from), int64(to)); err != nil {
			return err
		}
		return ls.loadBounds()
	})
	if err == nil {
		_ = ls.shrink() // an optimisation, which needs free disk space
	}
	return err
}

// appendSignal returns a channel that is closed when entries are appended or a snapshot is
// installed.
func (ls *logStore) appendSignal() <-chan struct{} {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	return ls.appended
}

// Set stores a value. It never returns an error, because raft would panic. A failure stops the
// instance instead, so nothing that depends on the value reaches another member.
func (ls *logStore) Set(name, value []byte) error {
	_ = ls.write("write log file", func() error { return ls.put(string(name), value) })
	return nil
}

// put stores a value under a key, inside a transaction that write has started.
func (ls *logStore) put(name string, value []byte) error {
	return ls.run(`INSERT OR REPLACE INTO value (name, value) VALUES (?, ?)`, nil, name, append([]byte{}, value...))
}

// Get returns a value, which is empty if the key does not exist.
func (ls *logStore) Get(name []byte) ([]byte, error) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	var value []byte
	err := ls.run(`SELECT value FROM value WHERE name = ?`, func(s *sqlite3.Stmt) { value = s.ColumnBlob(0, nil) }, string(name))
	return value, err
}

// SetUint64 is Set for a number.
func (ls *logStore) SetUint64(name []byte, n uint64) error {
	return ls.Set(name, binary.BigEndian.AppendUint64(nil, n))
}

// GetUint64 is Get for a number; it returns 0 if the key does not exist.
func (ls *logStore) GetUint64(name []byte) (uint64, error) {
	value, err := ls.Get(name)
	if err != nil || len(value) != 8 {
		return 0, err
	}
	return binary.BigEndian.Uint64(value), nil
}
