package integration_test

import (
	"database/sql"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb/sqliteuri"
)

// database is the test's own client of the connection "db".
type database struct {
	client *sql.DB
	driver string
	server *testservers.Server // nil for SQLite
}

// useDatabase defines the connection "db". It has one session, which sources, lookups and targets must share.
func (s *site) useDatabase(driver string, serverArgs ...string) database {
	s.t.Helper()
	path := filepath.Join(s.Dir, "data", "db.sqlite")
	name, dsn := "sqlite3", sqliteuri.Of(path, url.Values{"_pragma": {"busy_timeout(60000)", "journal_mode(wal)"}})
	var server *testservers.Server
	switch driver {
	case "postgres":
		server, name = testservers.Postgres(s.t), "pgx"
	case "mysql":
		server, name = testservers.MariaDB(s.t), "mysql"
	default:
		s.must(os.MkdirAll(filepath.Dir(path), 0o700))
	}
	if len(serverArgs) > 0 {
		server.Restart(serverArgs...)
	}
	if server != nil {
		dsn = server.DSN()
	}
	client, err := sql.Open(name, dsn)
	s.must(err)
	s.t.Cleanup(func() { _ = client.Close() })
	s.must(client.PingContext(s.t.Context()))
	if server == nil {
		s.Apply("{kind: outgoing, name: db, spec: {type: sql, driver: sqlite, database: db.sqlite, max_open: 1, max_idle: 1}}")
	} else {
		s.connect("db", "type: sql, driver: %s, host: 127.0.0.1, port: %d, username: %s, password: %q, database: %s, max_open: 1, max_idle: 1",
			driver, server.Port, server.User, server.Password, server.Database)
	}
	return database{client, driver, server}
}

func (s *site) exec(db database, statements ...string) {
	s.t.Helper()
	for _, statement := range statements {
		_, err := db.client.ExecContext(s.t.Context(), statement)
		s.must(err)
	}
}

// hasRows compares a query's result with rows of comma-separated values.
func (s *site) hasRows(db database, query string, want ...string) {
	s.t.Helper()
	rows, err := db.client.QueryContext(s.t.Context(), query)
	s.must(err)
	defer rows.Close()
	columns, err := rows.Columns()
	s.must(err)
	var got []string
	for rows.Next() {
		values, texts := make([]sql.NullString, len(columns)), make([]string, len(columns))
		targets := make([]any, len(columns))
		for i := range values {
			targets[i] = &values[i]
		}
		s.must(rows.Scan(targets...))
		for i, value := range values {
			texts[i] = value.String
			if !value.Valid {
				texts[i] = "NULL"
			}
		}
		got = append(got, strings.Join(texts, ","))
	}
	s.must(rows.Err())
	s.equal(query, got, want)
}

// numbered repeats a format with the numbers from 1 to n.
func numbered(n int, format, separator string) string {
	parts := make([]string, n)
	for i := range parts {
		parts[i] = fmt.Sprintf(format, i+1)
	}
	return strings.Join(parts, separator)
}

func TestTables(t *testing.T) {
	t.Parallel()
	for _, driver := range []string{"postgres", "mysql", "sqlite"} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			s := newSite(t)
			db := s.useDatabase(driver)
			tests := map[string]func(*site, database){
				"keys": distinguishKeys, "rejected rows": rejectRows, "batched lookups": lookUpInBatches,
			}
			if driver == "postgres" {
				tests["sftp"], tests["unparsable keys"] = loadFromSFTP, lookUpUnparsableKeys
			}
			if driver == "mysql" {
				tests["remaining rows"] = guardRemainingRows
			}
			for name, test := range tests {
				s.sub(name, func(s *site) { test(s, db) })
			}
		})
	}
}

func loadFromSFTP(s *site, db database) {
	s.exec(db, "CREATE TABLE stock (sku varchar(8) PRIMARY KEY, qty integer CHECK (qty >= 0), unit varchar(3))")
	s.useSFTP()
	s.deploy("stock")
	s.drop("stock.csv", "sku;qty;unit\nA1;4;pc\nA2;6;pc\n")
	s.done(2, 0, 0)
	s.hasRows(db, "SELECT * FROM stock ORDER BY 1", "A1,4,pc", "A2,6,pc")

	s.drop("stock-2.csv", "\ufeffunit,note,sku,qty\r\nkg,,A2,7\r\npc,,A3,-1\r\npiece,,A4,1\r\npc,,,1\r\n,,');--,0\r\n")
	s.done(2, 0, 3)
	s.rejected(4, "unit")
	s.rejected(5, "sku")
	s.resend(s.rejected(3, "stock_qty_check"), `{"sku":"A3","qty":"1","unit":"pc"}`)
	s.hasRows(db, "SELECT * FROM stock ORDER BY qty", "');--,0,NULL", "A3,1,pc", "A1,4,pc", "A2,7,kg")

	// Both files wait until the pattern matches them.
	for _, n := range []int{9, 10} {
		name, modified := fmt.Sprintf("export-%d.txt", n), time.Now().Add(time.Duration(n-20)*time.Minute)
		s.drop(name, fmt.Sprintf("sku;qty;unit\nA1;%d;pc\n", n))
		s.must(os.Chtimes(filepath.Join(s.in, name), modified, modified))
	}
	s.deploy("stock", "'*.csv'", "'*.txt'")
	testkit.Eventually(s.t, "both files are done", func() bool { return len(testkit.Glob(s.t, s.in, "done/*/export-*")) == 2 })
	s.hasRows(db, "SELECT qty FROM stock WHERE sku = 'A1'", "10")
}

// Keys that the table would regard as equal must not overwrite each other.
func distinguishKeys(s *site, db database) {
	s.deploy("keys", "postgres", db.driver)
	s.drop("1.json", `[{"code":"b","at":"2027-10-31T00:30:00Z","n":1,"note":" x "},
		{"code":"b ","at":"2027-10-31T00:30:00Z","n":2,"note":null},
		{"code":"b","at":"2027-10-31T01:30:00Z","n":3,"note":null},
		{"code":"b","at":"2027-10-31T02:30:00Z","n":4,"note":""}]`)
	const query = "SELECT n, note FROM events ORDER BY 1"
	if db.driver != "mysql" {
		s.done(4, 0, 0)
		s.hasRows(db, query, "1, x ", "2,NULL", "3,NULL", "4,")
		return
	}
	s.done(2, 0, 2)
	s.rejected(2, "ends with a space")
	s.rejected(3, "same local time")
	s.hasRows(db, query, "1, x ", "4,")

	s.exec(db, "ALTER TABLE events MODIFY at datetime(0) NOT NULL")
	s.drop("2.json", `[{"code":"b","at":"2027-10-31T00:30:00.4Z","n":5,"note":null}]`)
	s.failed("instead of datetime(6)")
	s.saveAgain(func(*integrationapi.SaveRequest) {})
	s.drop("3.json", `[{"code":"b","at":"2027-10-31T00:30:00.4Z","n":5,"note":null},{"code":"c","at":"2027-03-01T00:00:00Z","n":6,"note":null}]`)
	s.done(1, 0, 1)
	s.hasRows(db, query, "1, x ", "4,", "6,NULL")
	testkit.Succeeds(s.t, func() error {
		failed, err := s.API.Call(s.t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: s.name, Unresolved: true, Search: "instead of datetime"})
		if len(failed.Items) != 1 {
			return fmt.Errorf("got %+v, %w; want the failed file", failed.Items, err)
		}
		plan, err := s.API.Call(s.t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{failed.Items[0].ID}, DryRun: true}))
		if len(plan.Items) != 1 || !plan.Items[0].MayBeOutdated {
			return fmt.Errorf("got %+v, %w; want a possibly outdated file", plan.Items, err)
		}
		return nil
	})
}

// The VM's memory holds neither the unused fields of the first batch nor the used ones of all matches.
func TestLookupOfLargeRows(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	s := newSite(t)
	db := s.useDatabase("postgres")
	s.deploy("large")
	s.drop("1.csv", "id\n"+numbered(10_000, "%d\n", "")+"1\n")
	s.done(10_001, 0, 0)
	s.hasRows(db, "SELECT count(*) FROM large WHERE found = id", "10001")
}
