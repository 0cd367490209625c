package services_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/flowapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
)

// bearer adds a key to each request.
type bearer string

func (key bearer) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", "Bearer "+string(key))
	return http.DefaultTransport.RoundTrip(r)
}

func TestMCPWithTheOfficialClient(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	transport := &sdk.StreamableClientTransport{Endpoint: a.Traffic + "/mcp", HTTPClient: &http.Client{Transport: bearer(a.key)}}
	session := kittest.Must(sdk.NewClient(&sdk.Implementation{Name: "test", Version: "1"}, nil).Connect(t.Context(), transport, nil))(t)
	defer session.Close()
	tools := map[string]string{}
	for _, tool := range kittest.Must(session.ListTools(t.Context(), nil))(t).Tools {
		tools[tool.Name] = kittest.JSON(t, tool)
	}
	if len(tools) != 4 {
		t.Errorf("got the tools %v, want three and workflow_status", tools)
	}
	kittest.WantText(t, tools["orders_status"], "Looks up an order.", "The order number", `"outputSchema"`, `"readOnlyHint":true`)
	kittest.WantNoText(t, tools["orders_status"]+tools["workflow_status"], "request_id")
	kittest.WantText(t, tools["orders_pay"], `"required":["no","request_id"]`)
	kittest.WantText(t, tools["flow"], "Requests a refund.", "workflow_status")

	got := kittest.Must(session.CallTool(t.Context(), &sdk.CallToolParams{Name: "orders_status", Arguments: map[string]any{"no": "1"}}))(t)
	kittest.WantText(t, kittest.JSON(t, got.StructuredContent), `{"no":"1","total":"39.80"}`)
	if got, err := session.CallTool(t.Context(), &sdk.CallToolParams{Name: "orders_hidden"}); err == nil {
		t.Errorf("an unlisted tool returned %+v", got)
	}
	a.wantCalls("")
}

func TestMCPChannelIsLikeAnyOther(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.Apply(toolChannel(orderTools, "track: {order: no},"))
	m := a.logged(a.succeeds("orders_status", `{"no":"4711"}`).cid)
	kittest.WantText(t, kittest.JSON(t, m), `"service":"orders.status"`, `"outcome":"done"`, "4711")
	if m := a.logged(a.fails("orders_status", `{"no":"broken"}`).cid); m.Outcome != "failed" || !strings.Contains(m.Error, "db7.internal") {
		t.Errorf("a failed call is logged as %+v", m)
	}
	testkit.Eventually(t, "the flow map counts the calls of each tool", func() bool {
		flow, _ := a.API.Call(t.Context(), flowapi.GetFlow, wire.None{})
		hasEdge := func(service string, called bool) bool {
			return slices.ContainsFunc(flow.Edges, func(e flowapi.FlowEdge) bool {
				return e.From == "channel/agents" && e.To == "service/"+service && (e.Count > 0) == called
			})
		}
		return hasEdge("orders.status", true) && hasEdge("orders.pay", false)
	})
	kittest.WantText(t, a.text(a.API.List(t.Context(), definitionapi.ListReferences, definitionapi.Key{Kind: "service", Name: "orders.status"})), "agents")
	kittest.WantNoText(t, string(kittest.Must(a.API.Fetch(t.Context(), channelapi.DescribeChannels, channelapi.DescribeChannelsInput{}))(t)), "/mcp")

	a.Apply(toolChannel(orderTools, "rate_limit: {requests: 1, per: 1h},"))
	a.succeeds("orders_status", `{"no":"1"}`)
	if got := kittest.Must(a.rpc(toolCall("orders_status", `{"no":"1"}`)))(t); got.Status != http.StatusTooManyRequests {
		t.Errorf("above the rate limit: got %d %s", got.Status, got.Body)
	}
}

func TestMCPToolErrors(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.fails("orders_status", `{"no":1}`, "invalid_input: no: ")
	a.fails("orders_status", `{}`, `invalid_input: missing required field "no"`)
	a.fails("orders_status", `{"no":"unknown"}`, "orders.unknown: there is no such order")
	a.fails("orders_pay", `{"no":"1"}`, "request_id: is required")
	a.fails("orders_pay", `{"no":"1","request_id":7}`, "request_id")
	a.fails("orders_pay", refundOf("1", strings.Repeat("x", 201)), "request_id")
	a.fails("workflow_status", `{"id":1}`, "workflow and id are required")
	got := a.fails("orders_status", `{"no":"broken"}`)
	if want := "internal: the call failed (correlation ID " + got.cid + ")"; got.text != want {
		t.Errorf("got %q, want %q", got.text, want)
	}
	a.wantCalls("")
}

func TestMCPRejectsRequests(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.Apply(toolChannel(orderTools, `max_body: 2KiB, cors: {origins: ["https://app.example"]},`))
	pay := toolCall("orders_pay", refundOf("1", "a"))
	for name, c := range map[string]struct {
		body    string
		headers []string
		status  int
		text    string
	}{
		"wrong key":          {pay, []string{"Authorization", "Bearer wrong"}, 401, "unauthorized"},
		"foreign origin":     {pay, []string{"Origin", "https://other.example"}, 403, "origin_not_allowed"},
		"opaque origin":      {pay, []string{"Origin", "null"}, 403, "origin_not_allowed"},
		"oversized":          {toolCall("orders_pay", refundOf(strings.Repeat("1", 3000), "a")), nil, 413, "2048 bytes"},
		"unlisted tool":      {toolCall("orders_hidden", `{"request_id":"a"}`), nil, 200, `"error":{"code":-32602`},
		"service name":       {toolCall("orders.pay", refundOf("1", "a")), nil, 200, `"error":{"code":-32602`},
		"batch":              {"[" + pay + "]", []string{"Mcp-Protocol-Version", "2025-06-18"}, 400, "batches are not supported"},
		"empty batch":        {"[]", nil, 400, "1 to 20 messages"},
		"long batch":         {"[" + pay + strings.Repeat(",{}", 20) + "]", nil, 400, "1 to 20 messages"},
		"cut batch":          {"[" + pay + ",", nil, 400, "-32700"},
		"batched initialize": {"[" + pay + `,{"jsonrpc":"2.0","id":2,"method":"initialize"}]`, nil, 400, "must not be part of a batch"},
		"batch, wrong key":   {"[" + pay + "]", []string{"Authorization", "Bearer wrong"}, 401, "unauthorized"},
		"only event streams": {pay, []string{"Accept", "text/event-stream"}, 400, "Accept"},
		"truncated":          {pay[:len(pay)-1], nil, 400, "-32700"},
		"empty":              {"", nil, 400, "-32700"},
		"deep":               {strings.Repeat("[", 1000), nil, 400, "nested too deeply"},
		"list":               {toolCall("orders_pay", "[]"), nil, 400, "arguments must be an object"},
		"notification":       {strings.Replace(pay, `"id":1,`, "", 1), nil, 400, ""},
		"JSON-RPC 1":         {strings.Replace(pay, "2.0", "1.0", 1), nil, 400, ""},
		"unknown version":    {pay, []string{"Mcp-Protocol-Version", "1999-01-01"}, 400, ""},
		"form":               {pay, []string{"Content-Type", "text/plain"}, 415, ""},
	} {
		got := kittest.Must(a.rpc(c.body, c.headers...))(t)
		if got.Status != c.status || !strings.Contains(got.Body, c.text) {
			t.Errorf("%s: got %d %.300s, want %d %s", name, got.Status, got.Body, c.status, c.text)
		}
	}
	if got := a.Do(http.MethodGet, "/mcp", ""); got.Status != http.StatusMethodNotAllowed {
		t.Errorf("GET: got %d, want 405", got.Status)
	}
	a.wantCalls("")
	for _, origin := range []string{"https://app.example", a.Traffic} {
		kittest.WantText(t, kittest.Must(a.rpc(pay, "Origin", origin))(t).Body, "receipt-")
	}
	a.wantCalls("refund")
}

const ownRequestID = `import { service, t } from "@signalbox/sdk";
export const own = service({ name: "own", input: t.object({ %s: t.string() }), handle: () => 1 });
export const dotted = service({ name: "a.b", handle: () => 1 }), plain = service({ name: "a_b", handle: () => 2 });`

func withScopes(list string) string {
	return strings.Replace(toolChannel(orderTools, ""), "mcp: {", "mcp: {scopes: ["+list+"], ", 1)
}

func TestMCPPlanFailures(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.Deploy("own", fmt.Sprintf(ownRequestID, "request_id"))
	for definition, want := range map[string]string{
		toolChannel("{service: a.b}, {service: a_b}", ""):                            "would both be the tool a_b",
		toolChannel("{service: own}", ""):                                            "its input has a field request_id",
		toolChannel("{service: flow, read_only: true}", ""):                          "remove read_only",
		toolChannel("", ""):                                                          "tools",
		toolChannel(orderTools, "service: own,"):                                     "list the service in mcp.tools",
		strings.Replace(toolChannel(orderTools, ""), "security: [ada, bob],", "", 1): "the tool orders_pay is not read_only",
		strings.Replace(toolChannel(orderTools, ""), "keep: all", "samples: 5", 1):   "cannot be rehearsed",
		withScopes("'a b'"):                                                          "must be one scope",
		strings.Replace(withScopes("a"), "security: [ada, bob],", "", 1):             "only to a channel with JWT security",
		"{kind: channel, name: plain, spec: {path: /plain}}":                         "service",
	} {
		documents := []projectapi.Document{{Name: "agents.yaml", Text: definition}}
		_, err := a.API.Call(t.Context(), projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: documents}))
		kittest.WantProblem(t, err, http.StatusUnprocessableEntity, want)
		_, err = a.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: documents}))
		kittest.WantProblem(t, err, http.StatusUnprocessableEntity, want)
	}
	a.Apply(toolChannel("{service: own, read_only: true}", ""))
	a.succeeds("own", `{"request_id":"its own"}`, `{"result":1}`)
}

func TestMCPPlanWarnsOfAMissingService(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	definition := toolChannel("{service: orders.pay}, {service: orders.py}", "")
	plan := kittest.Must(a.API.Call(t.Context(), projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: []projectapi.Document{{Name: "agents.yaml", Text: definition}}})))(t)
	if len(plan.FieldWarnings) != 1 || plan.FieldWarnings[0].Pointer != "/mcp/tools/1/service" {
		t.Fatalf("got %+v, want one warning about the second tool", plan.FieldWarnings)
	}
	kittest.WantText(t, plan.FieldWarnings[0].Message, `service "orders.py" does not exist`)
}

func TestMCPDeploymentUpdatesTools(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.Deploy("own", fmt.Sprintf(ownRequestID, "first"))
	a.Apply(toolChannel("{service: own}", ""))
	kittest.WantText(t, a.list(), `"first"`)
	kittest.WantNoText(t, a.list(), "workflow_status")
	a.Deploy("own", fmt.Sprintf(ownRequestID, "second"))
	a.succeeds("own", `{"second":"","request_id":"a"}`)
	kittest.WantText(t, a.list(), `"second"`)

	code := api.NewPackage("own", map[string][]byte{"index.ts": fmt.Appendf(nil, ownRequestID, "request_id")})
	_, err := a.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{code}}))
	kittest.WantProblem(t, err, http.StatusUnprocessableEntity, "its input has a field request_id")
	kittest.WantText(t, a.list(), `"second"`)
}
