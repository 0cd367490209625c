package quickjs_test

import (
	"context"
	"encoding/json"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/payload/fileops"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/service"
)

const sendsInvalidValues = `import { csv, form, hl7, service, xlsx, xml } from "@signalbox/sdk";
const values: any = { NaN, Infinity, "an invalid Date": new Date("x"), valid: [null, new Date(0), "null"] };
const ways: any = {
  http: (ctx: any, amount: any) => ctx.conn.http("erp").post("/", { json: { lines: [{ amount }] } }),
  connector: (ctx: any, amount: any) => ctx.conn.soap("erp").call({ operation: "Pay", input: { amount } }),
  invoke: (ctx: any, amount: any) => ctx.invoke("echo", { amount }),
  parallel: (ctx: any, amount: any) => ctx.parallel((p: any) => [p.conn.http("erp").post("/", { json: { amount } })]),
  "parallel services": (ctx: any, amount: any) => ctx.parallel([{ service: "echo", input: { amount } }]),
  csv: (_: any, amount: any) => csv.format([{ amount }]),
  xml: (_: any, amount: any) => xml.format({ amount }),
  form: (_: any, amount: any) => form.format({ amount }),
  hl7: (_: any, amount: any) => hl7.format({ amount } as any),
  xlsx: (_: any, amount: any) => xlsx.format([{ amount }]),
};
export const send = service({ name: "send", handle(ctx, [way, value]: any) { ways[way](ctx, values[value]); } });
export const echo = service({ name: "echo", handle: (_ctx, input) => input });`

func TestValuesThatBecomeNullAreNotSent(t *testing.T) {
	testkit.Sequential(t)
	var received atomic.Int32
	partner := func(context.Context, *service.Call, json.RawMessage) (any, error) {
		received.Add(1)
		return map[string]any{"status": 200, "headers": map[string]string{}}, nil
	}
	ops := fileops.Operations(t.TempDir())
	ops["http.request"], ops["soap.call"] = partner, partner
	n := newNode(t, quickjs.Config{}, ops)
	n.deploy(source(sendsInvalidValues))
	for _, way := range []string{"http", "connector", "invoke", "parallel", "parallel services", "csv", "xml", "form", "hl7", "xlsx"} {
		for _, value := range []string{"NaN", "Infinity", "an invalid Date"} {
			_, err := n.call("send", `["`+way+`","`+value+`"]`)
			if err == nil || err.Code != service.CodeArguments || !strings.Contains(err.Message, `at "amount" is `+value) {
				t.Errorf("%s with %s: got %v, want it to be rejected", way, value, err)
			}
		}
	}
	n.want("send", `["http","valid"]`, "null")
	if received.Load() != 1 {
		t.Errorf("the partner got %d requests, want only the valid one", received.Load())
	}
}
