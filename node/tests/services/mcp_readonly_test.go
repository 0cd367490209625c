package services_test

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/tests/kittest"
)

// readOnlyWork maps the work of a read-only tool to whether the node permits it.
var readOnlyWork = map[string]bool{
	`p.get("/order").status`:                            true,
	`db.query("select count(*) from paid")`:             true,
	`db.transaction((tx) => tx.query("select 1 as n"))`: true,
	`ctx.kv.get("a")`:                                   true,
	`ctx.invoke("orders.status", { no: "1" })`:          true,

	`p.post("/refund")`:                                             false,
	`p.put("/refund")`:                                              false,
	`db.exec("insert into paid values (1)")`:                        false,
	`db.query("insert into paid values (1) returning n")`:           false,
	`db.query("with a as (select 1) delete from paid")`:             false,
	`db.exec("drop table paid")`:                                    false,
	`db.transaction((tx) => tx.exec("insert into paid values(1)"))`: false,
	`ctx.conn.file("out").write({ path: "new", text: "" })`:         false,
	`ctx.kv.set("a", 1)`:                                            false,
	`ctx.publish("orders", 1)`:                                      false,
	`ctx.once("a", () => 1)`:                                        false,
	`ctx.invoke("flow", { no: "1" })`:                               false,
	`ctx.signal("flow", "1", "noted")`:                              false,
	`ctx.invoke("orders.pay", { no: "1" })`:                         false,
}

const readOnlyCode = `import { service, t } from "@signalbox/sdk";
export const work = service({ name: "work", input: t.object({ work: t.string() }), handle(ctx, { work }) {
  const p = ctx.conn.http("partner"), db = ctx.conn.sql("db");
  const all: any = { WORK };
  all[work]();
  return {};
} });
export const nested = service({ name: "nested", handle: (ctx, input) => ctx.invoke("work", input) });
export const parallel = service({ name: "parallel", handle: (ctx, input) => ctx.parallel([{ service: "work", input }]) });
export const sql = service({ name: "sql", handle: (ctx, { text, inTransaction }: any) =>
  inTransaction ? ctx.conn.sql("db").transaction((tx) => tx.query(text)) : ctx.conn.sql("db").query(text) });`

// deployReadOnly offers the services of readOnlyCode as read-only tools. db is the spec of their SQL connection.
func (a agent) deployReadOnly(db string) {
	a.T.Helper()
	a.deployWork(slices.Collect(maps.Keys(readOnlyWork)), db)
}

func (a agent) deployWork(bodies []string, db string) {
	a.T.Helper()
	var work strings.Builder
	for _, body := range bodies {
		fmt.Fprintf(&work, "%q: () => %s,\n", body, body)
	}
	a.Apply("- {kind: outgoing, name: out, spec: {type: folder, folder: {root: out}}}\n- {kind: outgoing, name: db, spec: {type: sql, " + db + "}}")
	a.Deploy("work", strings.Replace(readOnlyCode, "WORK", work.String(), 1))
	a.Apply(toolChannel("{service: work, read_only: true}, {service: nested, read_only: true}, "+
		"{service: parallel, read_only: true}, {service: sql, read_only: true}", ""))
}

func TestMCPReadOnly(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.deployReadOnly(`driver: sqlite, database: paid.sqlite, init: ["create table if not exists paid (n integer)"]`)
	for work, permitted := range readOnlyWork {
		for _, tool := range []string{"work", "nested", "parallel"} {
			got := kittest.Must(a.tryCall(tool, fmt.Sprintf(`{"work":%q}`, work)))(t)
			if rejected := strings.Contains(got.text, "read_only"); rejected == permitted || permitted && got.failed {
				t.Errorf("%s through %s: got %s, want permitted=%t", work, tool, got.text, permitted)
			}
		}
	}
	a.succeeds("sql", `{"text":"select count(*) as n from paid"}`, `"n":0`)
	a.tryResend(a.logged(a.fails("work", `{"work":"p.post(\"/refund\")"}`).cid), "A resend remains read-only")
	a.wantCalls("")
	kittest.WantInvoke(t, a.API, "work", `{"work":"p.post(\"/refund\")"}`, "{}")
	a.wantCalls("refund")
}

// overridingWork has GET requests that a server can execute as DELETE. The connections have an override in their settings.
var overridingWork = []string{
	`p.get("/o", { headers: { "X-HTTP-Method-Override": "DELETE" } })`,
	`p.get("/o", { headers: { "x-http-method": "DELETE" } })`,
	`p.get("/o", { headers: { "X_METHOD_OVERRIDE": "DELETE" } })`,
	`p.get("/o", { query: { _method: "DELETE" } })`,
	`p.get("/o?a=1&%5Fmethod=DELETE")`,
	`p.get("/o", { json: { _method: "DELETE" } })`,
	`p.get("/o", { text: '--b\r\nContent-Disposition: form-data; name="_method"\r\n\r\nDELETE\r\n--b--\r\n', contentType: "multipart/form-data; boundary=b" })`,
	`ctx.conn.http("header").get("/o")`,
	`ctx.conn.http("query").get("/o")`,
	`ctx.conn.http("url").get("/o")`,
}

func TestMCPReadOnlyRejectsMethodOverrides(t *testing.T) {
	t.Parallel()
	var received atomic.Int64
	url := kittest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/o" {
			received.Add(1)
		}
		if r.URL.Path == "/moved" {
			http.Redirect(w, r, "/o?"+r.URL.Query().Get("to"), http.StatusTemporaryRedirect)
		}
	}))
	a := newAgent(t)
	a.Apply(strings.ReplaceAll(`
- {kind: outgoing, name: partner, spec: {allow: [127.0.0.0/8], url: "URL", follow_redirects: true}}
- {kind: outgoing, name: header, spec: {allow: [127.0.0.0/8], url: "URL", headers: {x-HTTP-method-override: DELETE}}}
- {kind: outgoing, name: query, spec: {allow: [127.0.0.0/8], url: "URL", query: {_method: DELETE}}}
- {kind: outgoing, name: url, spec: {allow: [127.0.0.0/8], url: "URL/?_method=DELETE"}}`, "URL", url))
	const toRead, toWrite = `p.get("/moved", { query: { to: "a=1" } })`, `p.get("/moved", { query: { to: "_method=DELETE" } })`
	a.deployWork(append([]string{toRead, toWrite}, overridingWork...), `driver: sqlite, database: paid.sqlite`)
	for _, work := range overridingWork {
		input := fmt.Sprintf(`{"work":%q}`, work)
		for _, tool := range []string{"work", "nested", "parallel"} {
			kittest.WantText(t, kittest.Must(a.tryCall(tool, input))(t).text, "read_only")
		}
		if n := received.Swap(0); n != 0 {
			t.Errorf("%s: the partner received %d requests from read-only tools", work, n)
		}
		kittest.WantInvoke(t, a.API, "work", input, "{}")
		if n := received.Swap(0); n != 1 {
			t.Errorf("%s: the partner received %d requests from an ordinary call, want 1", work, n)
		}
	}

	for work, want := range map[string]int64{toRead: 1, toWrite: 0} {
		input := fmt.Sprintf(`{"work":%q}`, work)
		kittest.Must(a.tryCall("work", input))(t)
		if n := received.Swap(0); n != want {
			t.Errorf("%s: a read-only tool followed %d redirects, want %d", work, n, want)
		}
		kittest.WantInvoke(t, a.API, "work", input, "{}")
		if n := received.Swap(0); n != 1 {
			t.Errorf("%s: an ordinary call followed %d redirects, want 1", work, n)
		}
	}

	// ctx.once counts such a request as a write too.
	a.Deploy("once", `import { service } from "@signalbox/sdk";
export const once = service({ name: "once", handle(ctx) {
  const work = () => { ctx.conn.http("header").get("/o"); throw new Error("after the request"); };
  try { ctx.once("a", work); } catch {}
  try { ctx.once("a", work); } catch (e: any) { return e.code; }
} });`)
	kittest.WantInvoke(t, a.API, "once", "{}", "once.lost")
	if n := received.Load(); n != 1 {
		t.Errorf("the partner received %d requests from ctx.once, want 1", n)
	}
}

// A query can write through a function, which only the database can see.
func TestMCPReadOnlyTransactions(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	for driver, c := range map[string]struct {
		start    func(testing.TB) *testservers.Server
		function string
	}{
		"postgres": {testservers.Postgres, "create function pay() returns int language sql as 'insert into paid values (1) returning n'"},
		"mysql":    {testservers.MariaDB, "create function pay() returns int deterministic begin insert into paid values (1); return 1; end"},
	} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			a, s := newAgent(t), c.start(t)
			a.deployReadOnly(fmt.Sprintf("driver: %s, host: %s, port: %d, database: %s, username: %s, password: %q, allow: [127.0.0.0/8]",
				driver, s.Host, s.Port, s.Database, s.User, s.Password))
			for _, text := range []string{"create table paid (n int)", c.function, "select pay()"} {
				a.text(a.API.Invoke(t.Context(), "sql", fmt.Appendf(nil, `{"text":%q}`, text), ""))
			}
			for _, inTransaction := range []bool{false, true} {
				a.fails("sql", fmt.Sprintf(`{"text":"select pay()","inTransaction":%t}`, inTransaction), "read_only: the call failed")
				a.succeeds("sql", fmt.Sprintf(`{"text":"select count(*) as n from paid","inTransaction":%t}`, inTransaction), `"n":1`)
			}
			kittest.WantInvoke(t, a.API, "sql", `{"text":"select pay() as n"}`, `"n":1`) // the pool's connections can write again
		})
	}
}
