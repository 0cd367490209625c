// Package sqltest opens the databases that the tests of SQL sources read.
package sqltest

import (
	"database/sql"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testservers"
	_ "signalbox.internal/node/internal/connector/sql" // registers the drivers
)

// OutboxColumns are the columns of a table whose rows a source claims. See [Database.Types].
const OutboxColumns = "id {serial}, k VARCHAR(40), payload {text}, claimed_by VARCHAR(100), claimed_until BIGINT"

// Database is a database with a pool for the test's own statements.
type Database struct {
	Driver string
	Server *testservers.Server // nil for SQLite
	Dir    string              // of the SQLite file
	DB     *sql.DB
	Types  *strings.Replacer // replaces {serial}, {time}, {text} and {bytes} with this database's types
}

// Open creates a database of the kind sqlite, postgres, mariadb or mysql. The servers need the integration tier.
func Open(t *testing.T, kind string) *Database {
	t.Helper()
	d := &Database{Driver: kind}
	var err error
	switch kind {
	case "sqlite":
		d.Dir = t.TempDir()
		d.Types = strings.NewReplacer("{serial}", "INTEGER PRIMARY KEY AUTOINCREMENT", "{time}", "DATETIME", "{text}", "TEXT", "{bytes}", "BLOB")
		d.DB, err = sql.Open("sqlite3", "file:"+filepath.Join(d.Dir, "test.sqlite")+"?_pragma=busy_timeout(60000)&_pragma=journal_mode(wal)&_pragma=synchronous(off)")
	case "postgres":
		d.Server = testservers.Postgres(t)
		d.Types = strings.NewReplacer("{serial}", "BIGSERIAL PRIMARY KEY", "{time}", "TIMESTAMP", "{text}", "TEXT", "{bytes}", "BYTEA")
		d.DB, err = sql.Open("pgx", d.Server.DSN())
	default:
		start := map[string]func(testing.TB) *testservers.Server{"mariadb": testservers.MariaDB, "mysql": testservers.MySQL}[kind]
		d.Driver, d.Server = "mysql", start(t)
		d.Types = strings.NewReplacer("{serial}", "BIGINT PRIMARY KEY AUTO_INCREMENT", "{time}", "DATETIME(6)", "{text}", "LONGTEXT", "{bytes}", "VARBINARY(16)")
		d.DB, err = sql.Open("mysql", d.Server.DSN())
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = d.DB.Close() })
	if err := d.DB.PingContext(t.Context()); err != nil { // switches a SQLite file to WAL, which concurrent connections cannot do
		t.Fatal(err)
	}
	return d
}
