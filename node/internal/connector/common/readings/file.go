package readings

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/sqliteuri"
)

const (
	fileSuffix    = ".sqlite"
	damagedSuffix = ".damaged"
	rowOverhead   = 256 // an estimate of the bytes that a row needs in addition to its body
)

// Each commit writes whole pages, so they are small. Exclusive locking avoids the shared memory file.
const schema = `
PRAGMA page_size = 1024; PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;
PRAGMA cache_size = -256; PRAGMA temp_store = MEMORY; PRAGMA journal_size_limit = 2097152; PRAGMA cell_size_check = ON;
CREATE TABLE IF NOT EXISTS reading (seq INTEGER PRIMARY KEY, at INTEGER NOT NULL, data BLOB NOT NULL);
CREATE TABLE IF NOT EXISTS emptied (seq INTEGER PRIMARY KEY, at INTEGER NOT NULL);
CREATE TABLE IF NOT EXISTS receipt (data BLOB NOT NULL)`

// file is the SQLite database of one buffer. It is not safe for concurrent use.
type file struct {
	conn       *sqlite3.Conn
	statements map[string]*sqlite3.Stmt
	keys       *security.Keyring
	channel    []byte // the encryption's additional data
	unsynced   bool
	receiptState
	totals
}

type totals struct {
	rows, bytes, lastRow int64
	oldest               time.Time // zero without rows
	newest               time.Time // of all readings that the file has ever had
}

func connect(path string) (*file, error) {
	conn, err := sqlite3.OpenFlags(sqliteuri.Of(path, nil), sqlite3.OPEN_READWRITE|sqlite3.OPEN_CREATE|sqlite3.OPEN_URI)
	if err != nil {
		return nil, err
	}
	return &file{conn: conn, statements: map[string]*sqlite3.Stmt{}}, nil
}

func openFile(path string, keys *security.Keyring, channel string) (*file, error) {
	if err := atomicfile.MkdirAll(filepath.Dir(path)); err != nil {
		return nil, err
	}
	f, err := connect(path)
	if err != nil {
		return nil, err
	}
	f.keys, f.channel = keys, []byte("readings/"+channel)
	if err = f.conn.Exec(schema); err == nil {
		err = errors.Join(f.count(), f.loadReceipts(), atomicfile.SyncDir(filepath.Dir(path)))
	}
	if err != nil {
		return nil, errors.Join(err, f.close())
	}
	return f, nil
}

func isDamage(err error) bool {
	return errors.Is(err, sqlite3.CORRUPT) || errors.Is(err, sqlite3.NOTADB)
}

// query runs a statement with int64 and []byte arguments, and calls row until it returns false.
func (f *file) query(sql string, row func(*sqlite3.Stmt) bool, args ...any) (err error) {
	s := f.statements[sql]
	if s == nil {
		if s, _, err = f.conn.Prepare(sql); err != nil {
			return err
		}
		f.statements[sql] = s
	}
	for i, arg := range args {
		switch v := arg.(type) {
		case int64:
			err = s.BindInt64(i+1, v)
		case []byte:
			err = s.BindBlob(i+1, v)
		}
		if err != nil {
			return err
		}
	}
	for more := true; more; {
		more = s.Step() && row(s)
	}
	return s.Reset() // returns the error of the last step
}

func (f *file) readTime(sql string, to *time.Time) error {
	return f.query(sql, func(s *sqlite3.Stmt) bool { *to = time.UnixMilli(s.ColumnInt64(0)); return false })
}

func (f *file) findOldest() error {
	f.oldest = time.Time{}
	return f.readTime("SELECT at FROM reading ORDER BY seq", &f.oldest)
}

func (f *file) count() error {
	err := f.query("SELECT count(*), sum(length(data)), max(seq) FROM reading", func(s *sqlite3.Stmt) bool {
		f.rows, f.bytes, f.lastRow = s.ColumnInt64(0), s.ColumnInt64(1), s.ColumnInt64(2)
		return false
	})
	return errors.Join(err, f.findOldest(), f.readTime("SELECT at FROM emptied", &f.newest), f.readTime("SELECT at FROM reading ORDER BY seq DESC", &f.newest))
}

// write runs a transaction, which survives a crash of the process but is not synced.
func (f *file) write(change func() error) error {
	before := f.totals
	err := f.query("BEGIN", nil)
	if err == nil {
		err = change()
	}
	if err == nil {
		err = f.findOldest()
	}
	if err == nil {
		err = f.query("COMMIT", nil)
	}
	if err != nil {
		f.totals = before
		_ = f.conn.Exec("ROLLBACK") // SQLite may have done so already
	}
	f.unsynced = true
	return err
}

func (f *file) insert(firstRow int64, records []*record) error {
	receipts := map[int64]storedReceipt{}
	err := f.write(func() error {
		for i, r := range records {
			header := r.id + " " + r.channel + "\n" + r.batch + "\n" + strings.ReplaceAll(r.key, "\n", " ") + "\n"
			data, err := f.keys.Encrypt(append([]byte(header), r.body...), f.channel)
			if err == nil {
				err = f.query("INSERT INTO reading VALUES (?, ?, ?)", nil, firstRow+int64(i), r.at.UnixMilli(), data)
			}
			if err == nil {
				err = f.insertReceipt(firstRow+int64(i), r.receipt, receipts)
			}
			if err != nil {
				return err
			}
			f.rows, f.bytes, f.newest = f.rows+1, f.bytes+int64(len(data)), r.at
		}
		return nil
	})
	if err == nil {
		f.noteStored(receipts)
	}
	return err
}

// scan reads the rows after a given one. A reading that is not intact has only its row and time.
func (f *file) scan(after int64, yield func(r *record, intact bool) bool) error {
	return f.query("SELECT seq, at, data FROM reading WHERE seq > ? ORDER BY seq", func(s *sqlite3.Stmt) bool {
		r := &record{row: s.ColumnInt64(0), at: time.UnixMilli(s.ColumnInt64(1))}
		plain, err := f.keys.Decrypt(s.ColumnRawBlob(2), f.channel)
		parts := bytes.SplitN(plain, []byte("\n"), 4)
		if err != nil || len(parts) < 4 {
			return yield(r, false)
		}
		r.id, r.channel, _ = strings.Cut(string(parts[0]), " ")
		r.batch, r.key, r.body = string(parts[1]), string(parts[2]), parts[3]
		return yield(r, true)
	}, after)
}

func (f *file) delete(rows []int64) error {
	deleted := func(s *sqlite3.Stmt) bool {
		f.rows, f.bytes = f.rows-1, f.bytes-s.ColumnInt64(0)
		return true
	}
	err := f.write(func() error {
		for _, row := range rows {
			if err := f.deleteReceipt(row); err != nil {
				return err
			}
			if err := f.query("DELETE FROM reading WHERE seq = ? RETURNING length(data)", deleted, row); err != nil {
				return err
			}
		}
		if f.rows > 0 {
			return nil
		}
		return f.query("REPLACE INTO emptied VALUES (1, ?)", nil, f.newest.UnixMilli())
	})
	if err == nil {
		f.noteProcessed(rows)
	}
	return err
}

// unused returns how many bytes the file can store without growing; 0 if that is unknown.
func (f *file) unused() (size int64) {
	_ = f.query("PRAGMA freelist_count", func(s *sqlite3.Stmt) bool { size = s.ColumnInt64(0) << 10; return false })
	return size
}

// shrink rewrites a large file that is nearly empty.
func (f *file) shrink() error {
	if f.bytes > 1<<20 || f.unused() < 4<<20 {
		return nil
	}
	return f.conn.Exec("VACUUM; PRAGMA wal_checkpoint(TRUNCATE)")
}

// salvage copies the rows before and after the damaged part of another file, and narrows gap to that part.
func (f *file) salvage(path string, gap *Gap) error {
	old, err := connect(path)
	if isDamage(err) {
		return nil
	} else if err != nil {
		return err
	}
	_ = old.conn.Exec("PRAGMA writable_schema = ON; PRAGMA locking_mode = EXCLUSIVE; PRAGMA cell_size_check = ON") // the first one accepts a truncated file
	copyRows := func(order string, reached *time.Time) (err error) {
		// The query is expected to fail where the damage starts.
		_ = old.query("SELECT seq, at, data FROM reading ORDER BY seq "+order, func(s *sqlite3.Stmt) bool {
			*reached = time.UnixMilli(s.ColumnInt64(1))
			err = f.query("INSERT OR IGNORE INTO reading VALUES (?, ?, ?)", nil, s.ColumnInt64(0), s.ColumnInt64(1), s.ColumnBlob(2, nil))
			return err == nil && f.conn.Changes() > 0
		})
		return err
	}
	return errors.Join(copyRows("ASC", &gap.From), copyRows("DESC", &gap.To), old.close(), f.count(), f.conn.Exec("PRAGMA wal_checkpoint"))
}

func (f *file) close() error {
	for _, s := range f.statements {
		_ = s.Close() // it only repeats the error of the last step
	}
	return f.conn.Close()
}

// syncFile makes a database's commits durable. It needs no connection, so it does not delay readings.
func syncFile(path string) error {
	wal, err := os.OpenFile(path+"-wal", os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(wal.Sync(), wal.Close())
}

func removeFile(path string) error {
	for _, name := range []string{path + "-wal", path} {
		if err := hostfs.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
