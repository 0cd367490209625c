package sql_test

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

// schemaGrows changes a table while a session has its statements prepared.
func schemaGrows(t *testing.T, driver string, b *box, s *testservers.Server) {
	one := newBox(t)
	one.Vault["PW"] = s.Password
	one.Put(connectortest.Specs{"db": serverSpec(driver, s, `,"max_open":1`)})
	b.Must("sql.exec", `{"connection":"db","sql":"create table grows (a integer)"}`)
	b.Must("sql.exec", `{"connection":"db","sql":"insert into grows values (1)"}`)
	const read = `"sql":"select * from grows where a = :a","params":{"a":1}`
	for i, want := range []string{`{"a":1}`, `{"a":1,"b":null}`, `{"a":1,"b":null,"c":null}`} {
		if i > 0 {
			b.Must("sql.exec", `{"connection":"db","sql":"alter table grows add `+string(rune('a'+i))+` text"}`)
		}
		if got := one.Must("sql.one", `{"connection":"db",`+read+`}`); got != want {
			t.Errorf("after %d changes a query alone gives %s, want %s", i, got, want)
		}
	}
	b.Must("sql.exec", `{"connection":"db","sql":"alter table grows add d text"}`)
	if got := one.Must("sql.transaction", `{"connection":"db","statements":[{"sql":"update grows set a = 1"},{`+read+`,"query":true}]}`); got != `[{"affected":1,"last_id":null},{"columns":["a","b","c","d"],"rows":[{"a":1,"b":null,"c":null,"d":null}]}]` {
		t.Errorf("in a transaction: %s", got)
	}
}

// A column's type changes while statements are prepared for the old one.
func postgresRetyped(b *box) {
	b.Must("sql.exec", `{"connection":"db","sql":"create table retyped (c integer)"}`)
	const insert = `{"connection":"db","sql":"insert into retyped values (:p)","params":{"p":`
	b.Must("sql.exec", insert+`7}}`)
	b.Must("sql.exec", `{"connection":"db","sql":"alter table retyped alter c type bigint"}`)
	b.Must("sql.exec", insert+`3000000000}}`)
}

// postgresSessions makes sessions useless as a fail-over and PgBouncer do.
func postgresSessions(t *testing.T, _ *box, s *testservers.Server) {
	b := newBox(t)
	b.Vault["PW"] = s.Password
	b.Put(connectortest.Specs{"db": serverSpec("postgres", s, `,"max_open":1`)})
	b.Must("sql.exec", `{"connection":"db","sql":"create table kept (a integer)"}`)
	b.Must("sql.one", `{"connection":"db","sql":"select set_config('default_transaction_read_only', 'on', false) as on"}`)
	b.Must("sql.exec", `{"connection":"db","sql":"insert into kept values (:a)","params":{"a":1}}`)
	b.Must("sql.one", `{"connection":"db","sql":"select set_config('default_transaction_read_only', 'on', false) as on"}`)
	b.Must("sql.transaction", `{"connection":"db","statements":[{"sql":"select 1 as a","query":true},{"sql":"insert into kept values (2)"}]}`)
	if got := b.Must("sql.one", `{"connection":"db","sql":"select sum(a) as a from kept"}`); got != `{"a":3}` {
		t.Errorf("kept: %s", got)
	}
	b.Must("sql.exec", `{"connection":"db","sql":"do $$ begin execute 'deallocate all'; end $$"}`)
	b.Refused("sql.one", `{"connection":"db","sql":"select sum(a) as a from kept"}`, service.CodeSQL, "prepare=false")
	b.Must("sql.one", `{"connection":"db","sql":"select sum(a) as a from kept"}`)
}

// postgresBouncer has many calls share a few sessions behind a PgBouncer in
// transaction mode, which keeps no prepared statements.
func postgresBouncer(t *testing.T, s *testservers.Server) {
	b := newBox(t)
	b.Vault["PW"] = s.Password
	pooler := testservers.PgBouncer(t, s, "extra_float_digits")
	b.Put(connectortest.Specs{"db": serverSpec("postgres", pooler, `,"options":{"prepare":"false"}`)})
	testkit.Succeeds(t, func() error {
		if _, err := b.Do(context.Background(), "sql.one", `{"connection":"db","sql":"select 1 as a"}`); err != nil {
			return err
		}
		return nil
	})
	var calls sync.WaitGroup
	for range 8 {
		calls.Go(func() {
			for i := range 10 {
				sql := fmt.Sprintf(`{"connection":"db","sql":"select :at::timestamp as at, :n::int as n%d","params":{"at":%s,"n":%d}}`, i%5, berlin, i)
				got, err := b.Do(context.Background(), "sql.one", sql)
				if want := fmt.Sprintf(`{"at":%s,"n%d":%d}`, zulu, i%5, i); err != nil || got != want {
					t.Errorf("%s, %v, want %s", got, err, want)
				}
			}
		})
	}
	calls.Wait()
	pooled := &database{driver: "postgres", server: pooler}
	r := pooled.rig(t, `,"options":{"prepare":"false"}`)
	r.fill(3)
	manyTimes(t, r)
	r.ok(r.call(func(c *sdk.Ctx) error {
		query := r.sql("select id from TBL where :at::timestamp = '2026-06-30 22:30' order by id")
		r.yields(c.SQLBatches("db", query, params{"at": "2026-07-01T00:30:00+02:00"}, 2), nil, "1 2", "3")
		return nil
	}))
}
