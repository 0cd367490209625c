package sql

import (
	"context"
	"database/sql/driver"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/stdlib"
)

// postgresSession is a connection that runs every statement by the protocol that
// takes one at a time, in one round trip once it is prepared.
type postgresSession struct{ *stdlib.Conn }

// ExecContext implements driver.ExecerContext. The driver's own sends a statement
// without values by the protocol that takes many.
func (c postgresSession) ExecContext(ctx context.Context, text string, named []driver.NamedValue) (driver.Result, error) {
	conn := c.Conn.Conn()
	if conn.IsClosed() {
		return nil, driver.ErrBadConn
	}
	rows, err := conn.Query(ctx, text, valuesOf(named)...)
	if err == nil {
		rows.Close()
		err = rows.Err()
	}
	switch {
	case err == nil:
		return driver.RowsAffected(rows.CommandTag().RowsAffected()), nil
	case pgconn.SafeToRetry(err):
		return nil, driver.ErrBadConn
	}
	return nil, err
}

// QueryContext implements driver.QueryerContext.
func (c postgresSession) QueryContext(ctx context.Context, text string, named []driver.NamedValue) (driver.Rows, error) {
	rows, err := c.Conn.QueryContext(ctx, text, named)
	if typed, ok := rows.(driver.RowsColumnTypeDatabaseTypeName); ok {
		return postgresRows{typed}, err
	}
	return rows, err
}

// postgresRows hides the driver's ScanColumn, which inspects the destination of each value by reflection.
type postgresRows struct {
	driver.RowsColumnTypeDatabaseTypeName
}

// inTransaction is false after an error, because PostgreSQL then accepts only a rollback.
func (c postgresSession) inTransaction() bool {
	conn := c.Conn.Conn().PgConn()
	return !conn.IsClosed() && conn.TxStatus() == 'T'
}
