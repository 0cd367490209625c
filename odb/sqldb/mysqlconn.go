package sqldb

import (
	"context"
	sqldriver "database/sql/driver"
	"errors"
	"fmt"
	"time"

	"github.com/go-sql-driver/mysql"
)

// mysqlConns gives each session the isolation of all its transactions, which no
// variable does on MariaDB and MySQL alike, and its transactions a first
// statement with their beginning: to say either when they begin costs a round trip.
type mysqlConns struct {
	sqldriver.Connector
	all       *sessions
	isolation string
	further   string // statements that begin a session, each after a semicolon
}

// Connect implements driver.Connector. What stands before several servers may lead to
// another one each time, so one that is of no use is not the last word.
func (c mysqlConns) Connect(ctx context.Context) (conn sqldriver.Conn, err error) {
	for range 3 {
		conn, err = c.connect(ctx)
		if classifyMySQL(err) != classTurned {
			break
		}
	}
	return conn, err
}

func (c mysqlConns) connect(ctx context.Context) (sqldriver.Conn, error) {
	of := c.all.join()
	conn, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	whole, ok := conn.(mysqlDriverConn)
	if !ok {
		return nil, errors.Join(fmt.Errorf("unexpected driver connection type %T", conn), conn.Close())
	}
	if _, err := whole.ExecContext(ctx, "SET SESSION TRANSACTION ISOLATION LEVEL "+c.isolation+c.further, nil); err != nil {
		return nil, errors.Join(fmt.Errorf("set isolation: %w", err), conn.Close())
	}
	if err := writable(ctx, whole); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return mysqlConn{whole, of}, nil
}

// freeHanging has the server free the locks of a node that hangs. MariaDB ends its transaction;
// MySQL can only end a session that says nothing, whatever it is at. Each takes the other's
// part for a comment. idle_write_transaction_timeout would miss an UPDATE that only locks a row.
const freeHanging = "; SET @signalbox = 1 /*M!100301 , SESSION idle_transaction_timeout = 60 */ /*!80000 , SESSION wait_timeout = 60 */"

// freeHangingSoon replaces freeHanging during a transaction whose context is from [withBriefLocks].
const freeHangingSoon = "; SET @signalbox = 1 /*M!100301 , SESSION idle_transaction_timeout = 10 */ /*!80000 , SESSION wait_timeout = 10 */"

type briefLocksKey struct{}

// withBriefLocks marks a writing transaction whose locks other nodes need in order to take over. It affects
// MariaDB and MySQL; for PostgreSQL, the catalogue sets the timeout.
func withBriefLocks(ctx context.Context) context.Context {
	return context.WithValue(ctx, briefLocksKey{}, true)
}

// mysqlIdle is how long a session that writes is kept without use: less than freeHanging allows.
const mysqlIdle = 45 * time.Second

// writable refuses a server that takes no changes: after a fail-over the old primary
// would answer with what it had then.
func writable(ctx context.Context, conn sqldriver.QueryerContext) error {
	rows, err := conn.QueryContext(ctx, "SELECT CONCAT(@@read_only), CONCAT(@@innodb_read_only)", nil)
	if err != nil {
		return fmt.Errorf("check whether the server is writable: %w", err)
	}
	defer rows.Close() //nolint:errcheck // it was only read
	values := make([]sqldriver.Value, 2)
	if err := rows.Next(values); err != nil {
		return fmt.Errorf("check whether the server is writable: %w", err)
	}
	for _, v := range values {
		if text := fmt.Sprintf("%s", v); text != "0" && text != "OFF" {
			return errReadOnlyServer
		}
	}
	return nil
}

// errReadOnlyServer has the number of what a read-only server answers to a change.
var errReadOnlyServer = fmt.Errorf("the server is read-only (a replica or a demoted primary); point the DSN at the primary: %w",
	&mysql.MySQLError{Number: 1290, Message: "read_only is on"})

// mysqlDriverConn is all that database/sql may ask of the driver's connection.
type mysqlDriverConn interface {
	sqldriver.Conn
	sqldriver.ConnPrepareContext
	sqldriver.ConnBeginTx
	sqldriver.ExecerContext
	sqldriver.QueryerContext
	sqldriver.Pinger
	sqldriver.SessionResetter
	sqldriver.Validator
	sqldriver.NamedValueChecker
}

type mysqlConn struct {
	mysqlDriverConn
	of membership
}

// ResetSession implements driver.SessionResetter.
func (c mysqlConn) ResetSession(ctx context.Context) error {
	if c.of.over() {
		return sqldriver.ErrBadConn
	}
	return c.mysqlDriverConn.ResetSession(ctx)
}

// IsValid implements driver.Validator.
func (c mysqlConn) IsValid() bool { return !c.of.over() && c.mysqlDriverConn.IsValid() }

// BeginTx implements driver.ConnBeginTx.
func (c mysqlConn) BeginTx(ctx context.Context, opts sqldriver.TxOptions) (sqldriver.Tx, error) {
	var first, last string // statements, each after a semicolon
	if ctx.Value(briefLocksKey{}) != nil {
		first, last = freeHangingSoon, freeHanging
	}
	if opening := openingOf(ctx); opening != "" {
		first += "; " + opening
	}
	if first == "" || opts != (sqldriver.TxOptions{}) {
		return c.mysqlDriverConn.BeginTx(ctx, opts)
	}
	if _, err := c.ExecContext(ctx, "START TRANSACTION"+first, nil); err != nil {
		if _, back := c.ExecContext(context.WithoutCancel(ctx), "ROLLBACK"+last, nil); back != nil { // it may have begun
			_ = c.Close() // the error counts
		}
		return nil, err
	}
	return mysqlTx{c, last}, nil
}

// mysqlTx is a transaction of a mysqlConn.
type mysqlTx struct {
	c    mysqlConn
	last string // restores the settings of the session
}

// Commit implements driver.Tx.
func (t mysqlTx) Commit() error { return t.end("COMMIT") }

// Rollback implements driver.Tx.
func (t mysqlTx) Rollback() error { return t.end("ROLLBACK") }

func (t mysqlTx) end(text string) error {
	_, err := t.c.ExecContext(context.Background(), text+t.last, nil)
	return err
}
