package sql

import (
	"cmp"
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ncruces/go-sqlite3"
	sqlite "github.com/ncruces/go-sqlite3/driver"

	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/sqliteuri"
)

// pragmaDefaults are set on every connection, in this order: waiting for a lock
// comes first, so that setting the others can wait.
func pragmaDefaults() [][2]string {
	return [][2]string{
		{"busy_timeout", "10000"},
		{"journal_mode", "wal"},
		{"synchronous", "full"},
		{"foreign_keys", "on"},
		// A batch of 1,000 scattered rows changes about 1,500 pages. They fit the cache, and several batches share a checkpoint.
		{"cache_size", "-8192"}, // KiB
		{"wal_autocheckpoint", "4000"},
	}
}

var pragmaValue = regexp.MustCompile(`^[A-Za-z0-9_]{1,40}$`)

// openSQLite opens a file in the node's data folder.
func openSQLite(cfg sqlConfig) (connectFunc, dialect, error) {
	if cfg.spec.Database != filepath.Base(cfg.spec.Database) {
		return nil, dialect{}, fmt.Errorf("the database %q is not a plain file name", cfg.spec.Database)
	}
	if err := hostfs.CheckName(cfg.spec.Database); err != nil {
		return nil, dialect{}, err
	}
	query := url.Values{}
	for _, p := range pragmaDefaults() {
		name, value := p[0], p[1]
		if set, ok := cfg.spec.Options[name]; ok {
			if value = set; !pragmaValue.MatchString(value) {
				return nil, dialect{}, fmt.Errorf("the option %s is %q; expected a word or a number", name, value)
			}
		}
		query.Add("_pragma", name+"("+value+")")
	}
	path, err := filepath.Abs(filepath.Join(cfg.files, cfg.spec.Database))
	if err != nil {
		return nil, dialect{}, fmt.Errorf("resolve the data folder: %w", err)
	}
	query.Set("modeof", path) // the write-ahead log gets the file's mode
	private := []string{path}
	if slices.Contains(query["_pragma"], "journal_mode(wal)") {
		private = append(private, path+"-shm")
	}
	inner, err := (&sqlite.SQLite{}).OpenConnector(sqliteuri.Of(path, query))
	if err != nil {
		return nil, dialect{}, fmt.Errorf("open %s: %w", cfg.spec.Database, err)
	}
	d := sqliteDialect()
	d.readersBlock = !strings.EqualFold(cmp.Or(cfg.spec.Options["journal_mode"], "wal"), "wal")
	return func(ctx context.Context) (driver.Conn, error) {
		if err := os.MkdirAll(cfg.files, 0o700); err != nil {
			return nil, fmt.Errorf("create the data folder: %w", err)
		}
		for _, name := range private {
			if f, err := os.OpenFile(name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600); err == nil { // the driver would let others read it
				_ = f.Close()
			}
		}
		return confinedSQLite(ctx, inner)
	}, d, nil
}

// confinedSQLite opens a session that can use only its own database.
func confinedSQLite(ctx context.Context, inner driver.Connector) (driver.Conn, error) {
	conn, err := connectSQLite(ctx, inner)
	if err != nil {
		return nil, err
	}
	raw, ok := conn.(sqlite.Conn)
	if !ok {
		return nil, errors.Join(errors.New("the driver returned an unexpected connection type"), conn.Close())
	}
	// No statement may reach another file of this machine.
	raw.Raw().Limit(sqlite3.LIMIT_ATTACHED, 0)
	return newSQLiteSession(raw), nil
}

// connectSQLite retries for ten seconds while the file is locked. Connections that switch
// a new file to WAL at the same time fail at once, whatever their busy timeout.
func connectSQLite(ctx context.Context, c driver.Connector) (driver.Conn, error) {
	deadline := time.Now().Add(10 * time.Second)
	for {
		conn, err := c.Connect(ctx)
		if !errors.Is(err, sqlite3.BUSY) || time.Now().After(deadline) {
			return conn, err
		}
		if !backoff.Sleep(ctx, 10*time.Millisecond) {
			return nil, err
		}
	}
}

func sqliteDialect() dialect {
	return dialect{
		lexis:  lexis{backtick: true, bracket: true, refuse: "?@$#", colonDigit: true},
		mark:   func(n int) string { return "?" + strconv.Itoa(n) },
		once:   true,
		banned: []string{"BEGIN", "COMMIT", "END", "ROLLBACK", "SAVEPOINT", "RELEASE", "PRAGMA"},
		counts: sqliteCounts,
		many:   sqliteMany,
		bind:   bindSQLite,
		value:  sqliteValue,
		fault:  sqliteFault,

		maxParams: 32766, emptyIn: "IN ()", emptyOut: "NOT IN ()",
		begin: "BEGIN IMMEDIATE", // a deferred transaction fails without waiting when a write follows a read
	}
}

func sqliteCounts(keyword string) bool {
	return slices.Contains([]string{"INSERT", "UPDATE", "DELETE", "REPLACE", "WITH"}, keyword)
}

// bindSQLite gives a decimal as SQLite's own floating-point number when that
// holds it exactly as written, else as text.
func bindSQLite(v any) (any, error) {
	switch v := v.(type) {
	case decimal:
		f, err := strconv.ParseFloat(string(v), 64)
		short := len(v) <= 15 && !strings.ContainsAny(string(v), "eE") // a float retains 15 digits
		if err == nil && (short || digits(strconv.FormatFloat(f, 'e', -1, 64)) == digits(string(v))) {
			return f, nil
		}
		return string(v), nil
	case time.Time:
		return instant(v), nil
	}
	return v, nil
}

// digits returns the significant digits of a number's text.
func digits(text string) string {
	mantissa, _, _ := strings.Cut(strings.ToLower(text), "e")
	return strings.Trim(strings.Replace(mantissa, ".", "", 1), "+-0")
}

// sqliteValue goes by the column's declared type, where it has one.
func sqliteValue(v any, typeName string) (any, error) {
	if slices.Contains([]string{"DATE", "TIME", "DATETIME", "TIMESTAMP"}, typeName) {
		if _, isBytes := v.([]byte); v == nil || isBytes {
			return v, nil
		}
		at, err := sqlite3.TimeFormatAuto.Decode(v)
		if err != nil {
			return v, nil //nolint:nilerr // it is something else, which SQLite allows
		}
		return sqliteTime(at, typeName), nil
	}
	exact := strings.HasPrefix(typeName, "DECIMAL") || strings.HasPrefix(typeName, "NUMERIC")
	switch v := v.(type) {
	case int64:
		if exact {
			return strconv.FormatInt(v, 10), nil
		}
		if typeName == "BOOLEAN" && (v == 0 || v == 1) {
			return v == 1, nil
		}
	case float64:
		if exact {
			return decimalText(v), nil
		}
	}
	return v, nil
}

// sqliteTime writes what a column that is declared for times has.
func sqliteTime(at time.Time, typeName string) string {
	switch {
	case typeName == "DATE" && at.Equal(at.Truncate(24*time.Hour)):
		return dateOnly(at)
	case typeName == "TIME":
		return at.Format("15:04:05.999999999")
	}
	return instant(at)
}

// isSQLiteLocked also recognizes a bare error code, which the driver returns if the error has no message of its own.
func isSQLiteLocked(err error) bool {
	return errors.Is(err, sqlite3.BUSY) || errors.Is(err, sqlite3.LOCKED)
}

func sqliteFault(err error) (dbFault, bool) {
	e, ok := errors.AsType[*sqlite3.Error](err)
	if !ok {
		return dbFault{}, false
	}
	f := dbFault{message: strings.TrimPrefix(e.Error(), "sqlite3: "), number: int(e.ExtendedCode())}
	if rest, ok := strings.CutPrefix(f.message, "constraint failed: "); ok && strings.Contains(rest, "constraint failed") {
		f.message = rest
	}
	switch e.ExtendedCode() {
	case sqlite3.CONSTRAINT_UNIQUE, sqlite3.CONSTRAINT_PRIMARYKEY, sqlite3.CONSTRAINT_ROWID:
		f.constraint = constraintUnique
	case sqlite3.CONSTRAINT_FOREIGNKEY:
		f.constraint = constraintForeignKey
	case sqlite3.CONSTRAINT_NOTNULL:
		f.constraint = constraintNotNull
	case sqlite3.CONSTRAINT_CHECK:
		f.constraint = constraintCheck
	default:
	}
	switch e.Code() {
	case sqlite3.BUSY, sqlite3.LOCKED:
		f.transient = true
	case sqlite3.CANTOPEN, sqlite3.IOERR, sqlite3.FULL:
		f.lost = true
	default:
	}
	return f, true
}
