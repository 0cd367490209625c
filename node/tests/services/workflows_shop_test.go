package services_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb/sqldb"
)

// shopCode starts runs and sends signals without IDs. Its services fail afterwards if the partner's /receipt does.
const shopCode = `import { service, workflow } from "@signalbox/sdk";
const post = (ctx: any, path: string, json: unknown) => {
  if (!ctx.conn.http("partner").post(path, { json }).ok) throw new Error(path + " failed");
};
export const book = service({ name: "book", handle: (ctx, o: any) => post(ctx, "/" + o.op, o.no) });
export const pay = workflow({ name: "pay", run: (w, o: any) => w.step("pay", book, { op: "pay", no: o.no }) });
export const pack = workflow({ name: "pack", id: (o: any) => o.no, run(w, o: any) {
  while (w.wait(["scanned", "end"])!.name === "scanned") w.step("scan", book, { op: "scan", no: o.no });
} });
export const order = service({ name: "order", timeout: "5m", handle(ctx, o: any) {
  const run = ctx.invoke(pay, { no: o.no });
  post(ctx, "/receipt", o.no);
  return { ...run, headers: ctx.http?.headers };
} });
export const scan = service({ name: "scan", handle(ctx, o: any) {
  ctx.signal(pack, o.no, "scanned");
  post(ctx, "/receipt", o.no);
} });
export const both = service({ name: "both", handle(ctx, o: any) {
  ctx.invoke(pack, o);
  ctx.signal(pack, o.no, "scanned");
  ctx.signal(pack, o.no, "end");
  post(ctx, "/receipt", o.no);
} });`

const shopDefinitions = `
- {kind: outgoing, name: partner, spec: {allow: [127.0.0.0/8], url: %q, timeout: 5m}}
- {kind: security, name: stripe, spec: {type: hmac, hmac: {scheme: stripe, secret: whsec_test}}}
- {kind: security, name: ada, spec: {type: apikey, key: key-of-ada-0123456789}}
- {kind: security, name: bob, spec: {type: apikey, key: key-of-bob-0123456789}}
- {kind: channel, name: order, spec: {method: POST, path: /order, service: order, timeout: 5m, balancing: {repeat: true}}}
- {kind: channel, name: put, spec: {method: PUT, path: /put, service: order, timeout: 5m}}
- {kind: channel, name: secured, spec: {method: POST, path: /secured, service: order, security: [ada, bob]}}
- {kind: channel, name: hook, spec: {method: POST, path: /hook, service: order, security: [stripe]}}
- {kind: channel, name: scan, spec: {method: POST, path: /scan, service: scan}}
- {kind: channel, name: queue, spec: {method: POST, path: /queue, service: order, async: true, attempts: 1}}
- {kind: channel, name: orders, spec: {transport: topic, service: order, attempts: 1, topic: {name: orders}}}
- {kind: channel, name: both, spec: {transport: topic, service: both, attempts: 1, topic: {name: both}}}
- {kind: job, name: nightly, spec: {service: order, at: "2999-01-01 00:00"}}
`

const (
	cidHeader = "X-Correlation-Id"
	keyHeader = "Idempotency-Key"
)

// shop runs shopCode, and is judged by what its partner has received.
type shop struct {
	*rig
	dsn string
}

func newShop(t *testing.T) *shop {
	t.Helper()
	dsn := "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")
	return shopOn(t, nodetest.Start(t, nodetest.Options{Settings: map[string]string{"odb": dsn}}), dsn)
}

func shopOn(t *testing.T, n *nodetest.Node, dsn string) *shop {
	t.Helper()
	testkit.NoRerun(t)
	s := &shop{&rig{n, &partner{next: map[string][]http.HandlerFunc{}}}, dsn}
	server := httptest.NewServer(s.partner)
	t.Cleanup(server.Close)
	s.Deploy("shop", shopCode)
	s.Apply(fmt.Sprintf(shopDefinitions, server.URL))
	return s
}

// nodeOf gives access to a node that runs as a process.
func nodeOf(t *testing.T, b *nodetest.Box) *nodetest.Node {
	n := &nodetest.Node{T: t, API: b.API}
	n.Traffic = b.Traffic
	return n
}

func orderBody(no string) string { return fmt.Sprintf(`{"id":%q,"no":%[1]q}`, no) }

// send posts an order, and returns the response.
func (s *shop) send(path, no string, want int, headers ...string) nodetest.Answer {
	s.T.Helper()
	got := s.Do(http.MethodPost, path, orderBody(no), append(headers, "Content-Type", "application/json")...)
	if got.Status != want {
		s.T.Fatalf("POST %s %s: got %d %.300s, want %d", path, no, got.Status, got.Body, want)
	}
	return got
}

// fail posts an order whose service fails after it has started its run or sent its signal. It returns the
// correlation ID.
func (s *shop) fail(path, no string, headers ...string) string {
	s.T.Helper()
	s.on("receipt", status(http.StatusInternalServerError))
	return s.send(path, no, http.StatusInternalServerError, headers...).Header.Get(cidHeader)
}

// failOnTopic publishes an order that becomes a dead letter, and returns its correlation ID.
func (s *shop) failOnTopic(topic, no string) string {
	s.T.Helper()
	s.on("receipt", status(http.StatusInternalServerError))
	s.text(s.API.Call(s.T.Context(), topicapi.PublishOp, wire.WithNameAndBody(topic, topicapi.Publish{ID: no, Body: []byte(orderBody(no))})))
	return s.awaitFailure(func(m messageapi.Message) bool { return m.Source == no }).CID
}

func (s *shop) awaitFailure(matches func(messageapi.Message) bool) (found messageapi.Message) {
	s.T.Helper()
	testkit.Eventually(s.T, "the message has failed", func() bool {
		page, _ := s.API.Call(s.T.Context(), messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true})
		i := slices.IndexFunc(page.Items, matches)
		if i >= 0 {
			found = page.Items[i]
		}
		return i >= 0
	})
	return found
}

// resend resends a message, or the failed messages with a correlation ID, and expects success.
func (s *shop) resend(id string) []messageapi.Resent {
	s.T.Helper()
	out, err := s.API.Call(s.T.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{id}, Key: fmt.Sprint(time.Now().UnixNano())}))
	if err != nil || slices.ContainsFunc(out.Items, func(r messageapi.Resent) bool { return r.Outcome != "done" }) {
		s.T.Fatalf("resend %s: got %+v, %v", id, out.Items, err)
	}
	return out.Items
}

// signed returns the headers of Stripe's delivery of an order.
func signed(no string, more ...string) []string {
	now, mac := time.Now().Unix(), hmac.New(sha256.New, []byte("whsec_test"))
	fmt.Fprintf(mac, "%d.%s", now, orderBody(no))
	return append(more, "Stripe-Signature", fmt.Sprintf("t=%d,v1=%x", now, mac.Sum(nil)))
}

func (s *shop) count(op, no string) (n int) {
	for _, r := range s.received() {
		if r.name == op && r.body == fmt.Sprintf("%q", no) {
			n++
		}
	}
	return n
}

// wantBooked compares how often the partner has booked an order, once no run has a step left.
func (s *shop) wantBooked(op, no string, want int) {
	s.T.Helper()
	testkit.Eventually(s.T, "all runs are idle", func() bool {
		running, err := s.API.Call(s.T.Context(), workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{State: "running"})
		return err == nil && len(running.Items) == 0
	})
	if got := s.count(op, no); got != want {
		s.T.Errorf("%s: the partner has booked %s %d times, want %d", no, op, got, want)
	}
}

func (s *shop) startPacking(no string) {
	s.T.Helper()
	s.text(s.API.Invoke(s.T.Context(), "pack", []byte(orderBody(no)), ""))
}

func (s *shop) openODB() *sqldb.DB {
	s.T.Helper()
	db, err := sqldb.Open(s.T.Context(), sqldb.Config{DSN: s.dsn})
	s.text(nil, err)
	s.T.Cleanup(func() { db.Close() })
	return db
}
