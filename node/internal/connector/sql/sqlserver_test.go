package sql_test

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers/tdswire"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/sql/sqltest"
	"signalbox.internal/node/service"
)

type (
	tdsRequest  = tdswire.Request
	tdsResponse = tdswire.Response
	tdsRow      = []tdswire.Cell
)

// onSQLServer connects to a stand-in through the real driver. The pool has one connection.
func onSQLServer(t *testing.T, script func(tdsRequest, *tdsResponse)) (*box, *tdswire.Server) {
	t.Helper()
	catalog := map[any]string{
		"[orders]":            "id bigint, code varchar, note nvarchar, at datetime, at2 datetime2, zoned datetimeoffset, day date, data varbinary, version timestamp",
		"[log]":               "id bigint, note nvarchar, at datetime, version timestamp, later nvarchar",
		"[items]":             "price decimal, qty int, code nvarchar, doc xml, at datetime",
		"[erp].[dbo].[items]": "at datetime",
		"[erp]..[items]":      "at datetime",
		"[#staged]":           "at datetime",
		"[sales].[a]]b c]":    "day date",
		"[dbo].[book]":        "@note nvarchar, @due datetime",
	}
	server, b := tdswire.Start(t, tdswire.Config{Script: func(q tdsRequest, r *tdsResponse) {
		if !strings.Contains(q.Text, "TYPE_NAME") {
			script(q, r)
			return
		}
		if q.Values[0] == "[denied]" {
			r.Fail(229, "The SELECT permission was denied.")
			return
		}
		var rows []tdsRow
		for i, column := range strings.Split(catalog[q.Values[0]], ", ") {
			name, typeName, _ := strings.Cut(column, " ")
			place := 1
			switch {
			case strings.HasPrefix(name, "@"):
				place = i + 1
			case name == "id": // an identity
				place = 0
			case typeName == "timestamp":
				place = -1
			}
			rows = append(rows, tdsRow{tdswire.Text("name", name), tdswire.Text("type", typeName), tdswire.Int("place", int64(place))})
		}
		r.Rows(rows...)
	}}), newBox(t)
	b.Put(connectortest.Specs{"db": fmt.Sprintf(`{"type":"sql","driver":"sqlserver","host":"127.0.0.1","port":%d,"database":"erp","username":"app",`+
		`"options":{"encrypt":"false"},"allow":["127.0.0.1"],"connect_timeout":"1m","query_timeout":"1m","max_open":1}`, server.Port)})
	return b, server
}

func plainSQL(text string) string { return fmt.Sprintf(`{"connection":"db","sql":%q}`, text) }

func TestSQLServerBindsValues(t *testing.T) {
	t.Parallel()
	b, server := onSQLServer(t, func(tdsRequest, *tdsResponse) {})
	const at, text = `"2027-07-01T00:30:00.0034+02:00"`, "nvarchar(4000)"
	const asDatetime, asUTC = "2027-06-30T22:30:00.003", "2027-06-30T22:30:00.0034Z"
	for _, tc := range []struct{ sql, value, declared, want string }{
		{"UPDATE orders SET at = :v", at, text, asDatetime},
		{"UPDATE orders SET at = :v", `"2027-01-04"`, text, "2027-01-04T00:00:00.000"},
		{"UPDATE orders SET at2 = :v", at, text, "2027-06-30T22:30:00.0034"},
		{"UPDATE orders SET zoned = :v", at, text, "2027-07-01T00:30:00.0034+02:00"},
		{"UPDATE orders SET note = :v", at, text, at[1 : len(at)-1]},
		{"UPDATE [sales].[a]]b c] SET [day] = :v", at, text, "2027-07-01"},
		{"INSERT #staged (at) VALUES (:v)", at, text, asDatetime},
		{"INSERT INTO log VALUES (:v, NULL)", at, text, at[1 : len(at)-1]},
		{"UPDATE orders SET day = NULL; INSERT log OUTPUT inserted.id VALUES ('a', :v)", at, text, asDatetime},
		{"UPDATE denied SET at = :v", `"` + asUTC + `"`, text, asUTC},
		{"SELECT CAST(:v AS nvarchar(40))", at, text, at[1 : len(at)-1]},
		{"INSERT orders (day) VALUES (1) INSERT orders (id, at) OUTPUT inserted.id VALUES (1, :v)", at, text, asDatetime},
		{"MERGE orders USING s ON 1 = 0 WHEN NOT MATCHED THEN INSERT (id, at) VALUES (1, :v);", at, text, asDatetime},
		{"DECLARE @s int; EXEC @s = dbo.book @due = :v", at, text, asDatetime},
		{"EXEC dbo.book N'a', :v", at, text, asDatetime},
		{"SELECT CAST(:v AS date)", at, text, "2027-07-01"},
		{"DELETE FROM orders WHERE code LIKE :v", `"a'; --%"`, "varchar(8000)", "a'; --%"},
		{"DELETE FROM orders WHERE code = :v", `"Grüße"`, text, "Grüße"},
		{"UPDATE orders SET note = :v", `""`, text, ""},
		{"UPDATE orders SET note = :v", `"` + strings.Repeat("x", 4001) + `"`, "nvarchar(max)", strings.Repeat("x", 4001)},
		{"UPDATE orders SET note = :v", `null`, text, "<nil>"},
		{"UPDATE orders SET data = :v", `null`, "varbinary(8000)", "<nil>"},
		{"UPDATE orders SET data = :v", `{"base64":""}`, "varbinary(8000)", "[]"},
		{"DELETE FROM orders WHERE version > :v", `"0x00000000000007D1"`, "varbinary(8000)", "[0 0 0 0 0 0 7 209]"},
		{"SELECT :v", `9007199254740993`, "bigint", "9007199254740993"},
		{"SELECT :v", `true`, "bit", "1"},
		{"SELECT :v", `-0.075`, "decimal(3,3)", "-0.075"},
		{"SELECT :v", `1234567890123456789012.50`, "decimal(24,2)", "1234567890123456789012.50"},
		{"SELECT :v", `1e-7`, "decimal(7,7)", "0.0000001"},
		{"SELECT :v", `1e300`, "float", "9094988921128908188"},
	} {
		b.Must("sql.exec", fmt.Sprintf(`{"connection":"db","sql":%q,"params":{"v":%s}}`, tc.sql, tc.value))
		sent := server.Sent(strings.Replace(tc.sql, ":v", "@signalbox_1", 1))
		if last := sent[len(sent)-1]; last.Declarations != "@signalbox_1 "+tc.declared || fmt.Sprint(last.Values[0]) != tc.want {
			t.Errorf("%s with %.40s sent %s = %.40v, want %s = %.40s", tc.sql, tc.value, last.Declarations, last.Values[0], tc.declared, tc.want)
		}
	}
	for _, unknownColumn := range []string{
		"INSERT INTO log VALUES ('a', NULL, DEFAULT, :v)",
		"UPDATE other.dbo.log SET at = :v",
		"INSERT INTO log VALUES ('a', NULL) SELECT 1, :v",
		"UPDATE denied SET at = :v",
		"EXEC unknown :v",
	} {
		b.Refused("sql.exec", fmt.Sprintf(`{"connection":"db","sql":%q,"params":{"v":%s}}`, unknownColumn, at), service.CodeArguments, "CAST")
	}
	for _, number := range []string{"0." + strings.Repeat("3", 39), "1e999999999", "1e-999"} {
		b.Refused("sql.exec", `{"connection":"db","sql":"SELECT :v","params":{"v":`+number+`}}`, service.CodeArguments, "38 digits")
	}
	ids := func(n int) string {
		return `{"connection":"db","sql":"DELETE FROM orders WHERE id IN (:v)","params":{"v":[1` + strings.Repeat(",1", n-1) + `]}}`
	}
	b.Must("sql.exec", ids(2049))
	if got := len(server.Sent(" IN (")[0].Values); got != 2098 {
		t.Errorf("a padded list has %d parameters, want 2098", got)
	}
	b.Refused("sql.exec", ids(2099), service.CodeArguments, "at most 2098")
}

func TestSQLServerReadsValues(t *testing.T) {
	t.Parallel()
	var row tdsRow
	var want []string
	for _, c := range [][4]string{ // the name, the type and data as in MS-TDS, and the JSON
		{"decimal", "6a110a02", "0500d2040000", `"-12.34"`},
		{"money", "6e08", "080000000039300000", `"1.2345"`},
		{"real", "6d04", "0466663641", `11.4`},
		{"bit", "6801", "0101", `true`},
		{"guid", "2410", "1033221100554477668899aabbccddeeff", `"00112233-4455-6677-8899-aabbccddeeff"`},
		{"rowversion", "ad0800", "080000000000000007d1", `{"base64":"AAAAAAAAB9E="}`},
		{"datetime", "6f08", "080100000001000000", `"1900-01-02T00:00:00.003Z"`},
		{"datetime2", "2a07", "0801000000005b950a", `"1900-01-01T00:00:00.0000001Z"`},
		{"offset", "2b00", "08100e005b950a7800", `"1900-01-01T01:00:00Z"`},
		{"date", "28", "035b950a", `"1900-01-01"`},
		{"time", "2900", "03110e00", `"01:00:01"`},
		{"null", "2608", "00", `null`},
	} {
		typeInfo, _ := hex.DecodeString(c[1])
		data, _ := hex.DecodeString(c[2])
		row, want = append(row, tdswire.Cell{Name: c[0], Type: typeInfo, Data: data}), append(want, `"`+c[0]+`":`+c[3])
	}
	b, _ := onSQLServer(t, func(_ tdsRequest, r *tdsResponse) { r.Rows(row) })
	if got, want := b.Must("sql.one", plainSQL("SELECT * FROM t")), "{"+strings.Join(want, ",")+"}"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// misbehave responds by the last word of a statement.
func misbehave(q tdsRequest, r *tdsResponse) {
	one := tdsRow{tdswire.Int("n", 1)}
	switch q.Text[strings.LastIndex(q.Text, " ")+1:] {
	case "row":
		r.Rows(one)
	case "cut":
		r.Cut = true
	case "truncated":
		r.Rows(one, one)
		r.Cut = true
	case "silent":
		r.Silent = true
	case "duplicate":
		r.Fail(2627, "Violation of PRIMARY KEY constraint.")
		r.Fail(3621, "The statement has been terminated.")
	case "deadlock":
		r.Fail(1205, "Transaction was deadlocked.")
		r.EndTransaction()
	case "two":
		r.Rows(one)
		r.Rows(one)
	case "late":
		r.Rows(one)
		r.Rows(one)
		r.Fail(50001, "late error")
	case "early":
		r.Fail(50002, "early error")
		r.EndProcedure()
		r.Rows(one, one, one, one, one, one, one, one, one, one)
	case "leaks":
		r.Open++
	case "ends":
		r.EndTransaction()
	}
}

func TestSQLServerReadsWholeResponses(t *testing.T) {
	t.Parallel()
	b, server := onSQLServer(t, misbehave)
	for _, tc := range []struct{ operation, sql, code, message string }{
		{"sql.query", "EXEC late", service.CodeSQL, "late error"},
		{"sql.exec", "EXEC late", service.CodeSQL, "late error"},
		{"sql.query", "EXEC early", service.CodeSQL, "early error"},
		{"sql.query", "EXEC two", service.CodeSQL, "more than one result set"},
		{"sql.query", "SELECT truncated", service.CodeOutgoing, "was lost"},
		{"sql.exec", "EXEC leaks", service.CodeSQL, "left a transaction open"},
		{"sql.query", "EXEC leaks", service.CodeSQL, "left a transaction open"},
		{"sql.exec", "INSERT cut", service.CodeOutgoing, "may have taken effect"},
		{"sql.query", "UPDATE cut", service.CodeOutgoing, "may have taken effect"},
	} {
		before := len(server.Sent(tc.sql))
		b.Refused(tc.operation, plainSQL(tc.sql), tc.code, tc.message)
		if n := len(server.Sent(tc.sql)) - before; n != 1 {
			t.Errorf("%s was sent %d times", tc.sql, n)
		}
		if got := b.Must("sql.one", plainSQL("SELECT row")); got != `{"n":1}` {
			t.Errorf("after %s, a query returned %s", tc.sql, got)
		}
	}
	for text, want := range map[string]string{
		"EXEC row": `{"n":1}`, "DECLARE @a int; EXEC nothing": "null", "dbo.execute_order row": `{"n":1}`,
	} {
		if got := b.Must("sql.one", plainSQL(text)); got != want {
			t.Errorf("%s returned %s, want %s", text, got, want)
		}
	}
	logins := len(server.Sent("LOGIN"))
	b.Refused("sql.query", plainSQL("/* first */ EXEC early"), service.CodeSQL, "early error")
	if b.Must("sql.one", plainSQL("SELECT row")); len(server.Sent("LOGIN")) != logins {
		t.Error("a procedure's error closed the connection")
	}
	err := b.Refused("sql.exec", plainSQL("INSERT duplicate"), service.CodeSQL, "PRIMARY KEY")
	if connectortest.Detail(err, "constraint") != "unique" || connectortest.Detail(err, "number") != "2627" {
		t.Errorf("the details are %v", err.Details)
	}

	ctx, cancel := context.WithCancel(t.Context())
	result := make(chan *service.Error)
	go func() { _, err := b.Do(ctx, "sql.exec", plainSQL("INSERT silent")); result <- err }()
	testkit.Eventually(t, "the statement has arrived", func() bool { return len(server.Sent("silent")) > 0 })
	cancel()
	if err := <-result; err == nil || connectortest.Detail(err, "outcome") != "unknown" {
		t.Errorf("an interrupted write returned %+v", err)
	}

	b.Must("sql.one", plainSQL("SELECT row"))
	server.Disconnect()
	closed := time.Now()
	testkit.Eventually(t, "the connection has been idle for a second", func() bool { return time.Since(closed) > time.Second })
	b.Must("sql.exec", plainSQL("INSERT again"))
}

func TestSQLServerTransactions(t *testing.T) {
	t.Parallel()
	for statement, commits := range map[string]bool{
		"INSERT fine": true, "INSERT duplicate": true, "SAVE TRANSACTION s": true, "ROLLBACK TRAN s": true,
		"INSERT deadlock": false, "EXEC ends": false, "EXEC leaks": false, "INSERT cut": false,
	} {
		t.Run(statement, func(t *testing.T) {
			b, server := onSQLServer(t, misbehave)
			call := &service.Call{}
			do := func(operation, args string) (string, error) {
				out, err := b.Operations()[operation](t.Context(), call, json.RawMessage(args))
				text, _ := json.Marshal(out)
				return string(text), err
			}
			out, err := do("sql.begin", `{"connection":"db"}`)
			if err != nil {
				t.Fatal(err)
			}
			tx := `{"connection":"db",` + strings.Trim(out, "{}")
			_, first := do("sql.exec", tx+`,"sql":"`+statement+`"}`)
			_, next := do("sql.exec", tx+`,"sql":"INSERT next"}`)
			_, last := do("sql.commit", tx+"}")
			sent := len(server.Sent("INSERT next")) + len(server.Sent("COMMIT"))
			if commits && (next != nil || last != nil || sent != 2) || !commits && (first == nil || next == nil || last == nil || sent != 0) {
				t.Errorf("the errors are %v, %v and %v after %+v", first, next, last, server.Sent(""))
			}
			b.Must("sql.one", plainSQL("SELECT row"))
		})
	}
}

func TestSQLServerStatements(t *testing.T) {
	t.Parallel()
	b, server := onSQLServer(t, misbehave)
	for _, text := range []string{
		"BEGIN TRAN", "INSERT INTO t VALUES (1) COMMIT", "SELECT 1; USE master", "SET LANGUAGE German", "SAVE TRANSACTION s",
		"UPDATE t SET a = 1 SET IMPLICIT_TRANSACTIONS ON",
	} {
		b.Refused("sql.exec", plainSQL(text), service.CodeArguments, "is not allowed")
	}
	for _, text := range []string{
		"SELECT [:a]]:b], @commit, @@TRANCOUNT, N':c', geography::Point(1, 2, 4326) FROM ##use /* /* :d */ :e */ OPTION (USE HINT('x'))",
		"CREATE PROCEDURE p AS BEGIN TRAN; COMMIT", "SET NOCOUNT ON; BEGIN TRY SELECT 1 END TRY BEGIN CATCH END CATCH", "INSERTBULK",
	} {
		if b.Must("sql.exec", plainSQL(text)); len(server.Sent(text)) != 1 || server.Sent(text)[0].RPC {
			t.Errorf("%s was not sent unchanged as a batch", text)
		}
	}
	for text, want := range map[string]string{
		"INSERT t OUTPUT inserted.n row": `"rows":[[1]]`, "INSERT t VALUES (1); SELECT row": `"rows":[[1]]`, "INSERT t SELECT 1": `"affected":1`,
	} {
		if got := b.Must("sql.run", plainSQL(text)); !strings.Contains(got, want) {
			t.Errorf("%s returned %s, want %s", text, got, want)
		}
	}
	if got := b.Must("sql.execMany", `{"connection":"db","sql":"UPDATE orders SET code = :a","rows":[{"a":"x"},{"a":null}]}`); got != `{"affected":2}` {
		t.Errorf("execMany returned %s", got)
	}
}

// A trigger's rows make the count look as if both rows had been claimed.
func TestSQLServerClaimsOnlyItsRows(t *testing.T) {
	t.Parallel()
	null := tdswire.Cell{Name: "none", Type: []byte{0x26, 8}, Data: []byte{0}}
	free := func(id int64) tdsRow {
		owner := null
		owner.Name = "claimed_by"
		return tdsRow{tdswire.Int("signalbox_id", id), null, owner, tdswire.Int("signalbox_free", 1)}
	}
	b, server := onSQLServer(t, func(q tdsRequest, r *tdsResponse) {
		switch {
		case strings.Contains(q.Text, "1 = 0"):
		case strings.HasSuffix(q.Text, "ORDER BY id OFFSET 0 ROWS FETCH NEXT 100 ROWS ONLY"):
			r.Rows(free(1), free(2))
		case strings.HasPrefix(q.Text, "UPDATE"):
			r.Affected(2)
		case strings.Contains(q.Text, "src.*"):
			r.Rows(tdsRow{tdswire.Int("signalbox_id", q.Values[0].(int64)), tdswire.Int("n", q.Values[0].(int64))})
		default:
			r.Rows(tdsRow{tdswire.Int("signalbox_id", 2)})
		}
	})
	rig := &tableRig{sourceDB: &sourceDB{Database: &sqltest.Database{Driver: "sqlserver"}}, t: t, box: b, table: "orders"}
	s := rig.open(`,"done_column":"done"`)
	s.settle(connector.Done, s.expect("2")...)
	if len(server.Sent("SET done = SYSUTCDATETIME()")) != 1 {
		t.Errorf("the row was not marked: %+v", server.Sent("UPDATE"))
	}
}

func TestSQLServerNamesTheFailingStep(t *testing.T) {
	t.Parallel()
	const plain = `,"options":{"encrypt":"false"}`
	start := func(login func(*tdsResponse)) int { return tdswire.Start(t, tdswire.Config{Login: login}).Port }
	_, stranger, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, func(conn net.Conn) { _ = conn.Close() }))
	_, closed, _ := net.SplitHostPort(testkit.Address(t))
	target := start(nil)
	for name, tc := range map[string]struct {
		port                    any
		settings, step, message string
	}{
		"up":             {target, plain, "", ""},
		"closed port":    {closed, plain, "TCP", "refused"},
		"not SQL Server": {stranger, plain, "login", "port of SQL Server"},
		"no TLS":         {target, "", "TLS", "does not support encryption"},
		"bad option":     {target, `,"options":{"encrypt":"maybe"}`, "settings", "true, strict or false"},
		"password":       {start(func(r *tdsResponse) { r.Fail(18456, "Login failed.") }), plain, "login", "check username and password"},
		"database": {start(func(r *tdsResponse) {
			r.Fail(4060, "Cannot open database.")
			r.Fail(18456, "Login failed.")
		}), plain, "permission", "Cannot open database"},
		"redirect": {start(func(r *tdsResponse) { r.Redirect("127.0.0.1", target) }), plain, "", ""},
	} {
		if got := testConnection(t, "sqlserver", tc.port, tc.settings); got.Step != tc.step || !strings.Contains(got.Error, tc.message) {
			t.Errorf("%s: %+v, want the step %q and %q", name, got, tc.step, tc.message)
		}
	}
}
