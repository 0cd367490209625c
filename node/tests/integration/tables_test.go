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
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/payload/xlsx/xlsxtest"
	"signalbox.internal/node/wire/integrations"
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
				"lookup": lookUpCustomers, "header and lines": storeInvoices, "update": updateOnly, "retain": retainValues, "copy": copyTable,
				"times": exportTimes, "keys": distinguishKeys, "rejected rows": rejectRows, "batched lookups": lookUpInBatches,
				"equal keys": orderEqualKeys,
			}
			if driver == "postgres" {
				tests["sftp"], tests["workbook"], tests["filter"] = loadFromSFTP, loadWorkbook, filterOrders
				tests["unparsable keys"] = lookUpUnparsableKeys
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

func loadWorkbook(s *site, db database) {
	s.exec(db, "CREATE TABLE fees (id text PRIMARY KEY, due date, fee money)")
	s.deploy("fees")
	s.drop("1.xlsx", string(xlsxtest.Workbook([][]string{{"id", "due", "fee"}, {"007", `<c s="1"><v>46447</v></c>`, "<c><v>12.5</v></c>"}})))
	s.done(1, 0, 0)
	s.drop("2.xlsx", string(xlsxtest.Workbook([][]string{{"fee", "id", "due"}, {"1.249,50", "<c><v>8</v></c>", "02.03.2027"}, {"1", "9", "soon"}})))
	s.done(1, 0, 1)
	undated := s.rejected(3, "soon")
	s.hasRows(db, "SELECT id, due::text, fee::numeric FROM fees ORDER BY 1", "007,2027-03-01,12.50", "8,2027-03-02,1249.50")
	s.resend(undated, `{"fee":"1","id":"9","due":""}`)

	s.exec(db, "DELETE FROM fees")
	s.drop("merged.xlsx", string(xlsxtest.Workbook([][]string{
		{"id", "due", "fee"}, {"007", "", "5", `<mergeCell ref="C2:C4"/>`}, {" "}, {"8"}, {"9", `<mergeCell ref="A5:B5"/>`},
	})))
	s.done(3, 0, 0)
	s.hasRows(db, "SELECT id, fee::numeric FROM fees ORDER BY 1", "007,5.00", "8,5.00", "9,NULL")

	s.exec(db, "DELETE FROM fees", "ALTER TABLE fees ALTER fee TYPE numeric(10,1)")
	s.drop("altered.xlsx", string(xlsxtest.Workbook([][]string{{"id", "due", "fee"}, {"1", "", "12,55"}, {"2", "", "12,50"}})))
	s.failed("numeric(10,1) instead of money")
	s.hasRows(db, "SELECT count(*) FROM fees", "0")
	id := s.deadLetter()
	s.deploy("fees", "money", "'numeric(10,1)'")
	s.resend(id, "")
	s.hasRows(db, "SELECT id, fee FROM fees", "2,12.5")
}

func filterOrders(s *site, db database) {
	s.deploy("filter")
	s.drop("1.csv", "id;status\n"+numbered(6, "%d;open\n", "")+numbered(4, "1%d;closed\n", "")+"Total;\n")
	s.done(6, 5, 0)
	s.drop("2.csv", "id;status\n20;reopened\n")
	s.done(0, 1, 0)
	s.drop("3.csv", "id;state\n21;open\n")
	s.failed("status")
	s.hasRows(db, "SELECT count(*), max(id) FROM open_orders", "6,6")
}

func lookUpCustomers(s *site, db database) {
	s.exec(db, "CREATE TABLE customers (id integer, code varchar(20))", "INSERT INTO customers VALUES (17, 'C1'), (18, 'C2'), (19, 'C2')")
	s.deploy("lookup", "postgres", db.driver)
	s.drop("1.csv", "id;customer\n1;C1\n2;C9\n3;C2\n4;' OR ''='\n5;C1\n")
	s.done(2, 0, 3)
	s.rejected(4, "several matches")
	unknown := s.rejected(3, `no match for code = "C9"`)

	s.exec(db, "INSERT INTO customers VALUES (20, 'C9')")
	s.drop("2.csv", "id;customer\n6;C9\n")
	s.done(1, 0, 0)
	s.resend(unknown, "")
	s.hasRows(db, "SELECT * FROM orders ORDER BY 1", "1,17", "2,20", "5,17", "6,20")

	// Many keys are queried together. Duplicates are still rejected.
	s.exec(db, "DELETE FROM orders", "INSERT INTO customers VALUES "+numbered(300, "(%d, 'K%[1]d')", ","))
	s.drop("3.csv", "id;customer\n"+numbered(301, "%d;K%[1]d\n", "")+"302;C2\n")
	s.done(300, 0, 2)
	s.hasRows(db, "SELECT count(*) FROM orders WHERE CAST(id AS integer) = customer_id", "300")
}

func storeInvoices(s *site, db database) {
	s.exec(db, "CREATE TABLE invoices (id varchar(8) PRIMARY KEY, currency text)",
		"CREATE TABLE items (invoice varchar(8) REFERENCES invoices (id), sku text, qty integer CHECK (qty > 0))")
	s.deploy("invoices", "postgres", db.driver)
	const joined = "SELECT id, currency, sku, qty FROM invoices LEFT JOIN items ON invoice = id ORDER BY 1, 3"
	for _, name := range []string{"invoice.xml", "again.xml"} {
		s.drop(name, `<invoice no="R1" currency="EUR"><line><sku>A</sku><qty>1</qty></line><line><sku>B</sku><qty>2</qty></line></invoice>`)
		s.done(1, 0, 0)
		s.hasRows(db, joined, "R1,EUR,A,1", "R1,EUR,B,2")
	}
	s.drop("shorter.xml", `<invoice no="R1" currency="CHF"><line><sku>C</sku><qty>3</qty></line></invoice>`)
	s.done(1, 0, 0)
	s.drop("invalid.xml", `<invoice no="R1" currency="USD"><line><sku>D</sku><qty>0</qty></line></invoice>`)
	s.failed("qty")
	s.hasRows(db, joined, "R1,CHF,C,3")
}

func updateOnly(s *site, db database) {
	s.exec(db, "CREATE TABLE bins (sku varchar(8), place text NOT NULL, qty integer)", "INSERT INTO bins VALUES ('A', 'x', 1), ('A', 'y', 1), ('B', 'z', 2)")
	s.deploy("update", "postgres", db.driver)
	s.drop("1.csv", "sku;qty\nA;5\nC;9\nB;2\n") // three records, and three matching rows
	s.done(2, 0, 1)
	s.rejected(3, `no row with sku = "C"`)
	s.hasRows(db, "SELECT * FROM bins ORDER BY 2", "A,x,5", "A,y,5", "B,z,2")
}

func retainValues(s *site, db database) {
	s.exec(db, "CREATE TABLE people (id integer PRIMARY KEY, email varchar(20) NOT NULL UNIQUE, city varchar(20) DEFAULT 'unknown')")
	s.deploy("retain", "postgres", db.driver)
	s.drop("1.json", `[{"id":1,"email":"a","city":"Ulm"},{"id":2,"email":"b"}]`)
	s.done(2, 0, 0)
	s.drop("2.json", `[{"id":1,"city":"Bonn"},{"id":1,"email":"c","city":"Kiel"},{"id":1,"city":"Jena"},{"id":2}]`)
	s.done(4, 0, 0)
	s.drop("3.json", `[{"id":3,"email":"b","city":"Hof"},{"id":4},{"id":1}]`)
	s.done(1, 0, 2)
	s.hasRows(db, "SELECT * FROM people ORDER BY 1", "1,c,Jena", "2,b,unknown")
	if db.driver == "postgres" {
		return
	}

	// The keys b and B are equal only to the database. The later record wins.
	collation := map[string]string{"mysql": "utf8mb4_general_ci", "sqlite": "NOCASE"}[db.driver]
	s.exec(db, "DROP TABLE people", "CREATE TABLE people (id varchar(3) COLLATE "+collation+" PRIMARY KEY, email varchar(20), city varchar(20))")
	s.deploy("retain", "postgres", db.driver, "{path: id, type: integer}", "{path: id}", "{from: id}, type: integer", "{from: id}")
	s.drop("4.json", `[{"id":"a","email":"a","city":"Ulm"},{"id":"b","email":"first"},{"id":"B","email":"second","city":"Hof"}]`)
	s.done(3, 0, 0)
	s.hasRows(db, "SELECT email FROM people ORDER BY id", "a", "second")

	s.exec(db, "DROP TABLE people", "CREATE TABLE people (id varchar(3) COLLATE "+collation+", email varchar(20), city varchar(20))")
	s.deploy("replace", "postgres", db.driver)
	s.drop("5.txt", `[{"id":"b","emails":["first"]},{"id":"B","emails":["second"]}]`)
	s.done(2, 0, 0)
	s.hasRows(db, "SELECT email FROM people", "second")
}

// A time without a zone is local, and an instant is converted.
func exportTimes(s *site, db database) {
	c := map[string]struct{ local, instant, value string }{
		"postgres": {"timestamp", "timestamptz", "'2027-07-14T22:30:00Z'"},
		"mysql":    {"datetime", "timestamp", "FROM_UNIXTIME(1815604200)"},
		"sqlite":   {"timestamp", "timestamp", "'2027-07-14T22:30:00Z'"},
	}[db.driver]
	s.exec(db, fmt.Sprintf("CREATE TABLE visits (code text, wall %s, instant %s)", c.local, c.instant),
		"INSERT INTO visits VALUES ('XYZ', '2027-07-15 00:30:00', "+c.value+")")
	s.deploy("times")
	s.runJob()
	s.done(1, 0, 0)
	s.equal("file", s.read(s.out, "visits.csv"), "code,wall,instant\nXYZ,15.07.2027 00:30,15.07.2027 00:30\n")

	s.deploy("times", "name: times", "name: polled", "visits.csv", "polled.csv", "query:", "#",
		"job:", "channel: {transport: sql, connection: db, sql: {mode: position, table: visits, id_column: wall}} #")
	s.done(1, 0, 0)
	s.equal("file of a channel", s.read(s.out, "polled.csv"), s.read(s.out, "visits.csv"))
	s.must(s.API.PauseIntegration(s.t.Context(), s.name))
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
	s.saveAgain(func(*integrations.SaveRequest) {})
	s.drop("3.json", `[{"code":"b","at":"2027-10-31T00:30:00.4Z","n":5,"note":null},{"code":"c","at":"2027-03-01T00:00:00Z","n":6,"note":null}]`)
	s.done(1, 0, 1)
	s.hasRows(db, query, "1, x ", "4,", "6,NULL")
	testkit.Succeeds(s.t, func() error {
		failed, err := s.API.Messages(s.t.Context(), client.MessageQuery{Channel: s.name, Unresolved: true, Search: "instead of datetime"})
		if len(failed.Items) != 1 {
			return fmt.Errorf("got %+v, %w; want the failed file", failed.Items, err)
		}
		plan, err := s.API.Resend(s.t.Context(), client.Resend{IDs: []string{failed.Items[0].ID}, DryRun: true})
		if !strings.Contains(fmt.Sprint(plan.Items), "later input has written records") {
			return fmt.Errorf("got %+v, %w; want a warning", plan.Items, err)
		}
		return nil
	})
}

func copyTable(s *site, db database) {
	s.exec(db, "CREATE TABLE parts (id bigint, name text)")
	s.deploy("copy", "postgres", db.driver)
	s.runJob()
	s.done(0, 0, 0)
	s.exec(db, "INSERT INTO parts VALUES (0, 'old'), (9007199254740993, 'x'), "+numbered(1100, "(%d, 'ä')", ","))
	s.runJob()
	s.done(1101, 0, 0)
	table := "\"a \"\"b\"\" `:c\""
	if db.driver == "mysql" {
		table = "`a \"b\" ``:c`"
	}
	s.hasRows(db, "SELECT count(*) FROM "+table, "1101")
	s.hasRows(db, "SELECT * FROM "+table+" WHERE id >= 1100 ORDER BY id", "1100,ä", "9007199254740993,x")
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
