package tests_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/flowapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/serviceapi"
)

const flowServices = `import { service } from "@signalbox/sdk";
export const price = service({ name: "price", handle(ctx) { ctx.conn.sql("db").query("select 1"); } });
export const order = service({ name: "order", handle(ctx, input: any) {
  ctx.invoke("price");
  if (input.fail) ctx.conn.sql("db").query("select * from nowhere");
  ctx.publish("orders", {});
} });
export const route = service({ name: "route", handle(ctx, input: any) { for (let i = 0; i < input.times; i++) ctx.conn.sql(input.to).query("select 1"); } });
export const unused = service({ name: "unused", handle(ctx) { ctx.conn.http("crm").get("/"); ctx.publish("unheard", 1); ctx.cache("rates"); } });
`

const flowDefinitions = `
- {kind: outgoing, name: db, spec: {type: sql, driver: sqlite, database: flow.db}}
- {kind: channel, name: shop, spec: {method: POST, path: /order, service: order}}
- {kind: channel, name: billing, spec: {transport: topic, topic: {name: orders}, service: signalbox.echo}}
- {kind: channel, name: archive, spec: {transport: topic, topic: {name: orders}, service: signalbox.echo, enabled: false}}
- {kind: job, name: nightly, spec: {service: price, cron: "0 3 * * *", enabled: false}}
`

// awaitEdges waits until a node reports exactly these edges.
func awaitEdges(t *testing.T, n *nodetest.Node, want ...string) (flow flowapi.Flow) {
	t.Helper()
	nodetest.Eventually(t, func() (err error) {
		if flow, err = n.API.Call(t.Context(), flowapi.GetFlow, wire.None{}); err != nil {
			return err
		}
		var got []string
		for _, e := range flow.Edges {
			line := fmt.Sprintf("%s > %s: %s, %d calls, %d failed", e.From, e.To, e.Origin, e.Count, e.Failed)
			if e.Line > 0 {
				line += fmt.Sprintf(", %s:%d", e.File, e.Line)
			}
			if e.Backlog != nil && *e.Backlog > 0 {
				line += fmt.Sprintf(", %d waiting", *e.Backlog)
			}
			got = append(got, line)
		}
		if !slices.Equal(got, want) {
			return fmt.Errorf("edges:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
		return nil
	})
	return flow
}

func flowNames(flow flowapi.Flow, has func(flowapi.FlowNode) bool) string {
	var names []string
	for _, n := range flow.Nodes {
		if has(n) {
			names = append(names, n.Kind+"/"+n.Name)
		}
	}
	return strings.Join(names, " ")
}

func TestFlowMapSumsAllNodes(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{})
	first.Deploy("shop", flowServices)
	first.Apply(flowDefinitions)
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	for _, n := range []*nodetest.Node{first, second} {
		for body, want := range map[string]int{`{}`: http.StatusOK, `{"fail":true}`: http.StatusInternalServerError} {
			if got := n.Do(http.MethodPost, "/order", body, "Content-Type", "application/json"); got.Status != want {
				t.Fatalf("order %s: %+v, want status %d", body, got, want)
			}
		}
	}
	// More operations than an exchange has spans.
	if _, err := second.API.Invoke(t.Context(), "route", []byte(`{"to":"db","times":510}`), ""); err != nil {
		t.Fatal(err)
	}
	if _, err := second.API.Invoke(t.Context(), "route", []byte(`{"to":"typo","times":1}`), ""); err == nil {
		t.Fatal("a call of an undefined connection succeeded")
	}
	if _, err := first.API.Call(t.Context(), jobapi.RunJobOp, wire.WithNameAndBody("nightly", jobapi.RunJob{})); err != nil {
		t.Fatal(err)
	}
	for _, n := range []*nodetest.Node{first, second} {
		flow := awaitEdges(t, n,
			"channel/archive > service/signalbox.echo: definition, 0 calls, 0 failed",
			"channel/billing > service/signalbox.echo: definition, 2 calls, 0 failed",
			"channel/shop > service/order: definition, 4 calls, 2 failed",
			"job/nightly > service/price: definition, 1 calls, 0 failed",
			"service/order > outgoing/db: code, 2 calls, 2 failed, main.ts:5",
			"service/order > service/price: code, 4 calls, 0 failed, main.ts:4",
			"service/order > topic/orders: code, 2 calls, 0 failed, main.ts:6",
			"service/price > outgoing/db: code, 5 calls, 0 failed, main.ts:2",
			"service/route > outgoing/db: traffic, 510 calls, 0 failed",
			"service/route > outgoing/typo: traffic, 1 calls, 1 failed",
			"service/unused > outgoing/crm: code, 0 calls, 0 failed, main.ts:9",
			"service/unused > topic/unheard: code, 0 calls, 0 failed, main.ts:9",
			"topic/orders > channel/archive: definition, 0 calls, 0 failed, 2 waiting",
			"topic/orders > channel/billing: definition, 2 calls, 0 failed",
		)
		for want, has := range map[string]func(flowapi.FlowNode) bool{
			"outgoing/crm outgoing/typo topic/unheard": func(n flowapi.FlowNode) bool { return n.Undefined },
			"channel/archive job/nightly":              func(n flowapi.FlowNode) bool { return n.Disabled },
			"service/signalbox.echo":                   func(n flowapi.FlowNode) bool { return n.BuiltIn },
			"service/route":                            func(n flowapi.FlowNode) bool { return n.Dynamic && n.Count == 2 && n.Failed == 1 },
			"outgoing/db":                              func(n flowapi.FlowNode) bool { return n.Count == 517 && n.Failed == 2 && !n.LastCall.IsZero() },
		} {
			if got := flowNames(flow, has); got != want {
				t.Errorf("selected the elements %q, want %q", got, want)
			}
		}
	}
	if err := second.Stop(); err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, func() error {
		if flow, err := first.API.Call(t.Context(), flowapi.GetFlow, wire.None{}); err != nil || flow.Coverage.Nodes != 1 || !slices.Equal(flow.Coverage.Missing, []string{"second"}) {
			return fmt.Errorf("coverage %+v, %w; want the stopped node to be missing", flow.Coverage, err)
		}
		return nil
	})
}

func TestFlowMapOfAFileChannelAndPython(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"python": testkit.Python(t)}})
	inbox := filepath.Join(n.Dir, "files", "inbox")
	if err := os.MkdirAll(inbox, 0o700); err != nil {
		t.Fatal(err)
	}
	const code = `from signalbox import service

@service("load")
def load(ctx, input):
    if input.get("announce"):
        ctx.publish("prices", input)
    ctx.invoke("signalbox.echo", input)
`
	pkg := api.NewPackage("prices", map[string][]byte{"main.py": []byte(code)})
	if _, err := n.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(inbox, "a.json"), []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	n.Apply(`
- {kind: outgoing, name: inbox, spec: {type: folder, folder: {root: inbox}}}
- {kind: channel, name: files, spec: {transport: file, connection: inbox, service: load, file: {settle: 0s, every: 20ms}}}
`)
	awaitEdges(t, n,
		"channel/files > service/load: definition, 1 calls, 0 failed",
		"outgoing/inbox > channel/files: definition, 1 calls, 0 failed",
		"service/load > service/signalbox.echo: code, 1 calls, 0 failed, main.py:7",
		"service/load > topic/prices: code, 0 calls, 0 failed, main.py:6",
	)
}

func TestFlowMapOf500Services(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const services = 500
	code, definitions := `import { service } from "@signalbox/sdk";`+"\n", "- {kind: outgoing, name: db, spec: {type: sql, driver: sqlite, database: flow.db}}\n"
	for i := range services {
		code += fmt.Sprintf(`export const s%d = service({ name: "s%[1]d", handle(ctx) { ctx.conn.sql("db").query("select 1"); } });`+"\n", i)
		definitions += fmt.Sprintf("- {kind: channel, name: c%d, spec: {path: /c%[1]d, service: s%[1]d}}\n", i)
	}
	n := nodetest.Start(t, nodetest.Options{})
	n.Deploy("many", code)
	n.Apply(definitions)
	for i := range services {
		n.Do(http.MethodGet, fmt.Sprint("/c", i), "")
	}
	start := time.Now()
	flow, err := n.API.Call(t.Context(), flowapi.GetFlow, wire.None{})
	testkit.Within(t, "the flow map of 500 services", time.Since(start), 100*time.Millisecond)
	if err != nil || len(flow.Edges) != 2*services || slices.ContainsFunc(flow.Edges, func(e flowapi.FlowEdge) bool { return e.Count != 1 }) {
		t.Errorf("%d edges, %v; want %d with one call each", len(flow.Edges), err, 2*services)
	}
}
