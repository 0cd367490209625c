package sqldb

import (
	"context"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb/volume"
)

// unwritable says why a database takes no changes, when err is about that; any other
// error stays as it is.
func (d *dialect) unwritable(where string, err error) error {
	c := d.classOf(err)
	var why string
	switch {
	case d.name == "sqlite" && (c == classFull || c == classAway):
		why = volume.Why(where, err)
		if why == "" && c == classFull {
			why = where + " cannot be written; check the owner and permissions of the file and its directory, and this user's disk quota"
		}
	case c == classFull:
		why = "the database server " + where + " is out of space; free up disk space or raise the database user's quota; writes then resume automatically"
	}
	if why == "" {
		return err
	}
	return &odb.Error{Kind: odb.Unavailable, Err: &odb.Unwritable{Why: why, Err: err}}
}

// Writable writes to the database, nothing that counts, and returns why it takes no
// changes: an Unavailable error, with an [odb.Unwritable] when there is no room.
func (db *DB) Writable(ctx context.Context) error {
	return db.ungated(ctx, "write to ODB", func(t *tx) error {
		_, err := t.sql.ExecContext(t.ctx, t.d.expand(takeLock))
		return err
	})
}
