package sql_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

func execMany(t *testing.T, db *database) {
	testkit.NoRerun(t)
	r := db.rig(t, oneConnection)
	insert := r.sql("insert into TBL (id, name, price) values (:id, :name, :price)")
	row := func(id int, name, price any) params { return params{"id": id, "name": name, "price": price} }
	r.ok(r.call(func(c *sdk.Ctx) error {
		for _, tc := range []struct {
			sql  string
			rows []params
			want int64
		}{
			{insert, nil, 0},
			{insert, []params{row(1, "Grüße \"😀\"", 1), row(2, nil, 2.25), row(3, "", "3.75")}, 3},
			{r.sql("update TBL set price = price + 0.01 where id >= :id and id <= :id + 1"), []params{{"id": 1}, {"id": 9}}, 2},
		} {
			if n, err := c.SQLExecMany("db", tc.sql, tc.rows); n != tc.want || err != nil {
				t.Errorf("%s with %v: %d, %v, want %d", tc.sql, tc.rows, n, err, tc.want)
			}
		}
		got, err := r.op(c, "sql.query", params{"sql": "select name, price from TBL order by id"})
		if want := `[{"name":"Grüße \"😀\"","price":"1.01"},{"name":null,"price":"2.26"},{"name":"","price":"3.75"}]`; !strings.Contains(got, want) {
			t.Errorf("stored %s, want %s", got, want)
		}
		rows := make([]params, 3000) // more than a socket buffers
		for i := range rows {
			rows[i] = row(10+i, strings.Repeat("x", 50), i)
		}
		rows[2345]["id"] = 2
		_, failure := c.SQLExecMany("db", insert, rows)
		r.fails(failure, "row", "2345", "(row at index 2345)")
		r.fails(failure, "constraint", "unique", "")
		return err
	}))
	r.fails(r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error {
		_, err := tx.ExecMany(insert, []params{row(4, "", 0), row(1, "", 0)})
		r.fails(err, "row", "1", "(row at index 1)")
		return nil
	}), "reason", "aborted", "(row at index 1)")
	r.ok(r.call(func(c *sdk.Ctx) error {
		_, failure := c.SQLExecMany("db", insert, []params{row(1, "", 0)})
		r.fails(failure, "constraint", "unique", "(row at index 0)")
		return nil
	}))
	r.has("1 2 3")
	manyTimes(t, r)
	manyLikeExec(t, r)
}

// execMany stores every kind of value as exec does, alone and among other rows.
func manyLikeExec(t *testing.T, r *rig) {
	insert := r.sql("insert into TBL_both (id, name) values (:id, :name)")
	r.ok(r.call(func(c *sdk.Ctx) error {
		r.ok(r.exec(c, "create table TBL_both (id integer, name varchar(50))"))
		var rows []params
		for i, value := range []string{`""`, `null`, `true`, `-7`, `1e3`, `0.10000000000000000001`, `"2026-07-01T00:30:00+02:00"`, `"2026-07-01"`} {
			rows = append(rows, params{"id": i, "name": json.RawMessage(value)})
			_, err := c.SQLExec("db", insert, rows[i])
			r.ok(err)
			if n, err := c.SQLExecMany("db", insert, rows[i:]); n != 1 || err != nil {
				t.Errorf("%s alone: %d rows, %v", value, n, err)
			}
		}
		_, err := c.SQLExecMany("db", insert, rows)
		r.ok(err)
		different, err := c.SQLQuery("db", r.sql("select id from TBL_both group by id, name having count(*) <> 3"), nil)
		if len(different) > 0 {
			t.Errorf("these values are stored differently: %s", idsOf(different))
		}
		return err
	}))
}

func manyTimes(t *testing.T, r *rig) {
	column := map[string]string{"sqlite": "datetime, data blob", "mysql": "datetime, data blob", "postgres": "timestamp, data bytea"}[r.db.driver]
	r.ok(r.call(func(c *sdk.Ctx) error {
		r.ok(r.exec(c, "create table TBL_times (at "+column+")"))
		_, err := c.SQLExecMany("db", r.sql("insert into TBL_times (at, data) values (:at, :data)"), []params{
			{"at": "2026-07-01T00:30:00+02:00", "data": params{"base64": "AP8="}}, {"at": "2026-06-30T22:30:00Z", "data": params{"base64": "AP8="}},
		})
		r.ok(err)
		got, err := r.op(c, "sql.query", params{"sql": "select at, data from TBL_times"})
		if strings.Count(got, `{"at":"2026-06-30T22:30:00Z","data":{"base64":"AP8="}}`) != 2 {
			t.Errorf("stored %s", got)
		}
		return err
	}))
}

func TestExecManyRejects(t *testing.T) {
	t.Parallel()
	b := sqliteBox(t, "")
	for rows, want := range map[string]string{
		`null`:                        "rows must be an array",
		`{"a":1}`:                     "rows must be an array",
		`[{"a":1},[1]]`:               "must be an object with the statement's named parameters (row at index 1)",
		`[{"a":1},{"a":1},{}]`:        "no value for :a; use null for a missing value (row at index 2)",
		`[{"a":1,"b":2}]`:             `does not use the parameter "b" (row at index 0)`,
		`[{"a":[1]}]`:                 ":a is an array",
		`[{"a":{"base64":"?"}}]`:      "not valid base64 (row at index 0)",
		`[{"a":1}],"params":{"a":1}`:  `unknown option "params"`,
		`[{"a":1}],"transaction":"x"`: "already ended",

		`[` + strings.Repeat(`{"a":1},`, 100_000) + `{"a":1}]`: "at most 100000 rows",
	} {
		b.Refused("sql.execMany", `{"connection":"db","sql":"select :a","rows":`+rows+`}`, service.CodeArguments, want)
	}
}

func lists(t *testing.T, db *database) {
	r := db.rig(t, "")
	r.fill(5)
	r.ok(r.call(func(c *sdk.Ctx) error {
		r.ok(r.exec(c, "update TBL set name = null where id = 5"))
		for _, tc := range []struct {
			where  string
			params params
			want   string
		}{
			{"id in (:l)", params{"l": []int{4, 2, 9}}, "2 4"},
			{"id NOT /* :l */ IN ( :l )", params{"l": []int{4, 2, 9}}, "1 3 5"},
			{"id in (:l)", params{"l": []int{}}, ""},
			{"id not in (:l)", params{"l": []int{}}, "1 2 3 4 5"},
			{"name in (:l)", params{"l": []string{}}, ""},
			{"name not in (:l)", params{"l": []string(nil)}, "1 2 3 4 5"},
			{"not (name in (:l)) and id > :a", params{"l": []string{}, "a": 3}, "4 5"},
			{"name in(:l)", params{"l": []any{"name 1", nil, "') or 1=1 --"}}, "1"},
			{"id > :a and (id in (:l) or id - 1 in (:l)) and name not in (:m)", params{"a": 1, "l": []int{1, 3, 3}, "m": []string{"name 3"}}, "2 4"},
			{"id in (:l)", params{"l": 3}, "3"},
		} {
			rows, err := c.SQLQuery("db", r.sql("select id from TBL where "+tc.where+" order by id"), tc.params)
			if got := idsOf(rows); err != nil || got != tc.want {
				t.Errorf("%s with %v: %q, %v, want %q", tc.where, tc.params, got, err, tc.want)
			}
		}
		for _, where := range []string{"id = :l", "id in :l", "id in (:l, 1)", "id in (1, :l)", "id in (abs(:l))"} {
			_, err := c.SQLQuery("db", r.sql("select id from TBL where "+where), params{"l": []int{1}})
			r.fails(err, "", "", "allowed only as IN (:l)")
		}
		return c.SQLTransaction("db", sdk.Statement{SQL: r.sql("delete from TBL where id in (:l)"), Params: params{"l": []int{1, 5}}})
	}))
	r.has("2 3 4")
}

// The chaos tier also checks the limit on each MySQL version, in TestMySQL.
func TestListLimit(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	t.Run("sqlite", func(t *testing.T) { listLimit(t, &database{driver: "sqlite"}) })
	t.Run("postgres", func(t *testing.T) { listLimit(t, &database{driver: "postgres", server: testservers.Postgres(t)}) })
	t.Run("mariadb", func(t *testing.T) { listLimit(t, &database{driver: "mysql", server: testservers.MariaDB(t)}) })
}

func listLimit(t *testing.T, db *database) {
	r := db.rig(t, "")
	r.fill(3)
	limit := map[string]int{"sqlite": 32766, "postgres": 65535, "mysql": 65535}[db.driver]
	ids := make([]int, 70_000)
	for i := range ids {
		ids[i] = i + 2
	}
	r.ok(r.call(func(c *sdk.Ctx) error {
		remove := func(n int) error {
			_, err := c.SQLExec("db", r.sql("delete from TBL where id in (:ids) and id <> :keep"), params{"ids": ids[:n], "keep": 3})
			return err
		}
		r.fails(remove(limit), "", "", fmt.Sprintf("has %d parameters, but %s allows at most %d", limit+1, db.driver, limit))
		r.fails(remove(len(ids)), "", "", "no database accepts")
		return remove(limit - 1)
	}))
	r.has("1 3")
}

func runAnything(t *testing.T, db *database) {
	r := db.rig(t, "")
	key := map[string]string{"sqlite": "integer", "postgres": "bigserial", "mysql": "bigint auto_increment"}[db.driver]
	keyType := map[string]string{"sqlite": "INTEGER", "postgres": "INT8", "mysql": "BIGINT"}[db.driver]
	lastID := map[string]string{"sqlite": "1", "postgres": "null", "mysql": "1"}[db.driver]
	column := `{"name":"id","type":"` + keyType + `"}`
	steps := [][2]string{
		{"create table TBL_run (id " + key + " primary key, n integer)", `{"columns":[],"rows":[],"affected":0,"last_id":null}`},
		{"insert into TBL_run (n) values (7)", `{"columns":[],"rows":[],"affected":1,"last_id":` + lastID + `}`},
		{"update TBL_run set id = 9007199254740993", `{"columns":[],"rows":[],"affected":1,"last_id":null}`},
		{"select id, id from TBL_run", `{"columns":[` + column + `,` + column + `],"rows":[[9007199254740993,9007199254740993]],"affected":0,"last_id":null}`},
		{"with w as (select 1 as n) select id from TBL_run where n = 0", `{"columns":[` + column + `],"rows":[],"affected":0,"last_id":null}`},
	}
	if db.driver != "mysql" {
		steps = append(steps,
			[2]string{"with w as (select 1 as n) update TBL_run set id = (select n from w)", `{"columns":[],"rows":[],"affected":1,"last_id":null}`},
			[2]string{"delete from TBL_run returning id", `{"columns":[` + column + `],"rows":[[1]],"affected":1,"last_id":null}`})
	}
	r.ok(r.call(func(c *sdk.Ctx) error {
		if got := r.field(c, "sql.dialect", params{}, "dialect"); got != db.driver {
			t.Errorf("the dialect is %q", got)
		}
		for _, inTransaction := range []bool{false, true} {
			id := ""
			if inTransaction {
				r.ok(r.exec(c, "drop table TBL_run"))
				id = r.field(c, "sql.begin", params{}, "transaction")
			}
			for _, step := range steps {
				if got, err := r.op(c, "sql.run", params{"sql": step[0], "transaction": id}); got != step[1] || !json.Valid([]byte(got)) {
					t.Errorf("%s in %q: %s, %v, want %s", step[0], id, got, err, step[1])
				}
			}
		}
		return nil
	}))
}
