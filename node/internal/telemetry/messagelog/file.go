package messagelog

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"

	"github.com/ncruces/go-sqlite3"
)

// A file of messages is a SQLite database. What messages are found by stands apart from
// what is told of them, so that a search reads little.
const (
	format = 1 // user_version
	schema = `
CREATE TABLE message(id INTEGER PRIMARY KEY, cid TEXT NOT NULL, kind INTEGER NOT NULL, transport TEXT NOT NULL, channel TEXT NOT NULL, service TEXT NOT NULL) STRICT;
CREATE INDEX message_cid ON message(cid);
CREATE TABLE summary(id INTEGER PRIMARY KEY, doc TEXT NOT NULL) STRICT;
CREATE TABLE content(id INTEGER PRIMARY KEY, input TEXT NOT NULL, output TEXT NOT NULL) STRICT;
CREATE TABLE resent(message INTEGER NOT NULL, key TEXT NOT NULL, doc TEXT NOT NULL, PRIMARY KEY(message, key)) STRICT, WITHOUT ROWID;
PRAGMA user_version = 1;`

	// attemptIndex finds the attempts at a message. It is optional in format 1: earlier releases
	// neither create nor read it.
	attemptIndex = `CREATE TABLE IF NOT EXISTS attempt(identity TEXT NOT NULL, id INTEGER NOT NULL, PRIMARY KEY(identity, id)) STRICT, WITHOUT ROWID;`
)

// pageSize is SQLite's usual one.
const pageSize = 4096

// The bits of a message's kind, above those of its outcome.
const (
	kindOutcome = 3
	kindSlow    = 4
	kindHanded  = 8
)

func (r *record) kind() int64 {
	k := int64(r.outcome)
	if r.slow {
		k |= kindSlow
	}
	if r.handed {
		k |= kindHanded
	}
	return k
}

// open opens a file; options are those of a URI for SQLite.
func open(path, options string, flags sqlite3.OpenFlag) (*sqlite3.Conn, error) {
	u := url.URL{Scheme: "file", Opaque: (&url.URL{Path: filepath.ToSlash(path)}).EscapedPath(), RawQuery: options}
	c, err := sqlite3.OpenFlags(u.String(), flags|sqlite3.OPEN_URI)
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", filepath.Base(path), err)
	}
	if err := c.Exec("PRAGMA busy_timeout = 2000"); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// openToRead opens a file that somebody may write to, or that nobody can write to.
func openToRead(path string) (*sqlite3.Conn, error) {
	c, err := open(path, "mode=ro", sqlite3.OPEN_READONLY)
	if err == nil {
		if err = c.Exec("SELECT 1 FROM message LIMIT 1"); err == nil {
			return c, nil
		}
		err = errors.Join(err, c.Close())
	}
	if !errors.Is(err, sqlite3.CANTOPEN) && !errors.Is(err, sqlite3.READONLY) {
		return nil, err
	}
	return open(path, "mode=ro&immutable=1", sqlite3.OPEN_READONLY)
}

// writer adds messages to one file.
type writer struct {
	conn                                       *sqlite3.Conn
	message, summary, content, resent, attempt *sqlite3.Stmt
}

// openWriter opens a file that shall have so many bytes, or makes it.
func openWriter(path string, size int64) (*writer, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600) // SQLite would let others read it
	if err != nil {
		return nil, err
	}
	_ = f.Close() // nothing was written
	c, err := open(path, "modeof="+url.QueryEscape(path), sqlite3.OPEN_READWRITE)
	if err != nil {
		return nil, err
	}
	w := &writer{conn: c}
	if err := w.prepare(size); err != nil {
		return nil, fmt.Errorf("open %s: %w", filepath.Base(path), errors.Join(err, w.close()))
	}
	return w, nil
}

func (w *writer) prepare(size int64) error {
	// What the last second brought may be lost with the power, the file never.
	journal := min(200, size/8/pageSize)
	if err := w.conn.Exec(fmt.Sprintf("PRAGMA journal_mode = wal; PRAGMA synchronous = normal; PRAGMA cache_size = -1000; PRAGMA wal_autocheckpoint = %d; PRAGMA journal_size_limit = 0", journal)); err != nil {
		return err
	}
	version, err := number(w.conn, "PRAGMA user_version")
	switch {
	case err != nil:
		return err
	case version == 0:
		if err := w.conn.Exec("BEGIN IMMEDIATE;" + schema + attemptIndex + "COMMIT"); err != nil {
			return err
		}
	case version != format:
		return fmt.Errorf("its format is %d, but this release supports %d: %w", version, format, sqlite3.NOTADB)
	}
	if err := w.conn.Exec(attemptIndex); err != nil {
		return err
	}
	for into, text := range map[**sqlite3.Stmt]string{
		&w.message: "INSERT OR IGNORE INTO message VALUES(?, ?, ?, ?, ?, ?)",
		&w.summary: "INSERT OR IGNORE INTO summary VALUES(?, ?)",
		&w.content: "INSERT OR IGNORE INTO content VALUES(?, ?, ?)",
		&w.attempt: "INSERT OR IGNORE INTO attempt VALUES(?, ?)",
		&w.resent:  "INSERT OR REPLACE INTO resent VALUES(?, ?, ?)",
	} {
		if *into, _, err = w.conn.Prepare(text); err != nil {
			return err
		}
	}
	return nil
}

// number returns the one number that a statement answers; 0 for none.
func number(c *sqlite3.Conn, text string) (int64, error) {
	s, _, err := c.Prepare(text)
	if err != nil {
		return 0, err
	}
	defer func() { _ = s.Close() }() // it tells of the last step, as Err does
	n := int64(0)
	if s.Step() {
		n = s.ColumnInt64(0)
	}
	return n, s.Err()
}

// run binds values to a statement and runs it.
func run(s *sqlite3.Stmt, values ...any) error {
	for i, v := range values {
		var err error
		switch v := v.(type) {
		case int64:
			err = s.BindInt64(i+1, v)
		case string:
			err = s.BindText(i+1, v)
		case []byte:
			err = s.BindRawText(i+1, v)
		}
		if err != nil {
			return err
		}
	}
	return errors.Join(s.Exec(), s.Reset())
}

// within makes one transaction of what f does.
func (w *writer) within(f func() error) error {
	if err := w.conn.Exec("BEGIN IMMEDIATE"); err != nil {
		return err
	}
	err := f()
	if err == nil {
		err = w.conn.Exec("COMMIT")
	}
	if err != nil && !w.conn.GetAutocommit() {
		err = errors.Join(err, w.conn.Exec("ROLLBACK"))
	}
	return err
}

// add writes messages, all or none.
func (w *writer) add(all []*sealed) error {
	return w.within(func() error {
		for _, r := range all {
			s := &r.summary
			err := run(w.message, r.id, r.cid, r.kind(), s.Transport, s.Channel, s.Service)
			if err == nil {
				err = run(w.summary, r.id, s.encode())
			}
			if identity := s.sharedIdentity(); err == nil && identity != "" {
				err = run(w.attempt, identity, r.id)
			}
			if err == nil && (r.in != "" || r.out != "") {
				err = run(w.content, r.id, r.in, r.out)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// close ends the writing. A database with open statements would stay open.
func (w *writer) close() error {
	var errs []error
	for _, s := range []*sqlite3.Stmt{w.message, w.summary, w.content, w.resent, w.attempt} {
		errs = append(errs, s.Close()) // also of none
	}
	return errors.Join(append(errs, w.conn.Close())...)
}

// finish makes one file of it that nobody writes to any more. It gets the indexes that would
// have made each write longer.
func (w *writer) finish() error {
	return errors.Join(w.conn.Exec(`
CREATE INDEX IF NOT EXISTS message_service ON message(service);
CREATE INDEX IF NOT EXISTS message_channel ON message(channel);
PRAGMA journal_mode = delete`), w.close())
}
