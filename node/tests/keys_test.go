package tests_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
)

const shopServices = `import { service, ServiceError } from "@signalbox/sdk";
export const accept = service({ name: "accept", handle: (ctx, input: any) => {
  for (const order of [input].flat()) {
    ctx.track("invoice", order.invoice);
    ctx.publish("shipments", { n: order.number });
  }
} });
export const ship = service({ name: "ship", handle: (ctx, input: any) => {
  if (!ctx.conn.http("carrier").post("/ship/{n}", { params: { n: input.n }, query: { token: "t" } }).ok) throw new ServiceError("ship.declined", "declined", 422);
} });
export const store = service({ name: "store", handle: (ctx, input: any) => {
  ctx.conn.http("carrier").get("/cards/{pin}/" + input.iban, { params: { pin: "1234" } });
  ctx.conn.sql("db").query("SELECT 'secret' AS a, 42 AS b, :iban AS c", { iban: input.iban });
  ctx.conn.file("folder").write({ path: "out/" + input.iban + ".txt", text: "x" });
} });`

// startShop deploys a flow from HTTP through a topic to a carrier, which declines until it is opened.
func startShop(t *testing.T, n *nodetest.Node, settings string) *acquirer {
	t.Helper()
	carrier := &acquirer{}
	url := kittest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if !carrier.open.Load() {
			w.WriteHeader(http.StatusPaymentRequired)
		}
	}))
	n.Deploy("shop", shopServices)
	definitions := documentsOf(fmt.Sprintf(`
- {kind: monitoring, name: main, spec: {slow: 1h, messages: {redact: [iban, pin]}}}
- {kind: outgoing, name: carrier, spec: {url: "%s/key-in-url", allow: [127.0.0.1]}}
- {kind: channel, name: orders, spec: {method: POST, path: /orders, service: accept%s}}
- {kind: channel, name: shipments, spec: {transport: topic, topic: {name: shipments}, service: ship}}`, url, settings))
	testkit.Succeeds(t, func() error { // the members must have announced their features
		_, err := n.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: definitions}))
		return err
	})
	return carrier
}

// wantTimeline waits until a key's timeline has these steps, in any order.
func wantTimeline(t *testing.T, n *nodetest.Node, key string, want ...string) {
	t.Helper()
	slices.Sort(want)
	testkit.Succeeds(t, func() error {
		found, err := n.API.Call(t.Context(), messageapi.MessageTimeline, messageapi.MessageTimelineInput{Key: key})
		var got []string
		for _, m := range found.Messages {
			got = append(got, m.Service+" "+m.State)
		}
		for _, s := range found.Calls {
			got = append(got, strings.TrimSpace(s.Name+" "+s.Target+" "+s.Result))
		}
		if slices.Sort(got); err != nil || !slices.Equal(got, want) {
			return fmt.Errorf("the timeline of %s is %q, want %q: %w", key, got, want, err)
		}
		return nil
	})
}

func TestBusinessKeysAndSamplingAcrossNodes(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	nodes, ctx := trio(t, map[string]string{"odb": "replicated"}), t.Context()
	first, second, third := nodes[0], nodes[1], nodes[2]
	carrier := startShop(t, first, ", track: {order: number}")
	testkit.Eventually(t, "the second node accepts the order", func() bool {
		return second.Do("POST", "/orders", `{"number":4711,"invoice":"I-1"}`).Status == http.StatusOK
	})
	wantTimeline(t, third, "4711", "accept done", "shipments", "ship failed", "carrier POST /ship/4711 402")
	if letters := awaitListed(t, third, messageapi.MessageQuery{Key: "invoice=I-1", Unresolved: true}, 1); letters[0].DeadLetter == "" || len(letters[0].Keys) != 2 {
		t.Errorf("got %+v, want a dead letter with both keys", letters[0])
	}

	carrier.open.Store(true)
	for key, want := range map[string]int{"4712": 0, "order=4711": 1} {
		if sent, err := third.API.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{Query: &messageapi.MessageQuery{Key: key}})); err != nil || len(sent.Items) != want {
			t.Fatalf("resend %s: got %+v, %v", key, sent, err)
		}
	}
	whole := []string{"accept done", "shipments", "ship resolved", "carrier POST /ship/4711 402", "ship resolved", "carrier POST /ship/4711 200"}
	wantTimeline(t, first, "I-1", whole...)
	wantWholeTraces(t, nodes)

	if err := third.Stop(); err != nil {
		t.Fatal(err)
	}
	if found, err := first.API.Call(ctx, messageapi.MessageTimeline, messageapi.MessageTimelineInput{Key: "4711"}); err != nil || !slices.Contains(found.Coverage.Missing, third.Name) {
		t.Errorf("got %+v, %v; want %s to be missing", found.Coverage, err, third.Name)
	}
}

func TestBusinessKeysOfFilesSurviveKeyRotation(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	dir, ctx := filepath.Join(testkit.DataDir(t), "node"), t.Context()
	n := nodetest.Start(t, nodetest.Options{Dir: dir})
	startShop(t, n, ", async: true, track: {order: number}").open.Store(true)
	for track, want := range map[string]string{`{"a b": x}`: "invalid key name", "{a: x..y}": "separated by dots"} {
		wantResult(t, want)(n.API.Call(ctx, projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: documentsOf("- {kind: channel, name: c, spec: {path: /c, service: ship, track: " + track + "}}")})))
	}
	n.Apply(`
- {kind: outgoing, name: folder, spec: {type: folder, folder: {root: shop}}}
- {kind: channel, name: files, spec: {transport: file, connection: folder, service: accept, file: {batch: 2, every: 100ms, settle: 0s}, track: {order: number}}}`)
	inbox := filepath.Join(dir, "files", "shop")
	if err := os.MkdirAll(inbox, 0o700); err != nil {
		t.Fatal(err)
	}
	writeAtomically(t, filepath.Join(inbox, "orders.csv"), "number\nA1\nA2\nA3\n")
	n.Do("POST", "/orders", `{"number":"B1"}`)
	check := func() {
		t.Helper()
		wantTimeline(t, n, "A2", "accept done", "shipments", "shipments", "ship done", "carrier POST /ship/A2 200")
		wantTimeline(t, n, "A3", "accept done", "shipments", "ship done", "carrier POST /ship/A3 200")
		wantTimeline(t, n, "B1", " done", "orders", "accept done", "shipments", "ship done", "carrier POST /ship/B1 200")
	}
	check()
	if batch := awaitListed(t, n, messageapi.MessageQuery{Key: "A1", Channel: "files"}, 1)[0]; !batch.Batch {
		t.Errorf("got %+v, want a batch", batch)
	}
	awaitListed(t, n, messageapi.MessageQuery{Channel: "files"}, 1)

	if _, err := n.API.Call(ctx, keyapi.RotateKeysOp, wire.WithBody(keyapi.RotateKeys{})); err != nil {
		t.Fatal(err)
	}
	testkit.Succeeds(t, func() error {
		_, err := n.API.Call(ctx, keyapi.ForgetKeysOp, wire.WithBody(keyapi.ForgetKeys{}))
		return err
	})
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	n = nodetest.Start(t, nodetest.Options{Dir: dir})
	check()
}

func TestCorrectionIsFoundByBothKeys(t *testing.T) {
	t.Parallel()
	c := startCorrections(t, nodetest.Start(t, nodetest.Options{}))
	c.n.Apply("- {kind: channel, name: topic, spec: {transport: topic, topic: {name: open}, service: reserve, attempts: 1, track: {sku: sku}}}")
	c.publish("open", wrongSKU)
	c.send(c.unresolved(), rightSKU, "done")
	wantTimeline(t, c.n, "Z-9", "reserve resolved", "reserve resolved")
	wantTimeline(t, c.n, "A-1", "reserve resolved")
}

func TestOutgoingSpansAreRedacted(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	startShop(t, n, "")
	n.Apply(`
- {kind: outgoing, name: folder, spec: {type: folder, folder: {root: shop}}}
- {kind: outgoing, name: db, spec: {type: sql, driver: sqlite, database: shop.db}}
- {kind: channel, name: store, spec: {method: POST, path: /store, service: store, track: {order: number, account: iban}}}`)
	if a := n.Do("POST", "/store", `{"number":1,"iban":"DE02"}`); a.Status != http.StatusOK {
		t.Fatalf("got %d %s", a.Status, a.Body)
	}
	wantTimeline(t, n, "1", "store done", "carrier GET /cards/{pin}/… 402", "db SELECT ? AS a, ? AS b, :iban AS c 1 row", "folder out/….txt")
	wantTimeline(t, n, "DE02")
}

// wantWholeTraces sends a burst of orders without keys to a node that forwards them, and checks that each trace
// has the hop, the request and the delivery, or nothing.
func wantWholeTraces(t *testing.T, nodes []*nodetest.Node) {
	t.Helper()
	// Probes have their own channel, so that they do not use up the samples of the second in which the burst arrives.
	nodes[0].Apply(`
- {kind: channel, name: plain, spec: {method: POST, path: /plain, service: accept}}
- {kind: channel, name: probe, spec: {method: POST, path: /probe, service: accept}}`)
	testkit.Succeeds(t, func() error {
		_, err := nodes[1].API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody(nodes[1].Name, nodeapi.SetRotation{Rotation: odb.Maintenance}))
		return err
	})
	entry := nodes[1]
	testkit.Eventually(t, "the node forwards requests", func() bool {
		found, _ := entry.API.Call(t.Context(), messageapi.GetTrace, messageapi.TraceInput{CID: entry.Do("POST", "/probe", `{"number":0}`).Header.Get("X-Correlation-Id")})
		return len(found.Messages) > 0 && found.Messages[0].Outcome == "done" && found.Messages[0].Node != entry.Name
	})
	const orders = 60
	cid := func(i int) string { return fmt.Sprintf("order-%02d", i) } // a node replaces a shorter ID
	var wg sync.WaitGroup
	for i := range orders {
		wg.Go(func() {
			entry.Do("POST", "/plain", `{"number":1}`, "X-Correlation-Id", cid(i), "Signalbox-Hop-Sampling", "1")
		})
	}
	wg.Wait()
	testkit.Eventually(t, "the last order is accepted", func() bool { // the burst can overload a busy machine
		return entry.Do("POST", "/plain", `{"number":2,"invoice":"last"}`).Status == http.StatusOK
	})
	wantTimeline(t, entry, "last", "accept done", "shipments", "ship done", "carrier POST /ship/2 200")
	stored := 0
	for i := range orders {
		testkit.Succeeds(t, func() error { // deliveries run concurrently, so one can finish after the last order's
			found, err := nodes[0].API.Call(t.Context(), messageapi.GetTrace, messageapi.TraceInput{CID: cid(i)})
			hop := slices.ContainsFunc(found.Spans, func(s messageapi.Span) bool { return s.Kind == "hop" })
			if whole := len(found.Messages) == 2 && hop; err != nil || !whole && len(found.Spans) > 0 {
				return fmt.Errorf("%s has the messages %+v, and a hop: %v: %w", cid(i), found.Messages, hop, err)
			}
			stored += len(found.Messages) / 2
			return nil
		})
	}
	if stored == 0 {
		t.Error("no trace was stored")
	}
	t.Logf("%d of %d traces are stored", stored, orders)
}
