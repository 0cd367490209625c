package sql_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

// mappedColumn is a column with values, as JSON, that it accepts and that it may reject.
type mappedColumn struct{ name, declared, cast, good, bad string }

const (
	texts = `"a" | "" | null | "NULL" | " {x,y} " | "\"\\" | "ü😀" | 7 | 1.50`
	times = `"2026-07-01T00:30:00.1234567+02:00" | "1969-12-31T23:59:59.9999999Z" | "2026-07-01 10:00:00" | null`
	money = "(SELECT CAST(CASE WHEN CAST(CAST(v AS money) AS numeric) <> v THEN CAST(concat(v, ' would be rounded') AS numeric) " +
		"ELSE v END AS money) FROM CAST(? AS numeric) AS v)"
)

func mappedColumns(driver string) []mappedColumn {
	common := []mappedColumn{
		{"short", "varchar(3)", "?", `"abc" | "ab    " | null | 12`, `"abcdef"`},
		{"fixed", "char(3)", "?", `"abc" | "a" | null`, `"abcdef"`},
		{"note", "text", "?", texts + ` | "2026-07-01T00:30:00+02:00"`, `"a\u0000b"`},
		{"n", "integer not null check (n < 100)", "?", `1 | "2" | -3 | 1e1`, `null | 100 | "x" | 1.5 | -3000000000`},
		{"price", "decimal(6,2)", "?", `1 | 2.25 | "3.755" | 0.10000000000000000001 | null`, `10000.5`},
		{"day", "date", "?", times + ` | "2026-01-31"`, `"2026-02-30" | "0000-01-01T00:00:00Z"`},
		{"flag", "boolean", "?", `true | false | 1 | null`, `"perhaps"`},
	}
	return append(common, map[string][]mappedColumn{
		"sqlite": {{"data", "blob", "?", `{"base64":"AP8="} | {"base64":""} | null`, `"x"`}},
		"mysql": {
			{"data", "varbinary(3)", "?", `{"base64":"AP8="} | {"base64":""} | null`, `"abcd"`},
			{"at", "datetime(6)", "?", times, `"soon"`},
			{"bits", "bit(3)", "CAST(? AS UNSIGNED)", `5 | "2" | null`, `8`},
			{"mood", "enum('a','b')", "?", `"a" | "b" | null`, `"c"`},
			{"doc", "json", "?", `"{\"a\": [1, null]}" | null`, `"{"`},
		},
		"postgres": {
			{"data", "bytea", "?", `{"base64":"AP8="} | {"base64":""} | "\\x00" | null`, `"\\x0"`},
			{"utf", "bytea", "convert_to(?, 'UTF8')", texts, `"\u0000"`},
			{"at", "timestamp", "?", times, `"soon"`},
			{"instant", "timestamptz(3)", "?", times, `{"base64":"AAAAAAAAAAA="}`},
			{"clock", "time", "?", times, `"25:00"`},
			{"bits", "bit(3)", "?", `"101" | null`, `"1010" | "1"`},
			{"code", "TBL_types.code", "?", `"abc" | "a"`, `"abcdef" | null`},
			{"codes", "TBL_types.code[]", "?", `"{abc,a}" | null`, `"{abcdef}"`},
			{"tags", "varchar(3)[]", "?", `"{abc,NULL,\"a,b\"}" | "{}" | "{{a},{b}}" | null`, `"{abcdef}"`},
			{"mood", `TBL_types."Mood"`, "?", `"a" | "b" | null`, `"c"`},
			{"pair", "TBL_types.pair", "?", `"(1,abc)" | "(,)" | null`, `"(1,abcdef)"`},
			{"doc", "json", "?", `"{\"a\":  [1, null]}" | "null" | 1 | null`, `"{"`},
			{"tree", "jsonb", "?", `"{\"a\":  \"\\\\\"}" | "null" | true | null`, `"{"`},
			{"worth", "money", money, `1 | "2.25" | null`, `"2.255"`},
			{"area", "box", "?", `"(1,1),(0,0)" | null`, `"x"`},
		},
	}[driver]...)
}

// target is the statement of a table target, as the SDK writes it.
type target struct {
	sql          string
	columns, key []string
}

// targetOf returns the statement for the key k and the columns.
func targetOf(driver, mode string, columns []mappedColumn) target {
	if mode == "delete" {
		return target{sql: "DELETE FROM TBL WHERE k = :k", columns: []string{"k"}}
	}
	w := target{columns: []string{"k"}}
	values := []string{":k"}
	var changes []string
	for _, c := range columns {
		w.columns, values = append(w.columns, c.name), append(values, strings.ReplaceAll(c.cast, "?", ":"+c.name))
		if driver == "mysql" {
			changes = append(changes, c.name+" = VALUES("+c.name+")")
		} else {
			changes = append(changes, c.name+" = excluded."+c.name)
		}
	}
	w.sql = "INSERT INTO TBL (" + strings.Join(w.columns, ", ") + ") VALUES (" + strings.Join(values, ", ") + ")"
	switch {
	case mode == "insert":
		return w
	case driver == "mysql":
		guard := "k = IF(IF(k = VALUES(k), 1, (SELECT 1 UNION SELECT 2)), k, NULL)"
		w.sql += " ON DUPLICATE KEY UPDATE " + strings.Join(append([]string{guard}, changes...), ", ")
	case changes == nil:
		w.sql += " ON CONFLICT (k) DO NOTHING"
	default:
		w.sql += " ON CONFLICT (k) DO UPDATE SET " + strings.Join(changes, ", ")
	}
	w.key = []string{"k"}
	return w
}

// load writes a batch in a transaction, and describes the result or the error.
func (r *rig) load(c *sdk.Ctx, w target, rows []params, combine bool) string {
	id := r.field(c, "sql.begin", params{}, "transaction")
	_, err := r.op(c, "sql.exec", params{"sql": "SAVEPOINT signalbox", "transaction": id}) // as in a query's transaction
	r.ok(err)
	args := params{"sql": w.sql, "rows": rows, "transaction": id}
	if combine {
		args["table"] = params{"name": r.table, "columns": w.columns, "key": w.key}
	}
	var result string
	if r.db.driver == "sqlite" && !combine {
		result, err = r.execEach(c, w, rows, id)
	} else {
		result, err = r.op(c, "sql.execMany", args)
	}
	end := "sql.commit"
	if e := service.AsError(err); e != nil {
		result = fmt.Sprint("failed: ", e.Message, " ", e.Details)
		if _, err := r.op(c, "sql.exec", params{"sql": "ROLLBACK TO SAVEPOINT signalbox", "transaction": id}); err != nil {
			end, result = "sql.rollback", result+", which ended the transaction"
		}
	}
	_, err = r.op(c, end, params{"transaction": id})
	r.ok(err)
	return result
}

// execEach is what sql.execMany must equal.
func (r *rig) execEach(c *sdk.Ctx, w target, rows []params, transaction string) (string, error) {
	affected := 0
	for i, row := range rows {
		out, err := r.op(c, "sql.exec", params{"sql": w.sql, "params": row, "transaction": transaction})
		if e := service.AsError(err); e != nil {
			e.Message += fmt.Sprintf(" (row at index %d)", i)
			e.Details.(params)["row"] = i
			return "", e
		}
		var result struct{ Affected int }
		r.ok(json.Unmarshal([]byte(out), &result))
		affected += result.Affected
	}
	return fmt.Sprintf(`{"affected":%d}`, affected), nil
}

func (r *rig) execAll(statements ...string) {
	r.t.Helper()
	for _, text := range statements {
		r.ok(r.call(func(c *sdk.Ctx) error { return r.exec(c, text) }))
	}
}

// inserts returns how many INSERT statements the session has run in MySQL, and how many have left
// rows in PostgreSQL.
func (r *rig) inserts(c *sdk.Ctx) (n int) {
	r.t.Helper()
	query, column := "select count(distinct (xmin::text, cmin::text)) as n from TBL", "n"
	if r.db.driver == "mysql" {
		query, column = "show session status like 'Com_insert'", "Value"
	}
	rows, err := c.SQLQuery("db", r.sql(query), nil)
	if err != nil {
		r.t.Errorf("count the statements: %v", err)
		return 0
	}
	fmt.Sscan(fmt.Sprint(rows[0][column]), &n)
	return n
}

func pick(random *rand.Rand, choices string) json.RawMessage {
	list := strings.Split(choices, " | ")
	return json.RawMessage(list[random.IntN(len(list))])
}

// randomRows returns rows with distinct keys, one repeated key, one that only the database finds equal, or few keys.
func randomRows(random *rand.Rand, driver string, columns []mappedColumn, first int) []params {
	rows := make([]params, 100+random.IntN(40))
	for i := range rows {
		rows[i] = params{"k": fmt.Sprint(first + i)}
		for _, c := range columns {
			rows[i][c.name] = pick(random, c.good)
		}
	}
	switch last := rows[len(rows)-1-random.IntN(50)]; random.IntN(8) {
	case 0:
		last["k"] = fmt.Sprint(first + 3)
	case 1:
		last["k"] = fmt.Sprint(first+3, map[string]string{"postgres": ".0", "mysql": " ", "sqlite": ".0"}[driver])
	case 2:
		for _, row := range rows {
			row["k"] = fmt.Sprint(first + random.IntN(5))
		}
	}
	return rows
}

type tableBatch struct {
	target
	rows []params
}

// randomBatches returns a batch for each bad value, and valid ones of each mode between them.
func randomBatches(random *rand.Rand, driver string, columns []mappedColumn) (batches []tableBatch) {
	add := func(mode string, columns []mappedColumn) []params {
		first := random.IntN(200)
		if mode == "insert" {
			first = 1000 * (len(batches) + 1)
		}
		rows := randomRows(random, driver, columns, first)
		batches = append(batches, tableBatch{targetOf(driver, mode, columns), rows})
		return rows
	}
	for i, c := range columns {
		mapped := []mappedColumn{c}
		for bad := range strings.SplitSeq(c.bad, " | ") {
			rows := add("upsert", mapped)
			rows[random.IntN(len(rows))][c.name] = json.RawMessage(bad)
		}
		add([]string{"insert", "upsert"}[random.IntN(2)], mapped)
		if i%3 == 0 {
			add("upsert", columns)
			add("upsert", nil)
			add("delete", nil)
		}
	}
	return batches
}

// combinedLikeSingle compares the results, errors and rows of random batches with and without the argument table.
func combinedLikeSingle(t *testing.T, db *database) {
	testkit.NoRerun(t)
	r := db.rig(t, oneConnection)
	columns := mappedColumns(db.driver)
	definition := map[string]string{
		"postgres": "id bigint generated always as identity, k numeric unique",
		"mysql":    "id bigint auto_increment primary key, k varchar(20) collate utf8mb4_general_ci unique",
		"sqlite":   "id integer primary key, k numeric unique",
	}[db.driver]
	names := "k"
	for _, c := range columns {
		definition += ", " + c.name + " " + strings.Replace(c.declared, "not null", "default 0 not null", 1)
		names += ", " + c.name
	}
	if db.driver == "postgres" {
		r.execAll("create schema TBL_types", "create domain TBL_types.code as varchar(3) default 'x' not null",
			`create type TBL_types."Mood" as enum ('a', 'b')`, "create type TBL_types.pair as (a integer, b varchar(3))")
	}
	batches := randomBatches(testkit.Rand(t), db.driver, columns)
	history := func(combine bool) (steps []string) {
		r.execAll("drop table TBL", "create table TBL ("+definition+")")
		for i, batch := range batches {
			r.ok(r.call(func(c *sdk.Ctx) error {
				steps = append(steps, batch.sql+": "+r.load(c, batch.target, batch.rows, combine))
				if i%8 != 0 && i != len(batches)-1 {
					return nil
				}
				stored, err := r.op(c, "sql.query", params{"sql": "select " + names + " from TBL order by id"})
				steps = append(steps, strings.Split(stored, `{"k":`)...)
				return err
			}))
		}
		return steps
	}
	want, got := history(false), history(true)
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			t.Fatalf("combined: %s\nrow by row: %s", got[i], want[i])
		}
	}
	if len(got) != len(want) {
		t.Errorf("combined rows give %d results, want %d", len(got), len(want))
	}
	if db.driver != "sqlite" {
		allTypesAreCombined(t, r, columns)
	}
}

func allTypesAreCombined(t *testing.T, r *rig, columns []mappedColumn) {
	r.execAll("delete from TBL")
	rows := numbered(1, 128)
	for i, row := range rows {
		for _, c := range columns {
			good := strings.Split(c.good, " | ")
			row[c.name] = json.RawMessage(good[i%len(good)])
		}
	}
	r.ok(r.call(func(c *sdk.Ctx) error {
		before := r.inserts(c)
		result := r.load(c, targetOf(r.db.driver, "upsert", columns), rows, true)
		if n := r.inserts(c) - before; n != 1 {
			t.Errorf("valid rows took %d statements, want 1: %s", n, result)
		}
		return nil
	}))
}

func numbered(first, count int) []params {
	rows := make([]params, count)
	for i := range rows {
		rows[i] = params{"k": first + i}
	}
	return rows
}

// with sets the column v of each row.
func with(rows []params, value func(i int) any) []params {
	for i, row := range rows {
		row["v"] = value(i)
	}
	return rows
}

func valueColumn() []mappedColumn { return []mappedColumn{{name: "v", cast: "?"}} }

// tablesThatCombine counts the statements that 128 rows take in each kind of table.
func tablesThatCombine(t *testing.T, db *database) {
	const (
		plain      = "create table TBL (k integer primary key, v integer unique)"
		partitions = "create table TBL (k integer primary key, v integer) partition by range (k); create table TBL_1 partition of TBL default"
		trigger    = "create function TBL_f() returns trigger language plpgsql as 'begin return new;end'; create trigger t "
		viewed     = "create table TBL_1 (k integer primary key, v integer); create view TBL as select "
		tree       = "create table TBL (k integer primary key, v integer, foreign key (v) references TBL (k))"
	)
	for _, tc := range []struct {
		driver, name, setup, options string
		want                         int
	}{
		{"", "plain", plain, "", 1},
		{"", "refers to itself", tree, "", 128},
		{"postgres", "partitions", partitions, "", 1},
		{"postgres", "referenced key", plain + "; create table TBL_1 (k integer references TBL)", "", 1},
		{"postgres", "referenced value", plain + "; create table TBL_1 (v integer references TBL (v))", "", 128},
		{"postgres", "statement trigger", plain + "; " + trigger + "after insert on TBL execute function TBL_f()", "", 128},
		{"postgres", "trigger of a partition", partitions + "; " + trigger + "before insert on TBL_1 for each row execute function TBL_f()", "", 128},
		{"postgres", "view", viewed + "k, v, xmin, cmin from TBL_1", "", 128},
		{"postgres", "rule", plain + "; create rule r as on delete to TBL do instead nothing", "", 128},
		{"postgres", "row security", plain + "; alter table TBL enable row level security", "", 128},
		{"postgres", "deferrable", "create table TBL (k integer primary key, v integer unique deferrable)", "", 128},
		{"postgres", "default that queries", plain + "; create function TBL_f() returns bigint stable language sql as 'select count(*) from TBL'; " +
			"alter table TBL add n bigint default TBL_f()", "", 128},
		{"mysql", "view", viewed + "* from TBL_1", "", 128},
		{"mysql", "trigger", plain + "; create trigger TBL_t before insert on TBL for each row set new.v = new.v", "", 128},
		{"mysql", "MyISAM", plain + " engine = MyISAM", "", 128},
		{"mysql", "not strict", plain, `,"options":{"sql_mode":"NO_ENGINE_SUBSTITUTION"}`, 128},
	} {
		if tc.driver != "" && tc.driver != db.driver {
			continue
		}
		r := db.rig(t, oneConnection+tc.options)
		r.execAll(strings.Split("drop table TBL; "+tc.setup, "; ")...)
		r.ok(r.call(func(c *sdk.Ctx) error {
			before := r.inserts(c)
			result := r.load(c, targetOf(db.driver, "upsert", valueColumn()), with(numbered(1, 128), func(i int) any { return i + 1 }), true)
			if n := r.inserts(c) - before; n != tc.want || result != `{"affected":128}` {
				t.Errorf("%s: %s with %d statements, want %d", tc.name, result, n, tc.want)
			}
			return nil
		}))
	}
}

// combiningPauses rejects a row whose value another key has, and counts the statements of the next batches.
func combiningPauses(t *testing.T, db *database) {
	r := db.rig(t, oneConnection+map[string]string{"postgres": `,"options":{"prepare":"false"}`}[db.driver])
	r.execAll("drop table TBL", "create table TBL (k integer primary key, v integer unique)")
	upsert := targetOf(db.driver, "upsert", valueColumn())
	r.ok(r.call(func(c *sdk.Ctx) error {
		result := r.load(c, upsert, with(numbered(1, 128), func(i int) any { return i % 77 }), true)
		if !strings.Contains(result, "(row at index 77)") {
			t.Errorf("a repeated unique value: %s", result)
		}
		var counts []int
		for i := range 10 {
			before := r.inserts(c)
			r.load(c, upsert, with(numbered(16*i, 16), func(int) any { return nil }), true)
			counts = append(counts, r.inserts(c)-before)
		}
		if want := append(slices.Repeat([]int{16}, 8), 1, 1); !slices.Equal(counts, want) {
			t.Errorf("the next batches took %v statements, want %v", counts, want)
		}
		// Neither a DELETE nor a repeated key fails, which would start another pause.
		r.load(c, targetOf(db.driver, "delete", nil), numbered(0, 160), true)
		before := r.inserts(c)
		r.load(c, upsert, with(append(numbered(0, 64), numbered(32, 64)...), func(int) any { return nil }), true)
		if n := r.inserts(c) - before; n < 1 || n > 2 {
			t.Errorf("a batch that repeats keys took %d statements, want at most 2", n)
		}
		return nil
	}))
}

// combinedDeadlock has a batch wait for a transaction that waits for the batch. One of them fails, and the retry stores every row.
func combinedDeadlock(t *testing.T, db *database) {
	testkit.NoRerun(t)
	r := db.rig(t, "")
	r.execAll("drop table TBL", "create table TBL (k integer primary key, v integer)", "create table TBL_weight (k integer)")
	upsert := targetOf(db.driver, "upsert", valueColumn())
	rows := with(numbered(1, 128), func(int) any { return 1 })
	waiting := "select count(*) as n from pg_locks where not granted"
	if db.driver == "mysql" {
		waiting = "select count(*) as n from information_schema.processlist where info like 'INSERT INTO TBL %' and time >= 1"
	}
	load := func() (result string) {
		r.ok(r.call(func(c *sdk.Ctx) error {
			result = r.load(c, upsert, rows, true)
			return nil
		}))
		return result
	}
	loaded := make(chan string, 1)
	err := r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error {
		_, err := tx.ExecMany(r.sql("insert into TBL_weight values (:k)"), numbered(1, 300)) // InnoDB rolls back the smaller transaction
		r.ok(err)
		_, err = tx.Exec(r.sql(upsert.sql), params{"k": 100, "v": 2})
		r.ok(err)
		go func() { loaded <- load() }()
		testkit.Eventually(t, "the batch waits", func() bool {
			return r.Must("sql.one", `{"connection":"db","sql":`+connectortest.Quote(r.sql(waiting))+`}`) != `{"n":0}`
		})
		_, err = tx.Exec(r.sql(upsert.sql), params{"k": 1, "v": 2})
		return err
	})
	if result := <-loaded; err == nil && !strings.Contains(result, "transient:true") {
		t.Errorf("the batch ended with %s, want a transient error", result)
	}
	load()
	if got := r.Must("sql.one", `{"connection":"db","sql":"select count(*) as n from `+r.table+` where v = 1"}`); got != `{"n":128}` {
		t.Errorf("after the retry, the table has %s rows of the batch", got)
	}
}

// postgresHiddenCatalog writes as a user who may not read the triggers.
func postgresHiddenCatalog(t *testing.T, db *database) {
	r := db.rig(t, "")
	r.execAll("drop table TBL", "create table TBL (k integer primary key)", "grant all on TBL to public",
		"create role loader login password '"+db.server.Password+"'", "revoke select on pg_trigger from public")
	spec := strings.Replace(serverSpec("postgres", db.server, ""), `"username":"`+db.server.User, `"username":"loader`, 1)
	r.Put(connectortest.Specs{"db": spec})
	r.ok(r.call(func(c *sdk.Ctx) error {
		result := r.load(c, targetOf("postgres", "insert", nil), numbered(1, 128), true)
		if n := r.inserts(c); n != 128 {
			t.Errorf("%s with %d statements, want 128", result, n)
		}
		return nil
	}))
}

// mysqlTriggerPrivilege combines rows only once the user could see a trigger.
func mysqlTriggerPrivilege(t *testing.T, db *database) {
	admin := db.rig(t, "")
	asRoot := strings.NewReplacer(`"username":"`+db.server.User, `"username":"root`, `"password":{"ref":"env:PW"},`, "")
	admin.Put(connectortest.Specs{"db": asRoot.Replace(serverSpec("mysql", db.server, ""))})
	admin.execAll("drop table TBL", "create table TBL (k integer primary key)",
		"create user loader identified by '"+db.server.Password+"'", "grant select, insert on TBL to loader")
	spec := strings.Replace(serverSpec("mysql", db.server, oneConnection), `"username":"`+db.server.User, `"username":"loader`, 1)
	for i, want := range []int{128, 1} {
		r := db.rig(t, "")
		r.table = admin.table
		r.Put(connectortest.Specs{"db": spec})
		r.ok(r.call(func(c *sdk.Ctx) error {
			result := r.load(c, targetOf("mysql", "insert", nil), numbered(128*i, 128), true)
			if n := r.inserts(c); n != want {
				t.Errorf("%s with %d statements, want %d", result, n, want)
			}
			return nil
		}))
		admin.execAll("grant trigger on TBL to loader")
	}
}

func TestCombinedRowsInSQLite(t *testing.T) {
	t.Parallel()
	combinedLikeSingle(t, &database{driver: "sqlite"})
}

func TestCombinedRows(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	for driver, start := range map[string]func(testing.TB) *testservers.Server{"postgres": testservers.Postgres, "mysql": testservers.MariaDB} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			db := &database{driver: driver, server: start(t)}
			t.Run("like single rows", func(t *testing.T) { combinedLikeSingle(t, db) })
			t.Run("tables", func(t *testing.T) { tablesThatCombine(t, db) })
			t.Run("pause", func(t *testing.T) { combiningPauses(t, db) })
			t.Run("skipping like savepoints", func(t *testing.T) { skippingLikeSavepoints(t, db) })
			t.Run("skipping statements", func(t *testing.T) { skippingStatements(t, db) })
			t.Run("deadlock", func(t *testing.T) { combinedDeadlock(t, db) })
			if driver == "mysql" {
				t.Run("hidden triggers", func(t *testing.T) { mysqlTriggerPrivilege(t, db) })
				return
			}
			t.Run("hidden catalog", func(t *testing.T) { postgresHiddenCatalog(t, db) })
			t.Run("PgBouncer", func(t *testing.T) {
				pooled := &database{driver: driver, server: testservers.PgBouncer(t, db.server, "extra_float_digits")}
				combiningPauses(t, pooled)
				skippingStatements(t, pooled)
			})
		})
	}
}
