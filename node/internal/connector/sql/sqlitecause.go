package sql

import (
	"errors"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/node/api/base"
)

// sqliteSchemaCause returns the cause for a missing table or column, or nil. SQLite has no error code for either.
func sqliteSchemaCause(err error) *base.Cause {
	e, ok := errors.AsType[*sqlite3.Error](err)
	switch {
	case !ok || e.Code() != sqlite3.ERROR:
		return nil
	case strings.Contains(e.Error(), "no such table: "):
		return base.NewCause(base.CauseTableMissing)
	case strings.Contains(e.Error(), "no such column: "), strings.Contains(e.Error(), " has no column named "):
		return base.NewCause(base.CauseColumnMissing)
	}
	return nil
}
