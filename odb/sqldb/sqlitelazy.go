package sqldb

import (
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"errors"
	"fmt"

	"github.com/ncruces/go-sqlite3/driver"
)

type lazyKey struct{}

// prepareLazily returns a context in which SQLite compiles a prepared statement on its first use.
// Compiling the whole catalogue would take most of the time to open a database. Instead it compiles
// one query per table, so a missing table or column is still reported at once.
func prepareLazily(ctx context.Context, db *sql.DB, d *dialect) (context.Context, error) {
	if d.name != "sqlite" {
		return ctx, nil
	}
	for _, t := range tables() {
		stmt, err := db.PrepareContext(ctx, d.expand(t.selects()))
		if err != nil {
			return nil, err
		}
		if err := stmt.Close(); err != nil { //nolint:sqlclosecheck // it is never used
			return nil, err
		}
	}
	return context.WithValue(ctx, lazyKey{}, true), nil
}

// sqliteConn and sqliteStmt are the interfaces that the driver implements.
type (
	sqliteConn interface {
		driver.Conn
		sqldriver.ExecerContext
		sqldriver.NamedValueChecker
	}
	sqliteStmt interface {
		sqldriver.Stmt
		sqldriver.StmtExecContext
		sqldriver.StmtQueryContext
		sqldriver.NamedValueChecker
	}
)

// lazyConn implements [prepareLazily] for one connection.
type lazyConn struct{ sqliteConn }

// PrepareContext implements [sqldriver.ConnPrepareContext].
func (c lazyConn) PrepareContext(ctx context.Context, text string) (sqldriver.Stmt, error) {
	if ctx.Value(lazyKey{}) == nil {
		return c.sqliteConn.PrepareContext(ctx, text)
	}
	return &lazyStmt{conn: c.sqliteConn, text: text}, nil
}

// lazyStmt is compiled on its first use. database/sql serializes the calls on a connection.
type lazyStmt struct {
	conn     sqliteConn
	text     string
	compiled sqliteStmt
}

// compile also checks the number of arguments, because database/sql cannot before the first use.
func (s *lazyStmt) compile(ctx context.Context, args int) error {
	if s.compiled == nil {
		stmt, err := s.conn.PrepareContext(ctx, s.text)
		if err != nil {
			return err
		}
		s.compiled = stmt.(sqliteStmt) //nolint:forcetypeassert // the driver's only statement type
	}
	if want := s.compiled.NumInput(); want >= 0 && want != args {
		return fmt.Errorf("the statement expects %d arguments, got %d", want, args)
	}
	return nil
}

// NumInput implements [sqldriver.Stmt].
func (*lazyStmt) NumInput() int { return -1 }

// CheckNamedValue implements [sqldriver.NamedValueChecker].
func (s *lazyStmt) CheckNamedValue(arg *sqldriver.NamedValue) error {
	if s.compiled == nil {
		return sqldriver.ErrSkip
	}
	return s.compiled.CheckNamedValue(arg)
}

// ExecContext implements [sqldriver.StmtExecContext].
func (s *lazyStmt) ExecContext(ctx context.Context, args []sqldriver.NamedValue) (sqldriver.Result, error) {
	if err := s.compile(ctx, len(args)); err != nil {
		return nil, err
	}
	return s.compiled.ExecContext(ctx, args)
}

// QueryContext implements [sqldriver.StmtQueryContext].
func (s *lazyStmt) QueryContext(ctx context.Context, args []sqldriver.NamedValue) (sqldriver.Rows, error) {
	if err := s.compile(ctx, len(args)); err != nil {
		return nil, err
	}
	return s.compiled.QueryContext(ctx, args)
}

// Exec implements [sqldriver.Stmt]; database/sql calls ExecContext instead.
func (*lazyStmt) Exec([]sqldriver.Value) (sqldriver.Result, error) { return nil, errors.ErrUnsupported }

// Query implements [sqldriver.Stmt]; database/sql calls QueryContext instead.
func (*lazyStmt) Query([]sqldriver.Value) (sqldriver.Rows, error) { return nil, errors.ErrUnsupported }

// Close implements [sqldriver.Stmt].
func (s *lazyStmt) Close() error {
	if s.compiled == nil {
		return nil
	}
	return s.compiled.Close()
}
