package tests_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/stateapi"
)

// onceWork maps the body of failing ctx.once work to whether it may run again.
var onceWork = map[string]bool{
	`p.post("/drop")`:                                   false,
	`p.post("/cut")`:                                    false,
	`p.post("/large")`:                                  false,
	`p.post("/200")`:                                    false,
	`p.post("/500")`:                                    false,
	`p.post("/redirect")`:                               false, // to a 404
	`p.put("/drop-then-409", { retry: true })`:          false,
	`ctx.invoke("once.inner")`:                          false,
	`ctx.parallel([{ service: "once.inner" }])`:         false,
	`db.exec("insert into paid values (2)")`:            false,
	`db.one("insert into paid values (3) returning n")`: false,
	`out.write({ path: "new", text: "" })`:              false,

	`p.get("/200")`:                          true,
	`p.post("/402")`:                         true,
	`ctx.conn.http("closed").post("/")`:      true,
	`ctx.conn.http("missing").post("/")`:     true,
	`ctx.invoke("once.missing")`:             true,
	`db.query("select count(*) from paid")`:  true,
	`db.exec("insert into paid values (1)")`: true, // violates the key
	`out.read({ path: "absent" })`:           true,
	`out.write({ path: "old", text: "" })`:   true, // exists
}

const onceDefinitions = `kind: outgoing
name: p
spec: {type: http, url: %q, allow: [127.0.0.0/8], max_answer: 1KiB, follow_redirects: true, retries: 1, breaker: {failures: 0}}
---
kind: outgoing
name: closed
spec: {type: http, url: "http://%s", allow: [127.0.0.0/8], retries: 0}
---
kind: outgoing
name: db
spec: {type: sql, driver: sqlite, database: paid.sqlite, init: ["create table if not exists paid (n integer primary key)"]}
---
kind: outgoing
name: out
spec: {type: folder, folder: {root: out}}
---
kind: cache
name: rates
spec: {}
`

const onceServices = `import { service } from "@signalbox/sdk";
export const inner = service({ name: "once.inner", handle(ctx) { try { ctx.conn.http("p").post("/drop"); } catch {} } });
export const prepare = service({ name: "once.prepare", handle(ctx) {
  ctx.conn.sql("db").exec("insert into paid values (1)");
  ctx.conn.file("out").write({ path: "old", text: "" });
} });
export const fail = service({ name: "once.fail", handle(ctx, key: string) {
  const p = ctx.conn.http("p"), db = ctx.conn.sql("db"), out = ctx.conn.file("out");
  const work: any = { WORK };
  ctx.once(key, () => { try { work[key](); } catch {} throw new Error("replaced"); });
} });
export const branches = service({ name: "once.branches", handle(ctx, key: string) {
  const fail = async () => { throw new Error("bad row"); };
  const late = async (work: () => unknown) => { for (let i = 0; i < 20; i++) await null; work(); };
  const post = () => ctx.conn.http("p").post("/200");
  const work: any = {
    post: () => Promise.all([fail(), late(post)]),
    nested: () => Promise.all([fail(), late(() => ctx.once("inner", fail).catch(() => late(post)))]),
    detached: () => { void late(post); throw new Error("bad row"); },
    read: () => Promise.all([fail(), late(() => ctx.conn.http("p").get("/200"))]),
  };
  return ctx.once(key, work[key]);
} });
export const response = service({ name: "once.response", handle(ctx) {
  const get = () => ctx.conn.http("p").get("/200");
  return [ctx.once("response", get), ctx.cache("rates").fetch("response", () => [get()])[0]!].map((r) => [r.ok, r.xml()]);
} });
export const expiring = service({ name: "once.expiring", handle(ctx) { ctx.kv.set("s", 1, { expires: "1h" }); ctx.kv.update("s", () => 2); } });
export const deep = service({ name: "once.deep", handle: (ctx) =>
  void ctx.once("deep", () => Array.from({ length: 300 }).reduce((a) => [a], 1), { lost: "again" }) });
`

// oncePartner responds as the path says.
func oncePartner(t *testing.T) string {
	t.Helper()
	var dropped sync.Map
	partner := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		status, err := strconv.Atoi(r.URL.Path[1:])
		switch _, again := dropped.LoadOrStore(r.URL.Path, true); {
		case err == nil:
			w.WriteHeader(status)
			fmt.Fprint(w, "<a>1</a>")
		case r.URL.Path == "/large":
			fmt.Fprint(w, strings.Repeat("x", 2000))
		case r.URL.Path == "/cut":
			w.Header().Set("Content-Length", "100")
			fmt.Fprint(w, "x")
		case r.URL.Path == "/redirect":
			http.Redirect(w, r, "/404", http.StatusSeeOther)
		case r.URL.Path == "/drop-then-409" && again:
			w.WriteHeader(http.StatusConflict)
		case r.Method != http.MethodHead:
			panic(http.ErrAbortHandler)
		}
	}))
	t.Cleanup(partner.Close)
	return partner.URL
}

// invoked returns a service's result, or the code of its error.
func invoked(t *testing.T, n *nodetest.Node, service, input string) string {
	t.Helper()
	a, err := n.API.Invoke(t.Context(), service, json.RawMessage(input), "")
	if p, ok := errors.AsType[*api.Problem](err); ok {
		return p.Code
	}
	if err != nil {
		t.Fatal(err)
	}
	return string(a.Body)
}

// Failed work runs again only if it cannot have changed another system, although it catches
// and replaces every error.
func TestOnceWithConnections(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply(fmt.Sprintf(onceDefinitions, oncePartner(t), testkit.Address(t)))
	var work strings.Builder
	for body := range onceWork {
		fmt.Fprintf(&work, "%q: () => %s,\n", body, body)
	}
	n.Deploy("once", strings.Replace(onceServices, "WORK", work.String(), 1))
	want := func(service, input, want string) {
		t.Helper()
		if got := invoked(t, n, service, input); got != want {
			t.Errorf("%s(%s) = %s, want %s", service, input, got, want)
		}
	}
	want("once.prepare", "", "null")
	for _, body := range slices.Sorted(maps.Keys(onceWork)) {
		want("once.fail", strconv.Quote(body), "internal")
		want("once.fail", strconv.Quote(body), map[bool]string{true: "internal", false: "once.lost"}[onceWork[body]])
	}
	for key, again := range map[string]string{"post": "once.lost", "nested": "once.lost", "detached": "once.lost", "read": "internal"} {
		want("once.branches", strconv.Quote(key), "internal")
		want("once.branches", strconv.Quote(key), again)
	}
	for range 2 {
		want("once.response", "", `[[true,{"a":"1"}],[true,{"a":"1"}]]`)
	}
	want("once.deep", "", "invalid_arguments")
	want("once.deep", "", "once.no_answer")

	want("once.expiring", "", "null")
	if v, err := n.API.Call(t.Context(), stateapi.ShowKeyValue, stateapi.Key{Key: "s"}); err != nil || string(v.Value) != "2" || v.Expires.IsZero() {
		t.Errorf("after kv.update the key is %+v, %v", v, err)
	}
	code, err := os.ReadFile(filepath.Join("..", "internal", "runtime", "engine", "quickjs", "testdata", "state", "src", "index.ts"))
	if err != nil {
		t.Fatal(err)
	}
	n.Deploy("state", string(code))
	want("state.promised", "", "[[6,8],[6,8],42]")
}

func TestOnceDoesNotRetryALostResponse(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	var received atomic.Int64
	partner := kittest.Serve(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/a" {
			received.Add(1)
			panic(http.ErrAbortHandler)
		}
	}))
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply(fmt.Sprintf(onceDefinitions, partner, testkit.Address(t)))
	n.Deploy("lost", `import { service } from "@signalbox/sdk";
export const lost = service({ name: "lost", handle(ctx, key: string) {
  const p = ctx.conn.http("p");
  const work: any = { put: () => p.put("/a"), delete: () => p.delete("/a"), get: () => p.get("/a"), retry: () => p.put("/a", { retry: true }), after: () => 1 };
  ctx.once(key, work[key]);
  p.put("/a");
} });`)
	for key, want := range map[string]int64{"put": 1, "delete": 1, "get": 2, "retry": 2, "after": 2} {
		code := invoked(t, n, "lost", strconv.Quote(key))
		if got := received.Swap(0); got != want {
			t.Errorf("%s: got %d requests and %s, want %d requests", key, got, code, want)
		}
	}
}

func TestEncryptedResultSurvivesARestore(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n, _ := lived(t, nodetest.Options{})
	n.Deploy("pay", `import { service } from "@signalbox/sdk";
export const pay = service({ name: "pay", handle: (ctx) => ctx.once("invoice/1", () => "receipt " + ctx.cid) });`)
	receipt := func(n *nodetest.Node) string {
		return string(kittest.Must(n.API.Invoke(t.Context(), "pay", nil, ""))(t).Body)
	}
	want := receipt(n)
	file, _ := backUp(t, n)
	if got := receipt(restoreFrom(t, file, "", new(logText))); got != want {
		t.Errorf("after the restore, the result is %s, want %s", got, want)
	}
}
