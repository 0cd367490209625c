package sql

import (
	"context"
	"errors"
	"net/url"

	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/odb/sqliteuri"
)

// pagesPerStep is how much [CopySQLite] copies between two checks of its context.
const pagesPerStep = 1024

// CopySQLite writes the committed content of a database, as of one moment, to a new or empty file. Other
// connections can continue to write, unless the database has no write-ahead log. The copy is not synced.
func CopySQLite(ctx context.Context, from, to string) (err error) {
	options := url.Values{"modeof": {from}, "_pragma": {"busy_timeout(10000)"}}
	conn, err := sqlite3.OpenFlags(sqliteuri.Of(from, options), sqlite3.OPEN_READWRITE|sqlite3.OPEN_URI) // a crash may have left a log to recover
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, conn.Close()) }()
	// Without a transaction around the steps, every write would restart the copy.
	if err := conn.Exec("BEGIN; SELECT count(*) FROM sqlite_schema"); err != nil {
		return err
	}
	backup, err := conn.BackupInit("main", sqliteuri.Of(to, url.Values{"_pragma": {"journal_mode(off)", "synchronous(off)"}}))
	if err != nil {
		return err
	}
	for done := false; !done && err == nil; {
		done, err = backup.Step(pagesPerStep)
		err = errors.Join(err, ctx.Err())
	}
	return errors.Join(err, backup.Close())
}
