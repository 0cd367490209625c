package sql

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgconn/ctxwatch"
	"github.com/jackc/pgx/v5/stdlib"

	"signalbox.internal/odb"
)

// openPostgres connects to PostgreSQL.
func openPostgres(cfg sqlConfig) (connectFunc, dialect, error) {
	conf, err := postgresConfig(cfg.spec)
	if err != nil {
		return nil, dialect{}, err
	}
	conf.DialFunc = cfg.dial
	conf.BuildContextWatcherHandler = func(c *pgconn.PgConn) ctxwatch.Handler { return &postgresInterrupter{conn: c} }
	inner := stdlib.GetConnector(*conf, stdlib.OptionBeforeConnect(func(_ context.Context, c *pgx.ConnConfig) error {
		password, err := cfg.password()
		c.Password = password
		if err == nil && cfg.spec.CustomTLS() {
			c.Fallbacks = nil // they would connect without TLS
			c.TLSConfig, err = cfg.clientTLS(cfg.spec.Host)
		}
		if err == nil && cfg.spec.CustomTLS() && cfg.spec.Options["sslmode"] == "verify-ca" {
			verifyAs(c.TLSConfig, "")
		}
		return err
	}))
	return func(ctx context.Context) (driver.Conn, error) {
		conn, err := inner.Connect(ctx)
		if err != nil {
			return nil, err
		}
		c, ok := conn.(*stdlib.Conn)
		if !ok {
			return nil, errors.Join(errors.New("the driver returned an unexpected connection type"), conn.Close())
		}
		return postgresSession{c}, nil
	}, postgresDialect(conf.DefaultQueryExecMode == pgx.QueryExecModeCacheStatement), nil
}

// postgresConfig reads the definition. Its values are quoted one by one, so that
// none can add a setting.
func postgresConfig(spec *odb.OutgoingSpec) (*pgx.ConnConfig, error) {
	if strings.ContainsAny(spec.Host, "/,@ ") {
		return nil, fmt.Errorf("the host %q must be a single host name or address", spec.Host)
	}
	settings := map[string]string{
		"host": spec.Host, "dbname": spec.Database, "user": spec.Username, "sslmode": "prefer",
		"port": strconv.Itoa(port(spec.Port, 5432)), "application_name": "signalbox", "timezone": "UTC",
	}
	maps.Copy(settings, spec.Options)
	delete(settings, odb.OptionPrepare)
	var dsn strings.Builder
	for name, value := range settings {
		if value != "" {
			fmt.Fprintf(&dsn, "%s='%s' ", name, strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(value))
		}
	}
	conf, err := pgx.ParseConfig(dsn.String())
	if err != nil {
		return nil, fmt.Errorf("read the options: %w", err)
	}
	conf.ConnectTimeout = spec.ConnectTimeout.Std()
	conf.StatementCacheCapacity = maxKept
	switch prepare := spec.Options[odb.OptionPrepare]; prepare {
	case "", "true":
	case "false":
		conf.DefaultQueryExecMode = pgx.QueryExecModeExec
	default:
		return nil, fmt.Errorf("the option %s is %q; expected true or false", odb.OptionPrepare, prepare)
	}
	delete(conf.RuntimeParams, "options") // PGOPTIONS of the process is not for this session
	return conf, nil
}

func port(set, usual int) int {
	if set != 0 {
		return set
	}
	return usual
}

func postgresDialect(prepares bool) dialect {
	d := dialect{
		lexis: lexis{nested: true, dollar: true, escapeE: true},
		mark:  func(n int) string { return "$" + strconv.Itoa(n) },
		once:  true,
		banned: []string{
			"BEGIN", "START", "COMMIT", "END", "ROLLBACK", "ABORT", "SAVEPOINT", "RELEASE", "PREPARE", "DEALLOCATE", "SET", "RESET", "DISCARD",
			"LISTEN", "UNLISTEN", "COPY",
		},
		fine:  []string{"SET LOCAL", "SET TRANSACTION", "SET CONSTRAINTS"},
		bind:  bindPostgres,
		value: postgresValue,
		fault: postgresFault,

		// An empty subquery would have the type text, which no other type can be compared with.
		maxParams: 65535, emptyIn: "= ANY('{}')", emptyOut: "<> ALL('{}')",
		begin: "BEGIN", beginReadOnly: "BEGIN READ ONLY", streams: true, many: postgresMany, inspect: inspectPostgres,
	}
	if !prepares {
		d.describe = describePostgres
	}
	return d
}

// describePostgres asks for the types of parameters where one is a time of another
// zone than UTC. Without prepared statements that is a question of its own, which
// must come to the same server as the statement.
func describePostgres(values []any) ([]any, bool) {
	for _, v := range values {
		if t, ok := v.(timeText); ok && t.shifted() {
			return append([]any{pgx.QueryExecModeDescribeExec}, values...), true
		}
	}
	return values, false
}

// bindPostgres gives all but bytes as text, which the server reads by the type
// that it infers for the parameter.
func bindPostgres(v any) (any, error) {
	switch v := v.(type) {
	case string:
		// As a text, a time would lose its zone in a timestamp that has none.
		if t, ok := zonedTime(v); ok {
			return t, nil
		}
	case int64:
		return strconv.FormatInt(v, 10), nil
	case decimal:
		return v.plain(), nil
	case bool:
		return strconv.FormatBool(v), nil
	case time.Time:
		return instant(v), nil
	}
	return v, nil
}

func postgresValue(v any, typeName string) (any, error) {
	switch v := v.(type) {
	case float64:
		if typeName == "FLOAT4" {
			return shortest(float32(v)), nil
		}
	case time.Time:
		switch typeName {
		case "DATE":
			return dateOnly(v), nil
		case "TIMESTAMP":
			return wallClock(v), nil
		}
		return instant(v), nil
	case []byte:
		switch typeName {
		case "JSON", "JSONB":
			return jsonOrText(v), nil
		case "BYTEA":
			return v, nil
		}
		return string(v), nil
	}
	return v, nil
}

func postgresFault(err error) (dbFault, bool) {
	e, ok := errors.AsType[*pgconn.PgError](err)
	if !ok {
		return dbFault{}, false
	}
	f := dbFault{message: e.Message, sqlstate: e.Code, name: e.ConstraintName, column: e.ColumnName}
	switch e.Code {
	case "23505", "23P01":
		f.constraint, f.column = constraintUnique, firstGroup(postgresKey, e.Detail)
	case "23503":
		f.constraint, f.column = constraintForeignKey, firstGroup(postgresKey, e.Detail)
	case "23502":
		f.constraint = constraintNotNull
	case "23514":
		f.constraint = constraintCheck
	case "40001", "40P01", "55P03":
		f.transient = true
	case "57P01", "57P02", "57P03", "57P05", "53300":
		f.lost = true
	case "28000", "28P01":
		f.denied = true
	case "25006": // read-only since a fail-over
		f.lost, f.stale, f.undone = true, true, true
	case "0A000":
		// A table has changed since the statement was prepared; it is prepared anew next time.
		f.undone = strings.Contains(e.Message, "cached plan")
		f.transient = f.undone
	case "26000", "42P05":
		f.stale = true
		f.advice = "if the server is behind PgBouncer, set the connection option prepare=false"
	}
	f.lost = f.lost || strings.HasPrefix(e.Code, "08")
	f.raised = (e.Code == "P0001" || e.Routine == "exec_stmt_raise") && !f.transient && !f.lost
	return f, true
}
