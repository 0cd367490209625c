package tests_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/messageapi"
)

const parallelDefinitions = `kind: outgoing
name: partner
spec: {type: http, url: %q, allow: [127.0.0.0/8], retries: 0, ping_every: 0s}
---
kind: outgoing
name: db
spec: {type: sql, driver: sqlite, database: parallel.sqlite, init: ["create table if not exists item (n integer primary key)"]}
---
kind: outgoing
name: out
spec: {type: folder, folder: {root: out}}
---
kind: channel
name: run
spec: {method: POST, path: "/run/{name}", service: par.run, params: separate}
---
kind: channel
name: slow
spec: {method: POST, path: /slow, service: par.slow}
---
kind: channel
name: quick
spec: {method: POST, path: /quick, service: par.quick}
`

const parallelServices = `import { service } from "@signalbox/sdk";
export const slow = service({ name: "par.slow", handle: (ctx) => ctx.conn.http("partner").get("/").status });
export const quick = service({ name: "par.quick", handle: () => "quick" });
export const run = service({ name: "par.run", handle(ctx, input: any) {
  if (ctx.http.params.name === "mixed") {
    const [a, b, nested, changed, rows, row, broken, file] = ctx.parallel((p) => [
      p.conn.http("partner").get("/{id}", { params: { id: 7 } }),
      p.conn.http("partner").post("/missing", { json: {} }),
      p.invoke(slow),
      p.conn.sql("db").exec("insert into item values (:n)", { n: 5 }),
      p.conn.sql("db").query("select 1 as n"),
      p.conn.sql("db").one("select 1 where 0"),
      p.conn.sql("db").one("select * from absent"),
      p.conn.file("out").write({ path: "a.txt", text: "abc" }),
    ]);
    return [a.value.ok, a.value.json, b.value.status, nested.value, changed.value.affected, rows.value, row, broken.error.code, file.value.size];
  }
  try {
    ctx.once(input, () => { ctx.parallel((p) => [p.conn.sql("db").exec(input)]); throw new Error("late failure"); });
  } catch (error) {
    return error.code ?? error.message;
  }
} });
`

func startParallel(t *testing.T, partner http.HandlerFunc) *nodetest.Node {
	t.Helper()
	server := httptest.NewServer(partner)
	t.Cleanup(server.Close)
	n := nodetest.Start(t, nodetest.Options{})
	n.Deploy("par", parallelServices)
	n.Apply(fmt.Sprintf(parallelDefinitions, server.URL))
	return n
}

func TestParallelOutgoingCalls(t *testing.T) {
	t.Parallel()
	var arrived atomic.Int64
	together := make(chan struct{})
	n := startParallel(t, func(w http.ResponseWriter, r *http.Request) {
		if arrived.Add(1) == 3 {
			close(together)
		}
		select {
		case <-together:
		case <-r.Context().Done():
		}
		w.Header().Set("Content-Type", "application/json")
		if r.URL.Path == "/missing" {
			w.WriteHeader(http.StatusNotFound)
		}
		_, _ = fmt.Fprintf(w, "%q", r.URL.Path)
	})
	a := n.Do("POST", "/run/mixed", "")
	if want := `[true,"/7",404,200,1,[{"n":1}],{"ok":true,"value":null},"sql_failed",3]`; a.Body != want {
		t.Fatalf("got %d %s, want %s", a.Status, a.Body, want)
	}
	nodetest.Eventually(t, func() error {
		trace, err := n.API.Call(t.Context(), messageapi.GetTrace, messageapi.TraceInput{CID: a.Header.Get("X-Correlation-ID")})
		var got []string
		for _, span := range trace.Spans {
			if span.Kind == "outgoing" {
				got = append(got, span.Operation+" "+span.Code)
			}
		}
		slices.Sort(got)
		want := []string{"file.write ", "http.request ", "http.request ", "http.request ", "sql.exec ", "sql.one ", "sql.one sql_failed", "sql.query "}
		if !slices.Equal(got, want) {
			return fmt.Errorf("spans are %q, want %q (%w)", got, want, err)
		}
		return nil
	})
	for statement, second := range map[string]string{`"select 1"`: `"late failure"`, `"insert into item values (6)"`: `"once.lost"`} {
		for _, want := range []string{`"late failure"`, second} {
			if a := n.Do("POST", "/run/once", statement); a.Body != want {
				t.Errorf("once with %s: got %s, want %s", statement, a.Body, want)
			}
		}
	}
}

// With default settings, 200 requests reach the remote system together, and the package's other service responds meanwhile.
func TestSlowPartnerDoesNotStallPackage(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	var arrived atomic.Int64
	respond := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		arrived.Add(1)
		<-respond
	}))
	defer server.Close()
	n := nodetest.Up(t, kittest.Binary(t), t.TempDir()) // with the race detector, starting 200 VMs takes a minute
	install(t, n.API, parallelServices, fmt.Sprintf(parallelDefinitions, server.URL))
	var wg sync.WaitGroup
	defer wg.Wait()
	defer close(respond)
	for range 200 {
		wg.Go(func() {
			if a, err := nodetest.TryDo(t.Context(), "POST", n.Traffic+"/slow", "{}"); err != nil || a.Body != "200" {
				t.Errorf("slow service: %d %s, %v", a.Status, a.Body, err)
			}
		})
	}
	testkit.Eventually(t, "200 requests have arrived", func() bool { return arrived.Load() == 200 })
	if a := nodetest.Do(t, "POST", n.Traffic+"/quick", "{}"); a.Body != `"quick"` {
		t.Errorf("other service: %d %s", a.Status, a.Body)
	}
}
