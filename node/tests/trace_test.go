package tests_test

import (
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

const soldOut = `import { service } from "@signalbox/sdk";
export const order = service({ name: "order", handle(ctx) { ctx.conn.http("far").get("/stock"); return ctx.invoke("price", {}); } });
export const price = service({
  name: "price",
  handle() { throw new Error("sold out"); },
});
`

// TestTraces: the trace of a request goes on to the systems that services call, and the
// collector learns where in the source it failed.
func TestTraces(t *testing.T) {
	t.Parallel()
	const caller = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
	parents := make(chan string, 1)
	var traces testkit.Buffer
	far := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/stock" {
			parents <- r.Header.Get("traceparent")
			return
		}
		text, err := gzip.NewReader(r.Body)
		if err == nil {
			var all []byte
			all, err = io.ReadAll(text)
			_, _ = traces.Write(all)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
		}
	}))
	t.Cleanup(far.Close)
	n := nodetest.Start(t, nodetest.Options{})
	n.Deploy("shop", soldOut)
	n.Apply(fmt.Sprintf(`kind: outgoing
name: far
spec: {type: http, url: "%[1]s", allow: [127.0.0.0/8], ping_every: 0s}
---
kind: channel
name: orders
spec: {method: POST, path: /orders, service: order}
---
kind: monitoring
name: main
spec: {traces: {endpoint: "%[1]s/v1/traces", allow: [127.0.0.0/8]}}
`, far.URL))
	if a := n.Do(http.MethodPost, "/orders", "{}", "traceparent", caller); a.Status != http.StatusInternalServerError {
		t.Errorf("it answered %d %s", a.Status, a.Body)
	}
	if got := <-parents; len(got) != len(caller) || got[:36] != caller[:36] || got == caller {
		t.Errorf("of the traceparent %s became %s", caller, got)
	}
	for _, want := range []string{"service order", "http.request far", "service price", "sold out", "main.ts", "code.line.number", "server.address", "server.port"} {
		testkit.Eventually(t, "the collector receives "+want, func() bool { return strings.Contains(traces.String(), want) })
	}
}
