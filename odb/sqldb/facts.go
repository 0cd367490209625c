package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"regexp"
	"slices"
	"sync"

	"signalbox.internal/odb"
)

// maxMark is the longest value of a mark, in characters.
const maxMark = 4000

var markName = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[a-z0-9_]{1,60}$`) })

// Mark returns the mark of a name; NotFound when it was never set.
func (db *DB) Mark(ctx context.Context, name string) (odb.Mark, error) {
	const op = "read mark"
	var m odb.Mark
	if slices.Contains(ownMarks(), name) {
		return m, odb.Errorf(odb.NotFound, op, name, "not set")
	}
	var at int64
	err := db.glance(ctx, readMark, []any{name}, &m.Value, &at)
	if errors.Is(err, sql.ErrNoRows) {
		return odb.Mark{}, odb.Errorf(odb.NotFound, op, name, "not set")
	}
	if err != nil {
		return odb.Mark{}, db.dialect.typed(ctx, op, name, err)
	}
	m.At = instant(at)
	return m, nil
}

// SetMark sets the mark of a name. The database's own marks are not to be set so.
func (db *DB) SetMark(ctx context.Context, name, value string) error {
	const op = "set mark"
	var faults odb.Faults
	if !markName().MatchString(name) || slices.Contains(ownMarks(), name) {
		faults.Add("/name", "%.60q is reserved or invalid; use at most 60 lowercase letters, digits and _", name)
	}
	if msg := textFault(value, maxMark); msg != "" {
		faults.Add("/value", "%s", msg)
	}
	if value == "" {
		faults.Add("/value", "is empty")
	}
	if err := faults.Err(op, name); err != nil {
		return err
	}
	return db.changeFenced(ctx, op, name, func(t *tx) error {
		n, err := t.run(updateMark, t.d.long(value), name)
		if err == nil && n == 0 {
			_, err = t.run(insertMark, name, t.d.long(value))
		}
		return err
	})
}
