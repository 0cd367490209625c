package quickjs_test

import (
	"context"
	"encoding/json"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/service"
)

// TestLarge: what does not fit into a machine is an error, wherever it comes from.
func TestLarge(t *testing.T) {
	testkit.Sequential(t)
	big := json.RawMessage(`"` + strings.Repeat("x", 12<<20) + `"`)
	n := newNode(t, quickjs.Config{MemoryPerVM: 8 << 20}, map[string]service.Operation{
		"http.request": func(context.Context, *service.Call, json.RawMessage) (any, error) {
			return json.RawMessage(`{"status":200,"headers":{},"json":` + string(big) + `}`), nil
		},
	})
	n.deploy(source(`import { service } from "@signalbox/sdk";
export const take = service({ name: "take", handle: (_ctx, input: unknown) => String(input).length });
export const fetch = service({ name: "fetch", handle: (ctx) => ctx.conn.http("x").get("/").json.length });
export const fetchAndCatch = service({ name: "fetchAndCatch", handle(ctx) { try { return ctx.conn.http("x").get("/").json.length; } catch (e) { return "caught"; } } });`))
	lists := "[" + strings.Repeat(`{"a":1},`, 400_000) + "1]" // shorter, but far more than its text when it is read
	for _, c := range []struct{ name, input, code string }{
		{"take", string(big), service.CodeTooLarge},
		{"take", lists, service.CodeTooLarge},
		{"fetch", "null", service.CodeMemory},
	} {
		if out, err := n.call(c.name, c.input); err == nil || err.Code != c.code {
			t.Errorf("%s = %.100s, %.200v, want %s", c.name, out, err, c.code)
		}
		n.want("take", `"abc"`, "3")
	}
	n.want("fetchAndCatch", "null", `"caught"`)
	if out, err := n.call("take", `"`+strings.Repeat("ä", 1<<19)+`"`); err != nil || out != "524288" {
		t.Errorf("take = %.100s, %.200v, want 524288", out, err)
	}
}

// TestCallsShareMemory: calls whose inputs need much memory wait for each other, small
// ones run beside them.
func TestCallsShareMemory(t *testing.T) {
	var at atomic.Int64
	var exceeded atomic.Bool
	open := make(chan struct{})
	n := newNode(t, quickjs.Config{MemoryPerVM: 8 << 20, Memory: 20 << 20}, map[string]service.Operation{
		"http.request": func(context.Context, *service.Call, json.RawMessage) (any, error) {
			if at.Add(1) > 2 {
				exceeded.Store(true)
			}
			defer at.Add(-1)
			<-open
			return json.RawMessage(`{"status":200,"headers":{},"json":1}`), nil
		},
	})
	n.deploy(source(`import { service } from "@signalbox/sdk";
export const wait = service({ name: "wait", handle: (ctx) => ctx.conn.http("x").get("/").json });
export const quick = service({ name: "quick", handle: () => 2 });`))
	var g sync.WaitGroup
	for range 6 {
		g.Go(func() { n.want("wait", `"`+strings.Repeat("x", 400<<10)+`"`, "1") })
	}
	testkit.Eventually(t, "two calls are under way", func() bool { return at.Load() == 2 })
	close(open)
	g.Wait()
	if exceeded.Load() {
		t.Error("more than two calls of 8 MiB ran concurrently within 20 MiB")
	}
	n.want("quick", "1", "2")
}

// With the budget of a 512 MiB node, 200 calls wait at once. More calls queue without blocking another service.
func TestWaitingCallsFollowMemory(t *testing.T) {
	g := newGate()
	n := newNode(t, quickjs.Config{Memory: 512 << 20 / 3}, g.ops())
	n.deploy(waitingPackage("a"))
	var wg sync.WaitGroup
	for range 400 {
		wg.Go(func() {
			if out, err := n.call("a.wait", "null"); err != nil || out != "200" {
				t.Errorf("a.wait = %s, %v", out, err)
			}
		})
	}
	testkit.Eventually(t, "200 calls wait for the remote system", func() bool { return len(g.arrived) >= 200 })
	testkit.Eventually(t, "the service has reached its limit", func() bool { return n.engine.Queued() > 0 && len(g.arrived)+n.engine.Queued() == 400 })
	t.Logf("%d calls wait for the remote system", len(g.arrived))
	n.want("a.tree", "1", "1")
	close(g.open)
	wg.Wait()
}
