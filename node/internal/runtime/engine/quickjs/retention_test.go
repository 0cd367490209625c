package quickjs_test

import (
	"context"
	"encoding/json"
	"errors"
	"runtime"
	"strings"
	"testing"
	"weak"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/service"
)

// Inputs, arguments and results that a script drops must be freed, on every path through the bridge.
func TestBridgeRetainsNothing(t *testing.T) {
	testkit.Sequential(t)
	big := `{"p":"` + strings.Repeat("x", 300_000) + `"}`
	returns := func(result string) service.Operation {
		return func(context.Context, *service.Call, json.RawMessage) (any, error) {
			return json.RawMessage(result), nil
		}
	}
	n := newNode(t, quickjs.Config{MemoryPerVM: 8 << 20}, map[string]service.Operation{
		"sql.query": returns(`{"columns":["p"],"rows":[` + big + `]}`), "sql.one": returns(big), "sql.exec": returns(big),
		"http.request": returns(`{"status":200,"headers":{},"json":[12345678901234567890,` + big + `]}`),
	})
	n.deploy(source("main.ts", `import { service } from "@signalbox/sdk";
export const echo = service({ name: "echo", handle: (_, input) => input });
export const loop = service({ name: "loop", handle(ctx, input: any) {
  const db = ctx.conn.sql("db");
  for (let i = 0; i < 40; i++) {
    db.query("q"); db.one("q"); db.exec("q", { p: input.p + i }); ctx.invoke("echo", input); ctx.conn.http("h").get("/");
  }
  return 1;
} });`))
	n.want("loop", big, "1")
	for range 40 {
		n.want("echo", big, big)
	}
}

// An idle VM must not retain its last call, which refers to the input, the result and the request.
func TestIdleVMRetainsNoCall(t *testing.T) {
	n := newNode(t, quickjs.Config{}, nil)
	n.deploy(source(`import { service } from "@signalbox/sdk";
export const echo = service({ name: "echo", handle: (_, input) => input });`))
	call := &service.Call{CID: "cid-1234", Service: "echo", Channel: "test", Input: []byte(`{"price":12.50,"name":"hex bolt"}`)}
	input := weak.Make(&call.Input[0])
	if _, err := n.invoker.Invoke(t.Context(), call); err != nil {
		t.Fatal(err)
	}
	testkit.Succeeds(t, func() error {
		runtime.GC()
		if input.Value() != nil {
			return errors.New("the input is still reachable")
		}
		return nil
	})
}
