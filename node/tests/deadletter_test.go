package tests_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/ncruces/go-sqlite3"
	"golang.org/x/sync/errgroup"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb/sqliteuri"
)

const billingService = `import { service, ServiceError } from "@signalbox/sdk";
export const send = service({ name: "billing.send", handle: (ctx, input: any) => {
  for (let n = input.from; n < input.to; n++) ctx.publish("orders", { n, iban: "DE02" }, { id: "order-" + n });
} });
export const charge = service({ name: "billing.charge", handle: (ctx, input: any) => {
  const r = ctx.conn.http("bank").post("/charge", { json: { id: ctx.message?.id, tenant: ctx.http?.query.tenant } });
  if (!r.ok) throw new ServiceError("billing.declined", "declined " + input.n, 422);
} });`

// acquirer declines every charge until it is opened.
type acquirer struct {
	open    atomic.Bool
	mu      sync.Mutex
	charges []string

	onCharge func() // may be set before it is opened
}

func (b *acquirer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var charge json.RawMessage
	if !b.open.Load() || json.NewDecoder(r.Body).Decode(&charge) != nil {
		w.WriteHeader(http.StatusPaymentRequired)
		return
	}
	if b.onCharge != nil {
		b.onCharge()
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.charges = append(b.charges, string(charge))
}

func (b *acquirer) charged() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.charges)
}

// startBilling deploys a subscription whose messages all fail, with further channel settings.
func startBilling(t *testing.T, n *nodetest.Node, settings string) *acquirer {
	t.Helper()
	b := &acquirer{}
	n.Apply(fmt.Sprintf("kind: outgoing\nname: bank\nspec: {url: %q, allow: [127.0.0.1]}", kittest.Serve(t, b)))
	n.Deploy("billing", billingService)
	n.Apply("kind: channel\nname: billing\nspec: {transport: topic, topic: {name: orders}, service: billing.charge" + settings + "}")
	return b
}

func publishOrders(t *testing.T, n *nodetest.Node, from, to int) {
	t.Helper()
	if _, err := n.API.Invoke(t.Context(), "billing.send", json.RawMessage(fmt.Sprintf(`{"from":%d,"to":%d}`, from, to)), ""); err != nil {
		t.Fatal(err)
	}
}

// awaitListed waits until a query, read in small pages, returns so many messages.
func awaitListed(t *testing.T, n *nodetest.Node, q messageapi.MessageQuery, want int) (all []messageapi.Message) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		all, q.Limit = nil, 3
		for q.After = ""; ; {
			page, err := n.API.Call(t.Context(), messageapi.ListMessages, q)
			if err != nil {
				return err
			}
			if all, q.After = append(all, page.Items...), page.Next; q.After == "" {
				break
			}
		}
		if len(all) != want {
			return fmt.Errorf("%d messages, want %d: %+v", len(all), want, all)
		}
		return nil
	})
	return all
}

func resendOne(t *testing.T, n *nodetest.Node, in messageapi.Resend, outcome string) messageapi.Resent {
	t.Helper()
	out, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(in))
	if err != nil || len(out.Items) != 1 || out.Items[0].Outcome != outcome {
		t.Fatalf("resend %+v: got %+v, %v; want %s", in, out.Items, err, outcome)
	}
	return out.Items[0]
}

func TestDeadLetterLifeCycle(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	b := startBilling(t, n, ", messages: {redact: [iban]}")
	publishOrders(t, n, 0, 7)
	unresolved, failed := messageapi.MessageQuery{Unresolved: true}, messageapi.MessageQuery{Channel: "billing", Outcome: []string{"failed", "refused"}}
	rows := awaitListed(t, n, unresolved, 7)
	awaitListed(t, n, failed, 7)
	if m := rows[0]; m.Source != "order-6" || m.Error != "declined 6" || m.State != "failed" || m.Attempts != 1 {
		t.Errorf("the newest row is %+v", m)
	}
	awaitListed(t, n, messageapi.MessageQuery{Unresolved: true, Search: "n=3", Outgoing: "bank"}, 1)
	awaitListed(t, n, messageapi.MessageQuery{Unresolved: true, Search: "DE02"}, 0)
	if content, err := n.API.Call(t.Context(), messageapi.GetMessageContent, wire.ID{ID: rows[0].ID}); err != nil || content.Input == nil || content.Input.Text != `{"n":6}` {
		t.Errorf("content: %+v, %v", content.Input, err)
	}

	first := resendOne(t, n, messageapi.Resend{IDs: []string{rows[0].ID}, Key: "k"}, "refused")
	b.open.Store(true)
	if again := resendOne(t, n, messageapi.Resend{IDs: []string{rows[0].ID}, Key: "k"}, "refused"); again.CID != first.CID {
		t.Errorf("the same key caused another call: %+v, then %+v", first, again)
	}
	resendOne(t, n, messageapi.Resend{IDs: []string{rows[0].ID}, DryRun: true}, "waiting")
	awaitListed(t, n, failed, 7)
	resendOne(t, n, messageapi.Resend{IDs: []string{rows[0].ID}}, "done")
	resendOne(t, n, messageapi.Resend{IDs: []string{rows[0].ID}}, "skipped")
	if out, err := n.API.Call(t.Context(), messageapi.DiscardMessages, wire.WithBody(messageapi.Discard{IDs: []string{rows[1].ID}})); err != nil || out.Items[0].Outcome != "discarded" {
		t.Fatalf("discard: %+v, %v", out, err)
	}
	awaitListed(t, n, unresolved, 5)
	if list := awaitListed(t, n, failed, 7); !list[0].Resolved || list[1].Resolution == nil || list[1].Resolution.How != "discarded" {
		t.Errorf("the resolved messages are listed as %+v", list[:2])
	}

	if _, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{Query: &unresolved})); err != nil {
		t.Fatal(err)
	}
	want := `{"id":"order-6"}{"id":"order-0"}{"id":"order-1"}{"id":"order-2"}{"id":"order-3"}{"id":"order-4"}`
	if got := strings.Join(b.charged(), ""); got != want {
		t.Errorf("charged %s, want %s", got, want)
	}
	awaitListed(t, n, unresolved, 0)
	testkit.Eventually(t, "no problem remains", func() bool { return len(problemsExceptScheduler(t, n)) == 0 })
}

// With keep=none there is no message log to fall back on, as after the loss of a node.
func TestDeadLettersAreResentOnceFromAnyNode(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	testkit.NoRerun(t)
	nodes := trio(t, map[string]string{"odb": "replicated", "network": "bench"})
	b := startBilling(t, nodes[0], ", messages: {keep: none}")
	publishOrders(t, nodes[0], 0, 10)
	unresolved := messageapi.MessageQuery{Unresolved: true}
	rows := awaitListed(t, nodes[1], unresolved, 10)
	if trace, err := nodes[2].API.Call(t.Context(), messageapi.GetTrace, messageapi.TraceInput{CID: rows[0].CID}); err != nil || len(trace.Messages) == 0 {
		t.Errorf("trace: %+v, %v", trace, err)
	}
	b.open.Store(true)
	// A busy machine can cause an election. A request then skips its messages, and their leases may last for 30 s.
	testkit.Succeeds(t, func() error {
		var resends errgroup.Group
		for _, n := range nodes {
			resends.Go(func() error {
				_, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{Query: &unresolved}))
				return err
			})
		}
		if err := resends.Wait(); err != nil || len(b.charged()) < 10 {
			return errors.Join(fmt.Errorf("charged %v", b.charged()), err)
		}
		return nil
	})
	awaitListed(t, nodes[2], unresolved, 0)
	if got := b.charged(); len(got) != 10 || len(slices.Compact(slices.Sorted(slices.Values(got)))) != 10 {
		t.Errorf("charged %v, want each of 10 orders once", got)
	}
}

// execSQLite runs a statement on a database that nodes are using.
func execSQLite(t *testing.T, path, statement string) {
	t.Helper()
	db, err := sqlite3.Open(sqliteuri.Of(path, nil))
	if err == nil {
		err = errors.Join(db.BusyTimeout(testkit.Patience), db.Exec(statement), db.Close())
	}
	if err != nil {
		t.Error(err)
	}
}

func TestResendIsNotRepeatedWhileItsDeadLetterRemains(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	testkit.NoRerun(t)
	path := filepath.Join(t.TempDir(), "odb.sqlite")
	nodes := trio(t, map[string]string{"odb": "sqlite:" + path, "network": "bench"})
	b := startBilling(t, nodes[0], ", messages: {keep: none}")
	publishOrders(t, nodes[0], 0, 1)
	unresolved := messageapi.MessageQuery{Unresolved: true}
	id := awaitListed(t, nodes[0], unresolved, 1)[0].ID
	b.onCharge = func() {
		execSQLite(t, path, "CREATE TRIGGER outage BEFORE DELETE ON odb_dead_letter BEGIN SELECT RAISE(FAIL, 'outage'); END")
	}
	b.open.Store(true)
	if first := resendOne(t, nodes[0], messageapi.Resend{IDs: []string{id}}, "done"); !strings.Contains(first.Warning, "still listed") {
		t.Errorf("the first resend returned %+v", first)
	}
	testkit.Succeeds(t, func() error { // the first node holds the lease whenever it retries the removal
		if again := resendOne(t, nodes[1], messageapi.Resend{IDs: []string{id}, SkipResolved: true}, "skipped"); again.Delivered.IsZero() {
			return fmt.Errorf("the second resend returned %+v", again)
		}
		return nil
	})
	execSQLite(t, path, "DROP TRIGGER outage")
	awaitListed(t, nodes[1], unresolved, 0)
	if got := b.charged(); len(got) != 1 {
		t.Errorf("charged %v, want one charge", got)
	}
}

func TestDeadLetterOfAnAsynchronousRequest(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	b := startBilling(t, n, "")
	n.Apply("kind: channel\nname: hook\nspec: {method: POST, path: /hook, service: billing.charge, async: true}")
	if a := n.Do("POST", "/hook?tenant=acme", `{"n":1}`); a.Status != http.StatusAccepted {
		t.Fatalf("got %+v", a)
	}
	row := awaitListed(t, n, messageapi.MessageQuery{Unresolved: true}, 1)[0]
	b.open.Store(true)
	resendOne(t, n, messageapi.Resend{IDs: []string{row.CID}}, "done")
	if got := b.charged(); len(got) != 1 || !strings.Contains(got[0], "acme") {
		t.Errorf("charged %v, want one charge with the request's query", got)
	}
	awaitListed(t, n, messageapi.MessageQuery{Unresolved: true}, 0)
}
