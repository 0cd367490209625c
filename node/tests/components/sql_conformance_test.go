package components_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/internal/connector/sql/sqltest"
)

func TestSQLConformance(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	kinds := []string{"postgres"}
	if testkit.In(testkit.Chaos) {
		kinds = append(kinds, "sqlite", "mariadb", "mysql")
	}
	for _, kind := range kinds {
		t.Run(kind, func(t *testing.T) {
			for _, mode := range []string{"claim", "position"} {
				t.Run(mode, func(t *testing.T) {
					t.Parallel()
					sourcetest.Run(t, sqlDriver(sqltest.Open(t, kind), mode))
				})
			}
		})
	}
}

func sqlDriver(d *sqltest.Database, mode string) sourcetest.Driver {
	driver := sourcetest.Driver{
		Full: testkit.In(testkit.Chaos), Order: sourcetest.ByKeyAcrossNodes, Single: mode == "position",
		NothingToForget: "a row without a claim is delivered, and the position is in the ODB",
		NewQueue:        func(t *testing.T, env sourcetest.Env) sourcetest.Queue { return newTableQueue(t, d, env, mode) },
	}
	if d.Server != nil {
		driver.Server = d.Server
	} else {
		driver.Settings = map[string]string{"data_folder": d.Dir}
	}
	return driver
}

func newTableQueue(t *testing.T, d *sqltest.Database, env sourcetest.Env, mode string) sourcetest.Queue {
	t.Helper()
	if _, err := d.DB.ExecContext(t.Context(), "CREATE TABLE "+env.Name+" ("+d.Types.Replace(sqltest.OutboxColumns)+")"); err != nil {
		t.Fatal(err)
	}
	settings := sourcetest.Spec{"mode": mode, "table": env.Name, "key_column": "k", "body_column": "payload", "every": "100ms"}
	q := sourcetest.Queue{
		Connection: sourcetest.Spec{"type": "sql", "driver": d.Driver, "database": "test.sqlite"},
		Channel:    sourcetest.Spec{"transport": "sql", "sql": settings},
		Publish: func(ctx context.Context, messages []sourcetest.Message) error {
			return insertRows(ctx, d, env.Name, messages)
		},
	}
	if s := d.Server; s != nil {
		q.Connection = sourcetest.Spec{
			"type": "sql", "driver": d.Driver, "host": "127.0.0.1", "port": env.Proxy(s.Address()), "allow": []string{"127.0.0.0/8"},
			"database": s.Database, "username": s.User, "password": s.Password, "query_timeout": "5s", "max_open": 3,
		}
	}
	if mode == "position" {
		settings["overlap"] = "2s"
		return q
	}
	settings["claim_for"] = "6s"
	q.Remaining = func(ctx context.Context) (n int, err error) {
		err = d.DB.QueryRowContext(ctx, "SELECT COUNT(*) FROM "+env.Name).Scan(&n)
		return n, err
	}
	return q
}

func insertRows(ctx context.Context, d *sqltest.Database, table string, messages []sourcetest.Message) error {
	rows := slices.Repeat([]string{"(?, ?)"}, len(messages))
	var values []any
	for i, m := range messages {
		values = append(values, m.Key, string(m.Body))
		if d.Driver == "postgres" {
			rows[i] = fmt.Sprintf("($%d, $%d)", 2*i+1, 2*i+2)
		}
	}
	_, err := d.DB.ExecContext(ctx, "INSERT INTO "+table+" (k, payload) VALUES "+strings.Join(rows, ","), values...)
	return err
}
