package sqldb

import (
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/ncruces/go-sqlite3"
	"github.com/ncruces/go-sqlite3/driver"

	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/internal/lowdisk"
	"signalbox.internal/odb/internal/replace"
	"signalbox.internal/odb/internal/timestep"
	"signalbox.internal/odb/sqldb/volume"
	"signalbox.internal/odb/sqliteuri"
)

// sqliteReaders is how many connections may read at a time; each keeps a page
// cache of about 2 MB.
const sqliteReaders = 4

// sqliteDialect is SQLite 3 in WAL mode through ncruces/go-sqlite3.
func sqliteDialect() *dialect {
	found := &damage{skipped: map[string][][2]int64{}}
	return &dialect{
		name:  "sqlite",
		now:   "CAST(unixepoch('subsec')*1000000 AS INTEGER)",
		limit: "LIMIT ? + 0", // with a bare parameter, SQLite compiles the statement again for each execution
		types: map[string]string{
			"ID": "TEXT", "INT": "INTEGER", "FLAG": "INTEGER", "DOC": "TEXT", "BLOB": "BLOB",
		},
		text:         func(string) string { return "TEXT" },
		tableSuffix:  " STRICT",
		classify:     classifySQLite,
		explain:      found.explain,
		damage:       found,
		exists:       sqliteExists,
		write:        nil, // the pool that writes begins every transaction as IMMEDIATE
		read:         &sql.TxOptions{ReadOnly: true},
		ddlInTx:      true,
		version:      "SELECT sqlite_version()",
		journalThere: "SELECT COUNT(*) FROM sqlite_master WHERE type = 'table' AND name = 'odb_schema'",
	}
}

// sqliteExists knows the engine's words, for which it has no code of its own.
func sqliteExists(err error) bool {
	return strings.Contains(err.Error(), "already exists") || strings.Contains(err.Error(), "duplicate column name")
}

func classifySQLite(err error) class {
	// Every error of the driver can be had as a code; not every one is an Error.
	code, ok := errors.AsType[sqlite3.ExtendedErrorCode](err)
	if !ok {
		return classOther
	}
	switch code {
	case sqlite3.CONSTRAINT_UNIQUE, sqlite3.CONSTRAINT_PRIMARYKEY:
		return classUnique
	case sqlite3.CONSTRAINT_FOREIGNKEY:
		return classInUse
	default: // told by the primary code
	}
	switch sqlite3.ErrorCode(code) {
	case sqlite3.BUSY, sqlite3.LOCKED:
		return classRetry
	case sqlite3.FULL, sqlite3.READONLY:
		return classFull
	case sqlite3.CANTOPEN, sqlite3.IOERR, sqlite3.PERM, sqlite3.PROTOCOL:
		return classAway
	case sqlite3.NOTADB, sqlite3.CORRUPT:
		return classForeign
	default:
		return classOther
	}
}

// openSQLite opens the pool that writes, of one connection, so that writers of
// one process queue in it and not for the file's lock, and the pool that reads.
func openSQLite(ctx context.Context, path string) (pools, error) {
	return openDatabase(ctx, path, sqliteOptions{synchronous: "full"})
}

// openDatabase refuses a file that a replica uses: only that may write to it.
func openDatabase(ctx context.Context, path string, o sqliteOptions) (pools, error) {
	if err := replace.Pending(path); err != nil {
		return pools{}, err
	}
	if lowdisk.LostCommits(replace.Resolve(path)) {
		return pools{}, &odb.Error{Kind: odb.Invalid, Err: fmt.Errorf("committed changes in the write-ahead log are unreadable: %w", odb.ErrDamaged)}
	}
	if err := recoverFile(path); err != nil {
		return pools{}, err
	}
	p, err := openSQLiteWith(ctx, path, o)
	if err != nil || !strings.HasPrefix(filepath.Base(path), "state") { // as replicas call it
		return p, err
	}
	var replicas int
	err = p.read.QueryRowContext(ctx, `SELECT COUNT(*) FROM sqlite_master WHERE name = 'replay_position'`).Scan(&replicas)
	if err == nil && replicas > 0 {
		err = &odb.Error{Kind: odb.Conflict, Err: errors.New(
			"the file is a node's replica of a replicated ODB and cannot be opened directly; connect to a running node, or export the ODB with \"signalbox odb copy\"")}
	}
	if err != nil {
		return pools{}, errors.Join(err, p.close())
	}
	return p, nil
}

// sqliteAt is SQLite that takes the time from clock.
func sqliteAt(clock func() time.Time) (*dialect, opener) {
	d := sqliteDialect()
	d.now, d.clock = "odb_now()", &timestep.Clock{Source: clock}
	tell := func(c *sqlite3.Conn, _ bool) error {
		return c.CreateFunction("odb_now", 0, sqlite3.INNOCUOUS, func(ctx sqlite3.Context, _ ...sqlite3.Value) {
			ctx.ResultInt64(d.clock.Now().UnixMicro())
		})
	}
	return d, func(ctx context.Context, dsn odb.DSN) (pools, error) {
		return openDatabase(ctx, dsn.File, sqliteOptions{synchronous: "full", prepare: tell})
	}
}

// sqliteOptions is how files differ that do not tell the time by themselves.
type sqliteOptions struct {
	synchronous string
	files       string                                   // the file system that it is on, as SQLite knows it; empty: the usual one
	more        []string                                 // settings of the connection that writes
	prepare     func(c *sqlite3.Conn, writes bool) error // of every new connection; may be nil
}

func openSQLiteWith(ctx context.Context, path string, o sqliteOptions) (pools, error) {
	path, err := sqliteFile(path)
	if err != nil {
		return pools{}, err
	}
	write, err := sqlitePool(path, o, url.Values{"_txlock": {"immediate"}, "_pragma": append([]string{
		"busy_timeout(10000)",      // first, so that it holds for the others
		"page_size(1024)",          // of a new file: each transaction writes all pages that it touches
		"auto_vacuum(incremental)", // of a new file, and of one that is compacted whole
		"journal_mode(wal)",
		"synchronous(" + o.synchronous + ")",
		"foreign_keys(on)",
		"secure_delete(on)", // what was in clear once does not stay in free pages
	}, o.more...)})
	if err != nil {
		return pools{}, err
	}
	write.SetMaxOpenConns(1)
	if err := write.PingContext(ctx); err != nil {
		return pools{}, errors.Join(err, write.Close())
	}
	read, err := sqlitePool(path, o, url.Values{"_pragma": {"busy_timeout(10000)", "query_only(on)"}})
	if err != nil {
		return pools{}, errors.Join(err, write.Close())
	}
	read.SetMaxOpenConns(sqliteReaders)
	read.SetMaxIdleConns(sqliteReaders)
	read.SetConnMaxIdleTime(time.Minute)
	return pools{write: write, read: read, where: path}, nil
}

func sqlitePool(path string, o sqliteOptions, options url.Values) (*sql.DB, error) {
	writes, prepare := options.Has("_txlock"), o.prepare
	if o.files != "" {
		options.Set("vfs", o.files)
	}
	options.Set("modeof", path) // the write-ahead log gets the file's mode
	c, err := new(driver.SQLite).OpenConnector(sqliteuri.Of(path, options))
	if err != nil {
		return nil, err
	}
	if prepare == nil {
		return sql.OpenDB(patientConnector{c, nil}), nil
	}
	return sql.OpenDB(patientConnector{c, func(c *sqlite3.Conn) error { return prepare(c, writes) }}), nil
}

// patientConnector connects again while the file is locked: SQLite does not
// wait for every lock, such as the one for changing the journal's mode, which
// the processes that open a new file at once all need.
type patientConnector struct {
	sqldriver.Connector
	prepare func(*sqlite3.Conn) error // nil does nothing
}

// Connect tries for about as long as a statement waits for its lock.
func (p patientConnector) Connect(ctx context.Context) (sqldriver.Conn, error) {
	deadline := time.Now().Add(10 * time.Second)
	for attempt := 1; ; attempt++ {
		c, err := p.connect(ctx)
		if err == nil || classifySQLite(err) != classRetry || time.Now().After(deadline) {
			return c, err
		}
		if err := pause(ctx, attempt); err != nil {
			return nil, err
		}
	}
}

func (p patientConnector) connect(ctx context.Context) (sqldriver.Conn, error) {
	c, err := p.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	conn := lazyConn{c.(sqliteConn)} //nolint:forcetypeassert // it is the driver's
	if p.prepare == nil {
		return conn, nil
	}
	if err := p.prepare(conn.Raw()); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return conn, nil
}

// sqliteFile returns the absolute path of the database's file and makes sure
// that it exists and that only its owner may read it.
func sqliteFile(path string) (string, error) {
	if path == "" || path == ":memory:" {
		return "", &odb.Error{Kind: odb.Invalid, Err: errors.New("the DSN names no file; use sqlite:PATH")}
	}
	path, err := filepath.Abs(path)
	if err != nil {
		return "", fmt.Errorf("find directory: %w", err)
	}
	for _, name := range []string{path, path + "-shm"} {
		f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600)
		if err == nil {
			err = errors.Join(ownerOnly(f), f.Close(), hostfs.RestrictNew(name))
		}
		if why := volume.Why(name, err); err != nil && why != "" {
			return "", unavailable(&odb.Unwritable{Why: why, Err: err})
		}
		if err != nil {
			return "", unavailable(err)
		}
	}
	return path, nil
}

// ownerOnly takes away the rights of others on a file that was made elsewhere.
func ownerOnly(f *os.File) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if info.IsDir() || info.Mode().Perm()&0o077 == 0 {
		return nil
	}
	return f.Chmod(info.Mode().Perm() &^ fs.FileMode(0o077))
}

func unavailable(err error) error { return &odb.Error{Kind: odb.Unavailable, Err: err} }
