package tests_test

import (
	"fmt"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
)

const orderLookup = `import { service, t } from "@signalbox/sdk";
export const status = service({
  name: "orders.status", input: t.object({ no: t.string() }), output: t.object({ no: t.string(), state: t.string(), total: t.decimal() }),
  handle: (_ctx, { no }) => ({ no, state: "shipped", total: "39.80" }),
});`

const lookupChannels = `
- {kind: channel, name: json, spec: {method: POST, path: /json, service: orders.status}}
- {kind: channel, name: mcp, spec: {method: POST, path: /mcp, body: mcp, mcp: {tools: [{service: orders.status, read_only: true}]}}}`

func TestRateOfReadOnlyTool(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const (
		arguments = `{"no":"4711"}`
		call      = `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"orders_status","arguments":` + arguments + `}}`
		accept    = "application/json, text/event-stream"
	)
	p := upWith(t, kittest.Binary(t), orderLookup, lookupChannels)
	got := nodetest.Do(t, "POST", p.Traffic+"/mcp", call, "Content-Type", "application/json", "Accept", accept)
	kittest.WantText(t, got.Body, `"structuredContent":{"no":"4711"`) // a tool error has the status 200 too
	request := fmt.Appendf(nil, "POST /mcp HTTP/1.1\r\nHost: bench\r\nContent-Type: application/json\r\nAccept: %s\r\n"+
		"Mcp-Protocol-Version: 2025-11-25\r\nContent-Length: %d\r\n\r\n%s", accept, len(call), call)
	plain, tool := testkit.Medians(5,
		func() float64 { return postRate(t, p.Traffic, "/json", arguments, time.Second) },
		func() float64 { return requestRate(t, p.Traffic, request, time.Second) })
	testkit.Report(t, testkit.Measured("read-only MCP tool", tool, "/s").Against("JSON channel", plain).AtLeast(0.6))
}
