package integration_test

import (
	"database/sql"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
)

// checkedFile returns rows whose qty is negative for every nth, if n is not 0.
func checkedFile(rows, n int) string { return fileWithQuantity(rows, n, "-1") }

func fileWithQuantity(rows, n int, odd string) string {
	var file strings.Builder
	file.WriteString("sku,qty\n")
	for sku := 1; sku <= rows; sku++ {
		qty := "1"
		if n > 0 && sku%n == n/2 {
			qty = odd
		}
		fmt.Fprintf(&file, "%d,%s\n", sku, qty)
	}
	return file.String()
}

func (s *site) deployChecked(db database, mode string) {
	s.t.Helper()
	s.deploy("mirror", "name: mirror", "name: checked", "mirrored", "checked", "sqlite", db.driver, "mode: mirror, key: [sku]", mode)
}

const createChecked = "CREATE TABLE checked (sku integer PRIMARY KEY, qty integer, CONSTRAINT positive CHECK (qty > 0))"

// rejectRows inserts three batches, so a repeated row would violate the key.
func rejectRows(s *site, db database) {
	s.exec(db, createChecked)
	s.deployChecked(db, "mode: insert")
	s.drop("1.csv", checkedFile(2100, 100)+"1,1\n2101,0\n")
	s.done(2079, 0, 23)
	s.rejected(1051, "positive")
	s.hasRows(db, "SELECT count(*), sum(qty) FROM checked WHERE sku % 100 <> 50", "2079,2079")
	s.sub("hidden reason", func(s *site) {
		s.deploy("mirror", "name: mirror", "name: hidden", "mirrored", "checked", "sqlite", db.driver, "mode: mirror, key: [sku]", "mode: insert",
			"transport: file,", "transport: file, messages: {redact: [sku]},")
		s.drop("1.csv", "sku,qty\n3001,1\n1234,1\n3002,1\n")
		s.done(2, 0, 1)
		s.rejected(3, "sql.execMany failed (sql_failed")
	})
	if db.driver == "mysql" {
		// A rollback leaves the rows in these tables, so none may be written twice. Aria also lacks savepoints.
		for i, engine := range []string{"MyISAM", "Aria"} {
			s.exec(db, "DROP TABLE checked", "CREATE TABLE checked (sku integer, qty integer CHECK (qty > 0)) ENGINE = "+engine)
			s.drop(engine+".csv", checkedFile(60+i, 10))
			s.done(int64(54+i), 0, 6)
			s.hasRows(db, "SELECT count(*), count(DISTINCT sku) FROM checked", fmt.Sprintf("%d,%[1]d", 54+i))
		}
		s.exec(db, "TRUNCATE checked", "RENAME TABLE checked TO behind", "CREATE VIEW checked AS SELECT * FROM behind")
		s.drop("view.csv", checkedFile(20, 10))
		s.done(18, 0, 2)
		s.hasRows(db, "SELECT count(*) FROM behind", "18")

		// The trigger of a transactional table writes to such a table.
		s.exec(db, "DROP VIEW checked", "TRUNCATE behind", createChecked,
			"CREATE TRIGGER audit AFTER INSERT ON checked FOR EACH ROW INSERT INTO behind VALUES (NEW.sku, 1)")
		for i, engine := range []string{"MyISAM", "Aria"} {
			s.exec(db, "TRUNCATE checked", "TRUNCATE behind", "ALTER TABLE behind ENGINE = "+engine)
			s.drop("trigger"+engine+".csv", checkedFile(30+i, 10))
			s.done(int64(27+i), 0, 3)
			s.hasRows(db, "SELECT count(*), count(DISTINCT sku), (SELECT count(*) FROM checked) FROM behind", fmt.Sprintf("%d,%[1]d,%[1]d", 27+i))
		}

		// That table is in another schema.
		var other string
		s.must(db.client.QueryRowContext(s.t.Context(), "SELECT CONCAT(DATABASE(), '_other')").Scan(&other))
		s.exec(db, "CREATE DATABASE "+other, "TRUNCATE checked", "TRUNCATE behind", "RENAME TABLE behind TO "+other+".behind", "DROP TRIGGER audit",
			"CREATE TRIGGER audit AFTER INSERT ON checked FOR EACH ROW INSERT INTO "+other+".behind VALUES (NEW.sku, 1)")
		s.drop("schema.csv", checkedFile(40, 10))
		s.done(36, 0, 4)
		s.hasRows(db, "SELECT count(*), count(DISTINCT sku) FROM "+other+".behind", "36,36")

		// The trigger's definition does not name that schema.
		s.exec(db, "TRUNCATE checked", "TRUNCATE "+other+".behind", "DROP TRIGGER audit",
			"CREATE PROCEDURE note(n integer) INSERT INTO "+other+".behind VALUES (n, 1)",
			"CREATE TRIGGER audit AFTER INSERT ON checked FOR EACH ROW CALL note(NEW.sku)")
		s.drop("procedure.csv", checkedFile(50, 10))
		s.done(45, 0, 5)
		s.hasRows(db, "SELECT count(*), count(DISTINCT sku) FROM "+other+".behind", "45,45")
		rejectRowsAsLimitedUser(s, db, other)
		s.exec(db, "DROP TABLE checked", "DROP DATABASE "+other) // later tests write in batches
		return
	}

	// A deferred constraint fails only at the commit. SQLite's ON CONFLICT ROLLBACK ends the transaction.
	qty := map[string]string{"postgres": "UNIQUE DEFERRABLE INITIALLY DEFERRED", "sqlite": "UNIQUE ON CONFLICT ROLLBACK"}[db.driver]
	s.exec(db, "DROP TABLE checked", "CREATE TABLE checked (sku integer, qty integer CHECK (qty > 0) "+qty+")")
	s.drop("2.csv", "sku,qty\n0,0\n"+numbered(30, "%d,%[1]d\n", "")+"31,7\n32,32\n")
	s.done(31, 0, 2)
	s.rejected(33, "qty")
	s.hasRows(db, "SELECT count(*) FROM checked WHERE sku = qty", "31")
}

// rejectRowsAsLimitedUser writes through a trigger to a table in the schema other, which the user cannot see.
func rejectRowsAsLimitedUser(s *site, db database, other string) {
	s.exec(db, "TRUNCATE checked", "TRUNCATE "+other+".behind", "DROP TRIGGER audit",
		"CREATE TRIGGER audit AFTER INSERT ON checked FOR EACH ROW INSERT INTO "+other+".behind VALUES (NEW.sku, 1)")
	root, err := sql.Open("mysql", fmt.Sprintf("root@tcp(127.0.0.1:%d)/", db.server.Port))
	s.must(err)
	s.t.Cleanup(func() { _ = root.Close() })
	s.exec(database{client: root}, "CREATE USER limited IDENTIFIED BY 'secret'", "GRANT ALL ON "+db.server.Database+".* TO limited")
	s.sub("limited user", func(s *site) {
		s.connect("limiteddb", "type: sql, driver: mysql, host: 127.0.0.1, port: %d, username: limited, password: secret, database: %s", db.server.Port, db.server.Database)
		s.deploy("mirror", "name: mirror", "name: limited", "connection: db", "connection: limiteddb", "mirrored", "checked", "sqlite", db.driver,
			"mode: mirror, key: [sku]", "mode: insert")
		s.drop("1.csv", checkedFile(20, 10))
		s.done(18, 0, 2)
		s.hasRows(db, "SELECT count(*), count(DISTINCT sku) FROM "+other+".behind", "18,18")
	})
}

// guardRemainingRows resends records whose first rows a rollback has left in tables without transactions.
func guardRemainingRows(s *site, db database) {
	s.exec(db, "CREATE TABLE heads (id text, currency text CHECK (currency <> 'XXX')) ENGINE = MyISAM",
		"CREATE TABLE details (invoice text, sku text, qty integer, CONSTRAINT small CHECK (qty < 9)) ENGINE = Aria")
	defer s.exec(db, "DROP TABLE heads, details") // other tests write in batches
	deploy := func(header string) {
		s.deploy("invoices", "name: invoices", "name: remaining", "postgres", db.driver, "name: header", "name: "+header,
			"invoices, mode: upsert, key: [id]", "heads, mode: insert", "items, mode: replace, key: [invoice]", "details, mode: insert")
	}
	const rows = "SELECT id FROM heads UNION ALL SELECT sku FROM details ORDER BY 1"
	wantQuestion := func(in messageapi.Resend, targets string) {
		s.t.Helper()
		out, err := s.API.Call(s.t.Context(), messageapi.ResendMessages, wire.WithBody(in))
		if err != nil || len(out.Items) != 1 || !strings.Contains(out.Items[0].Error, "may have left rows in "+targets+",") {
			s.t.Fatalf("the resend returned %+v, %v; want a question about %s", out, err, targets)
		}
		s.hasRows(db, rows, "A", "R1")
	}
	corrected := func(qty, choices string) string {
		return `{"invoice":{"@no":"R1","@currency":"EUR","line":[{"sku":"A","qty":"1"},{"sku":"B","qty":"` + qty + `"}]},"$targets":{` + choices + `}}`
	}

	deploy("header")
	s.drop("1.xml", `<invoice no="R1" currency="EUR"><line><sku>A</sku><qty>1</qty></line><line><sku>B</sku><qty>9</qty></line></invoice>`)
	s.done(0, 0, 1)
	ids := []string{s.rejected(1, "may remain in header, lines")}
	s.equal("the targets of the correction form", s.rejections()[0].Delivered, []string{"header", "lines"})
	wantQuestion(messageapi.Resend{IDs: ids}, "header, lines")
	deploy("renamed")
	wantQuestion(messageapi.Resend{Query: &messageapi.MessageQuery{Service: "remaining.run", Unresolved: true}}, "renamed, lines")
	wantQuestion(messageapi.Resend{IDs: ids, Input: new(corrected("2", `"renamed":"skip"`))}, "renamed, lines")
	s.exec(db, "DELETE FROM details")
	s.resend(ids[0], corrected("2", `"renamed":"skip","lines":"send"`))
	s.hasRows(db, rows, "A", "B", "R1")

	// Only the resend leaves a line.
	s.exec(db, "DELETE FROM heads", "DELETE FROM details")
	s.drop("later.xml", `<invoice no="R1" currency="EUR"><line><sku>B</sku><qty>9</qty></line></invoice>`)
	s.done(0, 0, 1)
	ids = []string{s.rejected(1, "may remain in renamed, because")}
	_, err := s.API.Call(s.t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: ids, Input: new(corrected("9", `"renamed":"skip"`))}))
	s.must(err)
	wantQuestion(messageapi.Resend{IDs: ids, Input: new(corrected("2", `"renamed":"skip"`))}, "renamed, lines")

	// A rejected first row leaves nothing behind.
	s.drop("2.xml", `<invoice no="R2" currency="XXX"><line><sku>C</sku><qty>1</qty></line></invoice>`)
	s.failed("currency")

	// Nor does a trigger that writes to no such table.
	s.exec(db, "ALTER TABLE heads ENGINE = InnoDB", "CREATE TRIGGER capitals BEFORE INSERT ON heads FOR EACH ROW SET NEW.id = upper(NEW.id)")
	s.drop("3.xml", `<invoice no="R3" currency="EUR"><line><sku>C</sku><qty>9</qty></line></invoice>`)
	s.failed("small")
	s.hasRows(db, rows, "A", "R1")

	// A message that fails as a whole has no rejected record, so its rows are an unknown outcome.
	s.exec(db, "DELETE FROM heads", "DELETE FROM details", "DROP TRIGGER capitals", "ALTER TABLE heads ENGINE = MyISAM")
	s.deploy("invoices", "name: invoices", "name: whole\non_invalid: fail", "postgres", db.driver,
		"invoices, mode: upsert, key: [id]", "heads, mode: insert", "items, mode: replace, key: [invoice]", "details, mode: insert")
	s.drop("1.xml", `<invoice no="R1" currency="EUR"><line><sku>A</sku><qty>1</qty></line><line><sku>B</sku><qty>9</qty></line></invoice>`)
	s.equal("cause", s.unknownCommit(1).Cause.Code, "rows_remain")
	s.exec(db, "ALTER TABLE details DROP CONSTRAINT small")
	out, err := s.API.Call(s.t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{s.deadLetter()}, Key: "undecided"}))
	if err != nil || len(out.Items) != 1 || out.Items[0].Status != http.StatusFailedDependency {
		s.t.Fatalf("an undecided resend returned %+v, %v", out, err)
	}
	s.hasRows(db, rows, "A", "R1")
	s.exec(db, "DELETE FROM heads", "DELETE FROM details")
	s.decideCommit(s.unknownCommit(1), false, 0)
	s.resend(s.deadLetter(), "")
	s.hasRows(db, rows, "A", "B", "R1")
}

// TestRejectedRowCost measures what a violated CHECK adds to a load of 10,000 rows, and what an invalid number adds.
func TestRejectedRowCost(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const rows = 10_000
	for _, driver := range []string{"postgres", "mysql", "sqlite"} {
		t.Run(driver, func(t *testing.T) {
			s := newSite(t)
			db := s.useDatabase(driver)
			s.exec(db, createChecked)
			s.deployChecked(db, "mode: upsert, key: [sku]")
			files := 0
			load := func(n, rejected int, odd string) float64 {
				s.exec(db, "DELETE FROM checked")
				files++
				s.drop(fmt.Sprint(files, ".csv"), fileWithQuantity(rows, n, odd))
				s.done(int64(rows-rejected), 0, int64(rejected))
				return s.last.Updated.Sub(s.last.Started).Seconds() * 1000
			}
			for _, c := range []struct {
				rejected int
				bound    float64
			}{{100, 5}, {1000, 3}} {
				valid, mixed := testkit.Medians(3, func() float64 { return load(0, 0, "") }, func() float64 { return load(rows/c.rejected, c.rejected, "-1") })
				each := (mixed - valid) / float64(c.rejected)
				testkit.Report(t, testkit.Measured(fmt.Sprintf("one of %d rejected rows", c.rejected), each, "ms").AtMost(c.bound).Target(2))
				unmapped := (load(rows/c.rejected, c.rejected, "x") - valid) / float64(c.rejected)
				testkit.Report(t, testkit.Measured(fmt.Sprintf("one of %d rows that the mapping rejects", c.rejected), unmapped, "ms"))
			}
		})
	}
}
