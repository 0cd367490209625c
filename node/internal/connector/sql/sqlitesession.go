package sql

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"
	sqlite "github.com/ncruces/go-sqlite3/driver"
)

// sqliteSession is a connection that keeps its prepared statements. SQLite
// prepares them anew by itself when the schema changes.
type sqliteSession struct {
	sqlite.Conn
	stmts *kept[*sqliteStmt]
}

func newSQLiteSession(conn sqlite.Conn) *sqliteSession {
	return &sqliteSession{conn, newKept(func(s *sqliteStmt) { _ = s.Close() })}
}

// Close implements driver.Conn.
func (c *sqliteSession) Close() error {
	c.stmts.clear()
	return c.Conn.Close()
}

// CheckNamedValue implements driver.NamedValueChecker: bind has done it.
func (*sqliteSession) CheckNamedValue(*driver.NamedValue) error { return nil }

// sqliteStmt is a prepared statement with what is known of its columns.
type sqliteStmt struct {
	*sqlite3.Stmt
	names, types []string
}

// describe reads the columns' names and declared types, without their lengths.
func (s *sqliteStmt) describe() {
	n := s.ColumnCount()
	s.names, s.types = make([]string, n), make([]string, n)
	for i := range n {
		s.names[i] = s.ColumnName(i)
		declared, _, _ := strings.Cut(strings.ToUpper(s.ColumnDeclType(i)), "(")
		s.types[i] = strings.TrimSpace(declared)
	}
}

// first takes the first step and updates the columns, because that step prepares the statement
// again if the schema has changed.
func (s *sqliteStmt) first() bool {
	more := s.Step()
	if s.Status(sqlite3.STMTSTATUS_REPREPARE, true) > 0 {
		s.describe()
	}
	return more
}

func (c *sqliteSession) inTransaction() bool { return !c.Raw().GetAutocommit() }

func valuesOf(args []driver.NamedValue) []any {
	values := make([]any, len(args))
	for i, arg := range args {
		values[i] = arg.Value
	}
	return values
}

// begin returns the statement of a text with its values bound, and what ends it.
func (c *sqliteSession) begin(ctx context.Context, text string, values []any) (*sqliteStmt, func() error, error) {
	raw := c.Raw()
	old := raw.SetInterrupt(ctx)
	s, err := c.prepared(text)
	if err != nil {
		raw.SetInterrupt(old)
		return nil, nil, err
	}
	end := func() error {
		defer raw.SetInterrupt(old)
		return errors.Join(s.Reset(), s.ClearBindings())
	}
	for i, v := range values {
		if err := bindTo(s.Stmt, i+1, v); err != nil {
			return nil, nil, errors.Join(err, end())
		}
	}
	return s, end, nil
}

func (c *sqliteSession) prepared(text string) (*sqliteStmt, error) {
	if s, ok := c.stmts.get(text); ok {
		return s, nil
	}
	inner, rest, err := c.Raw().Prepare(text)
	if err != nil {
		return nil, err
	}
	if inner == nil {
		return nil, errors.New("the statement is empty")
	}
	s := &sqliteStmt{Stmt: inner}
	for rest != "" { // comments may follow, statements may not
		var second *sqlite3.Stmt
		if second, rest, err = c.Raw().Prepare(rest); second != nil || err != nil {
			return nil, errors.Join(errSecond, second.Close(), inner.Close())
		}
	}
	s.describe()
	c.stmts.put(text, s)
	return s, nil
}

var errSecond = errors.New("only one statement is allowed per call")

func bindTo(s *sqlite3.Stmt, i int, v any) error {
	switch v := v.(type) {
	case nil:
		return s.BindNull(i)
	case bool:
		return s.BindBool(i, v)
	case int64:
		return s.BindInt64(i, v)
	case float64:
		return s.BindFloat(i, v)
	case string:
		return s.BindText(i, v)
	case []byte:
		return s.BindBlob(i, v)
	}
	return errors.New("the parameter has an unsupported type")
}

// ExecContext implements driver.ExecerContext.
func (c *sqliteSession) ExecContext(ctx context.Context, text string, args []driver.NamedValue) (driver.Result, error) {
	s, end, err := c.begin(ctx, text, valuesOf(args))
	if err != nil {
		return nil, err
	}
	raw := c.Raw()
	raw.SetLastInsertRowID(0)
	if err := s.Exec(); err != nil {
		_ = end() // it says the same
		return nil, err
	}
	result := sqliteResult{rows: raw.Changes()}
	if result.rows != 0 {
		result.id = raw.LastInsertRowID()
	}
	return result, end()
}

type sqliteResult struct{ id, rows int64 }

func (r sqliteResult) LastInsertId() (int64, error) { return r.id, nil }
func (r sqliteResult) RowsAffected() (int64, error) { return r.rows, nil }

// readAll runs a query and reads all its rows.
func (c *sqliteSession) readAll(ctx context.Context, b bound, maxRows int) (r resultSet, err error) {
	s, end, err := c.begin(ctx, b.text, b.values)
	if err != nil {
		return r, err
	}
	defer func() {
		if after := end(); err == nil {
			err = after
		}
	}()
	more := s.first()
	if name, twice := duplicate(s.names); twice {
		return r, twoColumns(name)
	}
	r = resultSet{Columns: slices.Clone(s.names), Rows: [][]any{}}
	size := 0
	for ; more; more = s.Step() {
		if len(r.Rows) == maxRows {
			return resultSet{}, &tooManyRows{maxRows}
		}
		row := make([]any, len(s.names))
		if err := s.Columns(row...); err != nil {
			return resultSet{}, err
		}
		for i, v := range row {
			if row[i], err = sqliteValue(v, s.types[i]); err != nil {
				return resultSet{}, err
			}
			if b.localTimes {
				row[i] = asLocal("sqlite", row[i], v, s.types[i])
			}
			size += sizeOf(row[i])
		}
		if size > maxResult {
			return resultSet{}, errResultTooLarge()
		}
		r.Rows = append(r.Rows, row)
	}
	return r, s.Err()
}

// sqlitePool reads rows through the connections of a pool.
type sqlitePool struct{ *sql.DB }

func (p sqlitePool) readAll(ctx context.Context, b bound, maxRows int) (resultSet, error) {
	conn, err := p.Conn(ctx)
	if err != nil {
		return resultSet{}, err
	}
	defer func() { _ = conn.Close() }() // it goes back to the pool
	return readOn(ctx, conn, b, maxRows)
}

// sqliteConn reads rows through one connection.
type sqliteConn struct{ *sql.Conn }

func (c sqliteConn) readAll(ctx context.Context, b bound, maxRows int) (resultSet, error) {
	return readOn(ctx, c.Conn, b, maxRows)
}

func readOn(ctx context.Context, conn *sql.Conn, b bound, maxRows int) (r resultSet, err error) {
	err = conn.Raw(func(inner any) error {
		c, ok := inner.(*sqliteSession)
		if !ok {
			return errors.New("the driver returned an unexpected connection type")
		}
		r, err = c.readAll(ctx, b, maxRows)
		return err
	})
	return r, err
}
