package sql

import (
	"context"
	"crypto/tls"
	"database/sql/driver"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// dialect is everything in which the databases differ.
type dialect struct {
	lexis lexis
	mark  placeholder
	once  bool // a name that occurs twice is one placeholder

	maxParams int    // parameters in one statement
	maxList   int    // values in one IN list; 0 means that only maxParams applies
	emptyIn   string // replaces IN (:list) for an empty list
	emptyOut  string // replaces NOT IN (:list) for an empty list

	// begin starts a transaction; if it is empty, the driver's own method does.
	begin string
	// beginReadOnly starts a transaction in which the database rejects writes. It may be empty.
	beginReadOnly string
	// manualCommit and autoCommit turn autocommit off and on, for a database that returns to
	// autocommit when a statement ends the transaction implicitly.
	manualCommit, autoCommit string
	// survives reports whether a transaction is still usable after such an error. It is nil if
	// the connections implement [transactionState].
	survives func(f dbFault) bool
	// streams means that the server sends a whole result unasked, so a connection is unusable
	// until all rows are read.
	streams bool
	// countsMore means that the number of affected rows can include those of triggers.
	countsMore bool
	// readersBlock means that an unfinished query blocks all writers.
	readersBlock bool
	// many runs a statement for all rows, whose values are not bound; nil means one execution per row.
	many func(ctx context.Context, on execer, b bound, rows paramRows) (affected int64, err error)
	// inspect reads the catalog, and returns nil for a table that must be written row by row. It may be nil.
	inspect func(ctx context.Context, s *link, on execer, table *targetTable) (combiner, error)
	// align adjusts the values of all rows before they are bound. It may be nil.
	align func(rows paramRows)

	// banned are first words (or first and second) of statements that would change a
	// session behind the pool's back, for whoever gets it next: they open or end a
	// transaction, or set what holds until the session ends. fine are exceptions.
	banned, fine []string
	// counts says whether the number of affected rows means something after such a
	// statement; nil means always.
	counts func(keyword string) bool
	// bind turns a plain parameter into what the driver takes.
	bind func(v any) (any, error)
	// fit gives times the form of their columns; nil where bind can do that.
	fit *fitter
	// describe changes values whose types the database must be asked for while it runs
	// the statement, which takes a transaction; false when there are none. It may be nil.
	describe func(values []any) ([]any, bool)
	// value turns what the driver yields into a value of a [resultSet].
	value func(v any, typeName string) (any, error)
	// fault takes the database's own error apart; false when err is none.
	fault func(err error) (dbFault, bool)
}

// dbFault is an error that the database itself gave.
type dbFault struct {
	message    string
	number     int    // the database's own code; 0 when it has none
	sqlstate   string // empty when it has none
	constraint string // unique, foreign_key, not_null, check or empty
	name       string // of the constraint, where the database tells it
	column     string // that has violated the constraint, likewise
	transient  bool   // a repeat may succeed
	undone     bool   // it was refused before anything was done: a repeat is safe
	lost       bool   // the session is gone, or the server is not ready
	stale      bool   // this session is of no use any more, and others may be as it is
	advice     string // what to try
	raised     bool   // a procedure, function or trigger has raised it on purpose
	denied     bool   // the server rejected the credentials
}

// sqlConfig is what a driver needs to connect.
type sqlConfig struct {
	spec     *odb.OutgoingSpec
	password func() (string, error)
	dial     func(ctx context.Context, network, address string) (net.Conn, error)
	tls      func() (*tls.Config, error) // by the definition's tls settings
	files    string                      // folder of SQLite files
	log      *slog.Logger
}

// address joins the host and the port of the definition.
func (c sqlConfig) address(port int) string {
	if c.spec.Port != 0 {
		port = c.spec.Port
	}
	return net.JoinHostPort(c.spec.Host, fmt.Sprint(port))
}

// openDialect returns how to connect to the definition's database and how to talk to it.
func openDialect(cfg sqlConfig) (connectFunc, dialect, error) {
	switch cfg.spec.Driver {
	case "sqlite":
		return openSQLite(cfg)
	case "postgres":
		return openPostgres(cfg)
	case "mysql":
		return openMySQL(cfg)
	case "oracle":
		return openOracle(cfg)
	case "sqlserver":
		return openSQLServer(cfg)
	}
	return nil, dialect{}, fmt.Errorf("unknown driver %q", cfg.spec.Driver)
}

// connectFunc makes one connection.
type connectFunc func(ctx context.Context) (driver.Conn, error)

// opener is a driver.Connector that says of its errors that they happened
// while connecting, and keeps to the connect timeout.
type opener struct {
	connect connectFunc
	timeout time.Duration
}

// Connect implements driver.Connector.
func (c opener) Connect(ctx context.Context) (driver.Conn, error) {
	inner := ctx
	if c.timeout > 0 {
		var cancel context.CancelFunc
		inner, cancel = context.WithTimeout(ctx, c.timeout)
		defer cancel()
	}
	conn, err := c.connect(inner)
	switch {
	case err == nil:
		return conn, nil
	case ended(ctx):
		return nil, &connectError{ctx.Err()}
	case ended(inner):
		late := fmt.Errorf("could not connect within %s", c.timeout)
		if failed, ok := errors.AsType[*connector.StepError](err); ok {
			late = connector.AtStep(failed.Step, late)
		}
		return nil, &connectError{late}
	}
	return nil, &connectError{err}
}

// Driver implements driver.Connector.
func (c opener) Driver() driver.Driver { return noDriver{} }

// connectError is an error from before there was a connection.
type connectError struct{ err error }

func (e *connectError) Error() string { return "connect: " + e.err.Error() }
func (e *connectError) Unwrap() error { return e.err }

// noDriver stands where database/sql wants a driver for names of data sources;
// there are none.
type noDriver struct{}

// Open implements driver.Driver.
func (noDriver) Open(string) (driver.Conn, error) {
	return nil, errors.New("connections are opened by their definition")
}
