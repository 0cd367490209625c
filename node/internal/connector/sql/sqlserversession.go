package sql

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	mssql "github.com/microsoft/go-mssqldb"
)

// sqlServerPingAfter is how long a connection can be idle before it is pinged. A statement is never
// repeated, so a connection that the server has closed must be found first.
const sqlServerPingAfter = time.Second

// sqlServerSession is a connection that never lets the pool repeat a statement, reads every
// response to its end, and notices when a statement has changed the state of the transaction.
// When a context ends, it closes the socket, which makes the server roll back.
type sqlServerSession struct {
	inner  *mssql.Conn
	socket *sqlServerSocket
	used   time.Time // when the last request ended

	inTx    bool // between BeginTx and the end of its driver.Tx
	aborted bool // the server has rolled that transaction back
}

func withoutPanic(do func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the driver panicked: %v", p)
		}
	}()
	return do()
}

// request runs do, which talks to the server. The driver's own cancellation can block for 10 s.
func (c *sqlServerSession) request(ctx context.Context, do func(context.Context) error) error {
	if c.socket.isCut() {
		return driver.ErrBadConn // nothing was sent
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, c.socket.cut)()
	err := withoutPanic(func() error { return do(context.WithoutCancel(ctx)) })
	c.used = time.Now()
	return c.classify(ctx, err)
}

// classify closes the connection after any error that the server did not report.
func (c *sqlServerSession) classify(ctx context.Context, err error) error {
	f, fromDB := sqlServerFault(err)
	if err == nil || fromDB && !f.lost && c.inner.IsValid() {
		return err
	}
	c.socket.cut()
	switch {
	case f.lost:
		return err
	case ctx.Err() != nil:
		return ctx.Err()
	}
	// The cause is not wrapped, because database/sql would repeat the statement after ErrBadConn.
	return fmt.Errorf("no complete response to a statement that may have taken effect (%s): %w", err.Error(), io.ErrUnexpectedEOF)
}

// statement prepares text, which involves no request. With parameters or ownScope, it calls
// sp_executesql, because the driver's own declarations have no decimals and vary with each length.
// Otherwise it sends a plain batch, whose temporary tables and settings last for the transaction.
func (c *sqlServerSession) statement(ctx context.Context, text string, args []driver.NamedValue, ownScope bool) (*mssql.Stmt, []driver.NamedValue, error) {
	command := " " + text // the driver gives a single word and the prefix INSERTBULK special meanings
	var values []driver.NamedValue
	if len(args) > 0 || ownScope {
		declarations := make([]string, len(args))
		command, values = "sp_executesql", make([]driver.NamedValue, 2, len(args)+2)
		for i, arg := range args {
			d, name := declare(arg.Value), sqlServerMark(i+1)
			declarations[i], values = name+" "+d.typeName, append(values, driver.NamedValue{Name: name[1:], Value: d.value})
		}
		values[0].Value, values[1].Value = text, strings.Join(declarations, ",")
	}
	prepared, err := c.inner.PrepareContext(ctx, command)
	stmt, _ := prepared.(*mssql.Stmt)
	return stmt, values, err
}

// isSimple reports whether text certainly runs no procedure or dynamic SQL.
func isSimple(text string) bool {
	text = strings.ToLower(strings.TrimSpace(text))
	verb := text[:max(strings.IndexAny(text, " \t\r\n"), 0)]
	return slices.Contains([]string{"select", "insert", "update", "delete", "merge", "with"}, verb) && !strings.Contains(text, "exec")
}

// settle follows a statement that ended with err. An error or a procedure can end the transaction,
// or leave one open that the next reset of the session would silently roll back.
func (c *sqlServerSession) settle(ctx context.Context, text string, err error) error {
	predictable := err == nil && (text == "COMMIT" || text == "ROLLBACK" || isSimple(text))
	if predictable || err != nil && c.socket.isCut() || c.aborted {
		return err
	}
	var open, expected int64
	if c.inTx {
		expected = 1
	}
	failure := c.request(ctx, func(ctx context.Context) error {
		rows, err := c.open(ctx, "SELECT @@TRANCOUNT", nil, false)
		if err != nil {
			return err
		}
		row := make([]driver.Value, 1)
		if err = rows.Next(row); err == nil {
			open, _ = row[0].(int64)
			err = drain(rows)
		}
		return err
	})
	// In a transaction that the server has ended, the driver fails with the number 0 and sends nothing.
	f, fromDB := sqlServerFault(failure)
	if noneOpen := failure == nil && open == 0 || fromDB && f.number == 0; c.inTx && noneOpen {
		c.aborted, failure = true, errors.New("the statement ended the transaction")
	} else if failure == nil && open != expected {
		failure = errors.New("the statement left a transaction open, so its changes were rolled back")
	}
	if failure != nil && !c.aborted {
		c.socket.cut()
	}
	switch {
	case err != nil:
		return err
	case errors.Is(failure, driver.ErrBadConn):
		return c.classify(ctx, failure)
	}
	return failure
}

func (c *sqlServerSession) inTransaction() bool { return c.inTx && !c.aborted && !c.socket.isCut() }

// ExecContext implements [driver.ExecerContext].
func (c *sqlServerSession) ExecContext(ctx context.Context, text string, args []driver.NamedValue) (result driver.Result, err error) {
	if c.aborted && text == "ROLLBACK" {
		return driver.ResultNoRows, nil
	}
	err = c.request(ctx, func(ctx context.Context) error {
		stmt, values, err := c.statement(ctx, text, args, false)
		if err == nil {
			result, err = stmt.ExecContext(ctx, values)
		}
		return err
	})
	return result, c.settle(ctx, text, err)
}

func (c *sqlServerSession) open(ctx context.Context, text string, args []driver.NamedValue, ownScope bool) (*mssql.Rows, error) {
	stmt, values, err := c.statement(ctx, text, args, ownScope)
	if err != nil {
		return nil, err
	}
	result, err := stmt.QueryContext(ctx, values)
	rows, _ := result.(*mssql.Rows)
	return rows, err
}

// leadingResult precedes a query that may run a procedure. At an error before the first result set,
// the driver abandons the response, and its reader blocks forever if more follows. Other errors
// of sp_executesql come last.
const leadingResult = "SELECT 0 AS signalbox_start; "

// canFollow reports whether text is valid after another statement. A definition or a procedure's
// name without EXEC is not.
func canFollow(text string) bool {
	p, err := parseSQL(text, lexis{tsql: true, nested: true})
	return err == nil && slices.Contains([]string{
		"EXEC", "EXECUTE", "DECLARE", "SET", "IF", "BEGIN", "WHILE", "SELECT", "INSERT", "UPDATE", "DELETE", "MERGE", "WITH", "DROP", "TRUNCATE",
	}, p.keyword)
}

// skipResultSet advances to the next result set, if there is one. After an error, it reads the
// response to its end.
func skipResultSet(rows *mssql.Rows) error {
	err := rows.Next(nil)
	for err == nil {
		err = rows.Next(nil)
	}
	if !isEnd(err) {
		return drainAfter(rows, err)
	}
	_ = rows.NextResultSet() //nolint:errcheck // without one, there are no columns and no rows
	return nil
}

// QueryContext implements [driver.QueryerContext].
func (c *sqlServerSession) QueryContext(ctx context.Context, text string, args []driver.NamedValue) (driver.Rows, error) {
	r := &sqlServerRows{session: c, ctx: ctx, text: text}
	simple, sent := isSimple(text), text
	if !simple && canFollow(text) {
		sent = leadingResult + text
	}
	err := c.request(ctx, func(ctx context.Context) (err error) {
		if r.inner, err = c.open(ctx, sent, args, true); err == nil && sent != text {
			err = skipResultSet(r.inner)
		}
		if err == nil {
			for i := range r.Columns() {
				r.types = append(r.types, r.inner.ColumnTypeDatabaseTypeName(i))
			}
		}
		return err
	})
	if err != nil {
		if !simple && sent == text && ctx.Err() == nil { // the response may be unfinished
			c.socket.cut()
		}
		return nil, c.settle(ctx, text, err)
	}
	r.stop = context.AfterFunc(ctx, c.socket.cut)
	return r, nil
}

// CheckNamedValue implements [driver.NamedValueChecker]; see [declare].
func (*sqlServerSession) CheckNamedValue(*driver.NamedValue) error { return nil }

// BeginTx implements [driver.ConnBeginTx]. The driver then rejects statements once the server has
// ended the transaction, instead of running them with autocommit.
func (c *sqlServerSession) BeginTx(ctx context.Context, options driver.TxOptions) (driver.Tx, error) {
	err := c.request(ctx, func(ctx context.Context) error {
		_, err := c.inner.BeginTx(ctx, options)
		return err
	})
	c.inTx = err == nil
	if err != nil {
		return nil, err
	}
	return c, nil
}

// Rollback implements [driver.Tx]. After the COMMIT or ROLLBACK of a [transaction], it sends nothing.
func (c *sqlServerSession) Rollback() error {
	ctx, cancel := context.WithTimeout(context.Background(), rollbackTimeout)
	defer cancel()
	c.inTx, c.aborted = false, false
	return c.request(ctx, func(context.Context) error { return c.inner.Rollback() })
}

// Commit implements [driver.Tx]. It is not used; see [transaction].
func (*sqlServerSession) Commit() error { return errors.ErrUnsupported }

// Begin implements [driver.Conn]. It is not used.
func (*sqlServerSession) Begin() (driver.Tx, error) { return nil, errors.ErrUnsupported }

// Prepare implements [driver.Conn]. It is not used, because the server caches plans by their text.
func (*sqlServerSession) Prepare(string) (driver.Stmt, error) { return nil, errors.ErrUnsupported }

// Ping implements [driver.Pinger].
func (c *sqlServerSession) Ping(ctx context.Context) error { return c.request(ctx, c.inner.Ping) }

// ResetSession implements [driver.SessionResetter]. The next request asks the server to drop the
// session's temporary tables and settings.
func (c *sqlServerSession) ResetSession(ctx context.Context) error {
	if c.socket.isCut() || time.Since(c.used) > sqlServerPingAfter && c.Ping(ctx) != nil {
		return driver.ErrBadConn
	}
	return c.inner.ResetSession(ctx)
}

// IsValid implements [driver.Validator].
func (c *sqlServerSession) IsValid() bool { return !c.socket.isCut() }

// Close implements [driver.Conn]. The driver's own method would give its buffer to another
// connection while its reader may still be writing to it.
func (c *sqlServerSession) Close() error {
	c.socket.cut()
	return nil
}

// sqlServerRows is the response to a query.
type sqlServerRows struct {
	inner   *mssql.Rows
	session *sqlServerSession
	ctx     context.Context
	stop    func() bool
	text    string
	types   []string
	done    bool
}

// Columns implements [driver.Rows].
func (r *sqlServerRows) Columns() []string { return r.inner.Columns() }

// HasNextResultSet implements [driver.RowsNextResultSet].
func (r *sqlServerRows) HasNextResultSet() bool { return r.inner.HasNextResultSet() }

// NextResultSet implements [driver.RowsNextResultSet].
func (r *sqlServerRows) NextResultSet() error { return r.inner.NextResultSet() }

// ColumnTypeDatabaseTypeName implements [driver.RowsColumnTypeDatabaseTypeName].
func (r *sqlServerRows) ColumnTypeDatabaseTypeName(i int) string { return r.types[i] }

// Next implements [driver.Rows]. After the last result set, it reports errors of the whole response.
func (r *sqlServerRows) Next(row []driver.Value) error {
	if r.done {
		return io.EOF
	}
	err := withoutPanic(func() error { return r.inner.Next(row) })
	if err == nil || isEnd(err) && r.HasNextResultSet() {
		return err
	}
	if isEnd(err) {
		err = nil
	}
	if err = r.finish(err); err != nil {
		return err
	}
	return io.EOF
}

// Close implements [driver.Rows]. The driver's own method would cancel the rest of the batch.
func (r *sqlServerRows) Close() error {
	if r.done {
		return nil
	}
	return r.finish(nil)
}

// finish reads the rest of the response, and returns its first error.
func (r *sqlServerRows) finish(err error) error {
	c := r.session
	err = drainAfter(r.inner, err)
	r.stop()
	r.done, c.used = true, time.Now()
	return c.settle(r.ctx, r.text, c.classify(r.ctx, err))
}

// drainAfter drains a response unless err, which may be nil, has interrupted it. An interruption
// takes precedence over an error that the server reported.
func drainAfter(rows *mssql.Rows, err error) error {
	if _, fromDB := sqlServerFault(err); err != nil && !fromDB {
		return err
	}
	if rest := withoutPanic(func() error { return drain(rows) }); err == nil || rest != nil && !errors.As(rest, new(mssql.Error)) {
		return rest
	}
	return err
}

// isEnd distinguishes the end of a result set from a network error that wraps [io.EOF].
func isEnd(err error) bool { return err == io.EOF } //nolint:errorlint // see above

// drain discards the rest of a response. It returns the error that interrupted it, or else the
// first one that the server reported.
func drain(rows *mssql.Rows) (first error) {
	for {
		err := rows.Next(nil)
		_, reported := err.(mssql.Error) //nolint:errorlint // a wrapped one is fatal
		switch {
		case err == nil:
		case isEnd(err):
			if rows.NextResultSet() != nil {
				return errors.Join(first, rows.Close())
			}
		case !reported:
			return err
		case first == nil:
			first = err
		}
	}
}
