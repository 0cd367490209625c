package services_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/messageapi"
)

// toolCode has a read, a direct write, and the workflow "flow", which refunds an order after an approval.
const toolCode = `import { service, ServiceError, t, workflow } from "@signalbox/sdk";
const Order = t.object({ no: t.string({ doc: "The order number" }) });
export const lookup = service({
  name: "orders.status", doc: "Looks up an order.", input: Order, output: t.object({ no: t.string(), total: t.decimal() }),
  handle(ctx, { no }) {
    if (no === "unknown") throw new ServiceError("orders.unknown", "there is no such order", 404);
    if (no === "broken") throw new Error("db7.internal is down");
    return { no, total: "39.80" };
  },
});
export const pay = service({ name: "orders.pay", input: Order, timeout: "5m", handle(ctx, order) {
  const r = ctx.conn.http("partner").post("/refund", { json: order });
  if (r.status === 402) throw new ServiceError("orders.declined", "the bank has declined", 402);
  if (r.status === 201) throw new ServiceError("orders.unprinted", "refunded without a receipt", 409);
  return { receipt: "receipt-" + ctx.cid };
} });
export const flow = workflow({
  name: "flow", doc: "Requests a refund.", input: Order, id: (o) => o.no, signals: { approved: t.any(), noted: t.any() },
  run(w, order) {
    if (order.no.startsWith("noted")) w.wait("noted");
    if (order.no === "denied") w.fail("refunds are closed");
    w.wait("approved", { ask: "Refund " + order.no + "?" });
    w.step("pay", pay, order);
    return { refunded: order.no };
  },
});
export const hidden = service({ name: "orders.hidden", handle: (ctx) => ctx.conn.http("partner").post("/hidden").status });`

const toolDefinitions = `
- {kind: outgoing, name: partner, spec: {allow: [127.0.0.0/8], url: %q, timeout: 5m, retries: 0}}
- {kind: security, name: ada, spec: {type: apikey, header: Authorization, prefix: Bearer, key: key-of-ada-0123456789}}
- {kind: security, name: bob, spec: {type: apikey, header: Authorization, prefix: Bearer, key: key-of-bob-0123456789}}
`

const (
	orderTools  = "{service: orders.status, read_only: true}, {service: orders.pay}, {service: flow}"
	toolAccepts = "application/json, text/event-stream"
)

// toolChannel returns the channel "agents" at /mcp. more has further fields, each followed by a comma.
func toolChannel(tools, more string) string {
	return "{kind: channel, name: agents, spec: {method: POST, path: /mcp, body: mcp, security: [ada, bob], timeout: 5m, " +
		"messages: {keep: all, content: all}, " + more + " mcp: {tools: [" + tools + "]}}}"
}

// agent calls the tools of the channel "agents" on one node, with one key.
type agent struct {
	*shop
	key string
}

func newAgent(t *testing.T) agent {
	t.Helper()
	return agentOn(t, nodetest.Start(t, nodetest.Options{}))
}

func agentOn(t *testing.T, n *nodetest.Node) agent {
	t.Helper()
	testkit.NoRerun(t)
	a := agent{&shop{rig: &rig{n, &partner{next: map[string][]http.HandlerFunc{}}}}, "key-of-ada-0123456789"}
	a.Deploy("orders", toolCode)
	a.Apply(fmt.Sprintf(toolDefinitions, kittest.Serve(t, a.partner)))
	a.Apply(toolChannel(orderTools, ""))
	return a
}

// bob returns another caller of the same channel.
func (a agent) bob() agent { return agent{a.shop, "key-of-bob-0123456789"} }

// via returns the same caller on another node.
func (a agent) via(n *nodetest.Node) agent { return agent{&shop{rig: &rig{n, a.partner}}, a.key} }

// rpc posts a message. Further headers replace the usual ones.
func (a agent) rpc(body string, headers ...string) (nodetest.Answer, error) {
	usual := []string{"Content-Type", "application/json", "Accept", toolAccepts, "Authorization", "Bearer " + a.key}
	return nodetest.TryDo(a.T.Context(), http.MethodPost, a.Traffic+"/mcp", body, slices.Concat(usual, headers)...)
}

func (a agent) list() string {
	a.T.Helper()
	return kittest.Must(a.rpc(`{"jsonrpc":"2.0","id":1,"method":"tools/list"}`))(a.T).Body
}

func toolCall(tool, arguments string) string {
	return fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":%q,"arguments":%s}}`, tool, arguments)
}

// toolResult is the response to a tool call. text is the error, or else the structured content.
type toolResult struct {
	text, cid string
	failed    bool
}

// tryCall returns an error unless the response is a tool's result.
func (a agent) tryCall(tool, arguments string) (toolResult, error) {
	got, err := a.rpc(toolCall(tool, arguments))
	if err != nil {
		return toolResult{}, err
	}
	var response struct {
		Result struct {
			Content           []struct{ Text string }
			StructuredContent json.RawMessage
			IsError           bool
		}
	}
	r := &response.Result
	if json.Unmarshal([]byte(got.Body), &response) != nil || got.Status != http.StatusOK || len(r.Content) != 1 ||
		!r.IsError && r.Content[0].Text != string(r.StructuredContent) {
		return toolResult{}, fmt.Errorf("call %s: got %d %.500s", tool, got.Status, got.Body)
	}
	return toolResult{r.Content[0].Text, got.Header.Get(cidHeader), r.IsError}, nil
}

// succeeds calls a tool, and expects a result that contains all parts.
func (a agent) succeeds(tool, arguments string, parts ...string) toolResult {
	a.T.Helper()
	return a.wantResult(false, tool, arguments, parts)
}

// fails calls a tool, and expects an error that contains all parts.
func (a agent) fails(tool, arguments string, parts ...string) toolResult {
	a.T.Helper()
	return a.wantResult(true, tool, arguments, parts)
}

func (a agent) wantResult(failed bool, tool, arguments string, parts []string) toolResult {
	a.T.Helper()
	got := kittest.Must(a.tryCall(tool, arguments))(a.T)
	if got.failed != failed {
		a.T.Fatalf("%s %s: got %+v, want failed=%t", tool, arguments, got, failed)
	}
	kittest.WantText(a.T, got.text, parts...)
	return got
}

// awaitResult repeats a call until its result or error contains part.
func (a agent) awaitResult(tool, arguments, part string) (got toolResult) {
	a.T.Helper()
	testkit.Succeeds(a.T, func() (err error) {
		if got, err = a.tryCall(tool, arguments); err == nil && !strings.Contains(got.text, part) {
			err = fmt.Errorf("%s: got %s, want %s", tool, got.text, part)
		}
		return err
	})
	return got
}

// logged waits for the message with a correlation ID.
func (a agent) logged(cid string) (m messageapi.Message) {
	a.T.Helper()
	testkit.Eventually(a.T, "the call is logged", func() bool {
		page, _ := a.API.Call(a.T.Context(), messageapi.ListMessages, messageapi.MessageQuery{CID: cid, Channel: "agents"})
		if len(page.Items) > 0 {
			m = page.Items[len(page.Items)-1]
		}
		return m.ID != ""
	})
	return m
}

// hold makes the partner hold the next refund until release is called, or until its sender has gone.
func (a agent) hold() (arrived <-chan struct{}, release func()) {
	held, released := make(chan struct{}), make(chan struct{})
	a.on("refund", func(_ http.ResponseWriter, r *http.Request) {
		close(held)
		select {
		case <-released:
		case <-r.Context().Done():
		}
	})
	return held, func() { close(released) }
}

func refundOf(no, requestID string) string {
	return fmt.Sprintf(`{"no":%q,"request_id":%q}`, no, requestID)
}

func runOf(no string) string { return fmt.Sprintf(`{"workflow":"flow","id":%q}`, no) }
