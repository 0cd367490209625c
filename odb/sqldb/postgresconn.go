package sqldb

import (
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
)

// postgresConns gives each connection of the driver what database/sql has no
// words for: a first statement with BEGIN, and many statements in one round trip.
type postgresConns struct {
	sqldriver.Connector
	all *sessions
}

// Connect implements driver.Connector.
func (c postgresConns) Connect(ctx context.Context) (sqldriver.Conn, error) {
	of := c.all.join()
	conn, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, explained(err)
	}
	pg, ok := conn.(*stdlib.Conn)
	if !ok {
		return nil, fmt.Errorf("unexpected driver connection type %T", conn)
	}
	return postgresConn{pg, of}, nil
}

// errPooler names the cause of what no PostgreSQL server answers to us.
var errPooler = errors.New("this address belongs to a connection pooler such as PgBouncer; point the DSN directly at the server")

// explained adds what is behind an error that a pooler causes: it refuses settings that
// it does not know, or gives the next statement to another session of the server.
func explained(err error) error {
	refused := postgresCode(err) == "08P01" && strings.Contains(err.Error(), "startup parameter")
	if refused || slices.Contains([]string{"26000", "42P05"}, postgresCode(err)) { // no such prepared statement, or one already
		return fmt.Errorf("%w: %w", errPooler, err)
	}
	return err
}

// direct reports whether the server at the other end is the one that was connected to:
// a pooler has a number of its own for the session.
func direct(ctx context.Context, db *sql.DB) (same bool, err error) {
	conn, err := db.Conn(ctx)
	if err != nil {
		return false, err
	}
	defer conn.Close() //nolint:errcheck // it goes back to the pool
	err = conn.Raw(func(c any) error {
		pg, ok := c.(postgresConn)
		if !ok {
			return fmt.Errorf("unexpected driver connection type %T", c)
		}
		var pid uint32
		row := pg.Conn.Conn().QueryRow(ctx, "SELECT pg_backend_pid()", pgx.QueryExecModeSimpleProtocol)
		err := row.Scan(&pid)
		same = pid == pg.Conn.Conn().PgConn().PID()
		return err
	})
	return same, err
}

// unasked says that a session that was idle is not to be asked whether it lives,
// which would double what a poll costs: see DB.fresh.
func unasked(context.Context, stdlib.ShouldPingParams) bool { return false }

type postgresConn struct {
	*stdlib.Conn
	of membership
}

// ResetSession implements driver.SessionResetter.
func (c postgresConn) ResetSession(ctx context.Context) error {
	if c.isLeft() {
		return sqldriver.ErrBadConn
	}
	return c.Conn.ResetSession(ctx)
}

// isLeft reports whether the session was left. Its network connection is closed then:
// the driver would take leave of the server statement by statement, which may not answer.
func (c postgresConn) isLeft() bool {
	if c.of.over() {
		_ = c.Conn.Conn().PgConn().Conn().Close() // again, perhaps
		return true
	}
	return false
}

// IsValid implements driver.Validator.
func (c postgresConn) IsValid() bool { return !c.isLeft() && !c.Conn.Conn().IsClosed() }

// BeginTx implements driver.ConnBeginTx.
func (c postgresConn) BeginTx(ctx context.Context, opts sqldriver.TxOptions) (sqldriver.Tx, error) {
	first := openingOf(ctx)
	if first == "" || sql.IsolationLevel(opts.Isolation) != sql.LevelReadCommitted || opts.ReadOnly {
		return c.Conn.BeginTx(ctx, opts)
	}
	conn := c.Conn.Conn()
	if conn.IsClosed() {
		return nil, sqldriver.ErrBadConn
	}
	tx, err := conn.BeginTx(ctx, pgx.TxOptions{BeginQuery: "begin isolation level read committed; " + first})
	if err != nil {
		if !conn.IsClosed() { // it began, and the first statement failed
			_, _ = conn.Exec(ctx, "rollback") // a session that stays in a transaction is not used again
		}
		return nil, err
	}
	return postgresTx{ctx, tx}, nil
}

// postgresTx is a transaction of a postgresConn.
type postgresTx struct {
	ctx context.Context //nolint:containedctx // database/sql gives none at the end
	tx  pgx.Tx
}

// Commit implements driver.Tx.
func (t postgresTx) Commit() error { return t.tx.Commit(t.ctx) }

// Rollback implements driver.Tx.
func (t postgresTx) Rollback() error { return t.tx.Rollback(t.ctx) }

// ExecContext implements driver.ExecerContext; batchText is executed here.
func (c postgresConn) ExecContext(ctx context.Context, query string, args []sqldriver.NamedValue) (sqldriver.Result, error) {
	if query != batchText || len(args) != 1 {
		return c.Conn.ExecContext(ctx, query, args)
	}
	b, ok := args[0].Value.(*batch)
	if !ok {
		return nil, fmt.Errorf("unexpected batch type %T", args[0].Value)
	}
	var queue pgx.Batch
	for i, text := range b.texts {
		queue.Queue(text, b.args[i]...)
	}
	results := c.Conn.Conn().SendBatch(ctx, &queue)
	defer results.Close() //nolint:errcheck // the error of the first statement that failed counts
	for range b.texts {
		tag, err := results.Exec()
		if err != nil {
			return nil, err
		}
		b.changed = append(b.changed, tag.RowsAffected())
	}
	return sqldriver.ResultNoRows, results.Close()
}
