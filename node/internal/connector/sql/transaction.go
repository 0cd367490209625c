package sql

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"time"
)

// rollbackTimeout bounds a rollback. After it, the connection is closed, which also rolls back.
const rollbackTimeout = 3 * time.Second

// transaction is a database transaction on a connection taken from the pool. It ends with
// statements instead of [sql.Tx], because some drivers ignore the deadline of a commit. It is not
// safe for concurrent use.
type transaction struct {
	conn    *sql.Conn
	on      execer                      // conn, with the shortcuts of its driver
	restore func(context.Context) error // returns the connection to autocommit; nil if it never left it

	readOnly bool // a commit rolls it back
}

// transactionState is implemented by connections that know whether they are in a usable transaction.
type transactionState interface{ inTransaction() bool }

// commitError is the failure of a COMMIT statement.
type commitError struct{ err error }

func (e *commitError) Error() string { return e.err.Error() }
func (e *commitError) Unwrap() error { return e.err }

// commitUnknown reports whether err interrupted a commit. If the database itself rejected the
// commit, nothing was stored.
func (s *link) commitUnknown(err error) bool {
	if _, ok := errors.AsType[*commitError](err); !ok {
		return false
	}
	f, fromDB := s.dialect.fault(err)
	return !fromDB || f.lost
}

// begin starts a transaction. The caller must call commit or rollback once.
func (s *link) begin(ctx context.Context) (*transaction, error) {
	return s.beginWith(ctx, s.dialect.begin)
}

// beginWith is [link.begin] with another first statement.
func (s *link) beginWith(ctx context.Context, text string) (*transaction, error) {
	for attempt := 0; ; attempt++ {
		conn, err := s.db.Conn(ctx)
		if err != nil {
			return nil, err
		}
		t := s.transactionOn(conn)
		if err = t.start(ctx, text); err == nil {
			return t, nil
		}
		f, fromDB := s.dialect.fault(err)
		t.release(ctx, fromDB && !f.lost && !f.stale)
		// An idle connection may have been closed by the server. Nothing has happened yet.
		if attempt == 1 || ctx.Err() != nil || !f.lost && !broken(err) {
			return nil, err
		}
		s.leaveIdle()
	}
}

// transactionOn returns a transaction that has not started.
func (s *link) transactionOn(conn *sql.Conn) *transaction {
	if s.spec.Driver == "sqlite" {
		return &transaction{conn: conn, on: sqliteConn{conn}}
	}
	return &transaction{conn: conn, on: conn}
}

func (t *transaction) start(ctx context.Context, text string) error {
	if text != "" {
		return t.exec(ctx, text)
	}
	return t.conn.Raw(func(inner any) error {
		conn, ok := inner.(driver.ConnBeginTx)
		if !ok {
			return errUnknownConn
		}
		tx, err := conn.BeginTx(ctx, driver.TxOptions{})
		if err == nil {
			t.restore = func(context.Context) error { return t.conn.Raw(func(any) error { return tx.Rollback() }) }
		}
		return err
	})
}

func (t *transaction) exec(ctx context.Context, text string) error {
	_, err := t.conn.ExecContext(ctx, text)
	return err
}

// commit ends the transaction. Its error is a [*commitError].
func (t *transaction) commit(ctx context.Context) error {
	if t.readOnly {
		t.rollback(ctx)
		return nil
	}
	if err := t.exec(ctx, "COMMIT"); err != nil {
		t.rollback(ctx) // SQLite keeps the transaction open after a deferred constraint fails
		return &commitError{err}
	}
	t.release(ctx, true)
	return nil
}

// rollback ends the transaction, even if ctx has ended.
func (t *transaction) rollback(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), rollbackTimeout)
	defer cancel()
	t.release(ctx, t.exec(ctx, "ROLLBACK") == nil)
}

// release returns a clean connection to the pool and closes any other.
func (t *transaction) release(ctx context.Context, clean bool) {
	if !clean || t.restore != nil && t.restore(ctx) != nil {
		_ = t.conn.Raw(func(any) error { return driver.ErrBadConn }) //nolint:errcheck // this error makes the pool discard it
	}
	_ = t.conn.Close() // fails only if it was discarded
}

// usable reports whether the transaction is still open and can commit; known is false if the
// driver cannot tell.
func (t *transaction) usable() (usable, known bool) {
	err := t.conn.Raw(func(inner any) error {
		if state, ok := inner.(transactionState); ok {
			usable, known = state.inTransaction(), true
		}
		return nil
	})
	return usable, known || err != nil
}
