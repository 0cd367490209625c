package sql

import (
	"context"
	"database/sql/driver"
	"io"
	"slices"
)

// QueryContext implements driver.QueryerContext. The connection must run no other statement until
// the rows are closed.
func (c *sqliteSession) QueryContext(ctx context.Context, text string, args []driver.NamedValue) (driver.Rows, error) {
	s, end, err := c.begin(ctx, text, valuesOf(args))
	if err != nil {
		return nil, err
	}
	more := s.first()
	if err := s.Err(); err != nil {
		_ = end() // it returns the same error
		return nil, err
	}
	return &sqliteRows{stmt: s, end: end, more: more, row: make([]any, len(s.names))}, nil
}

// sqliteRows implements driver.Rows. Unlike the driver's own, it leaves values unconverted.
type sqliteRows struct {
	stmt    *sqliteStmt
	end     func() error
	row     []any
	more    bool // the statement is at a row
	started bool
}

func (r *sqliteRows) Columns() []string                       { return slices.Clone(r.stmt.names) }
func (r *sqliteRows) ColumnTypeDatabaseTypeName(i int) string { return r.stmt.types[i] }
func (r *sqliteRows) Close() error                            { return r.end() }

func (r *sqliteRows) Next(dest []driver.Value) error {
	if r.started && r.more {
		r.more = r.stmt.Step()
	}
	r.started = true
	if !r.more {
		if err := r.stmt.Err(); err != nil {
			return err
		}
		return io.EOF
	}
	clear(r.row)
	if err := r.stmt.Columns(r.row...); err != nil {
		return err
	}
	for i, v := range r.row {
		dest[i] = v
	}
	return nil
}
