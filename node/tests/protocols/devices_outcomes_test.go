package protocols_test

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/topicapi"
)

const shopServices = `import { service, ServiceError } from "@signalbox/sdk";
export const pay = service({ name: "shop.pay", handle(ctx, id: string) {
  ctx.track("order", id);
  const partner = ctx.conn.http("partner");
  const paid = ctx.once("pay/" + id, () => partner.post("/charge/" + id), { keep: id === "unbooked" ? "1s" : "1h" });
  if (paid.status !== 200 || !partner.post("/book/" + id).ok) throw new ServiceError("shop.failed", "not booked", 422);
} });
export const dose = service({ name: "shop.dose", handle(ctx, first: number) {
  for (const i of [0, 1, 2]) ctx.conn.modbus("plc").write({ table: "holding", address: first + i, values: [1] });
} });`

// shopPartner fails some first requests, and returns a function that reads its ledger.
func shopPartner(t *testing.T) (url string, read func() map[string]int) {
	t.Helper()
	var mu sync.Mutex
	seen, ledger := map[string]int{}, map[string]int{}
	partner := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		path := r.URL.Path
		seen[path]++
		switch first := seen[path] == 1; {
		case r.Method != http.MethodPost:
		case first && path == "/charge/charged":
			ledger[path]++
			panic(http.ErrAbortHandler)
		case first && path == "/charge/dropped":
			panic(http.ErrAbortHandler)
		case first && (path == "/charge/throttled" || path == "/book/unbooked"):
			w.WriteHeader(http.StatusTooManyRequests)
		default:
			ledger[path]++
		}
	}))
	t.Cleanup(partner.Close)
	return partner.URL, func() map[string]int {
		mu.Lock()
		defer mu.Unlock()
		return maps.Clone(ledger)
	}
}

func publishToShop(t *testing.T, n *nodetest.Node, service string, bodies ...string) {
	t.Helper()
	n.Deploy("shop", shopServices)
	n.Apply("{kind: channel, name: shop, spec: {transport: topic, topic: {name: shop}, backoff: 1ms, max_wait: 0s, service: " + service + "}}")
	for _, body := range bodies {
		if _, err := n.API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("shop", topicapi.Publish{Body: []byte(body)})); err != nil {
			t.Fatal(err)
		}
	}
	unresolved(t, n, len(bodies))
	testkit.Eventually(t, "the queue is empty", func() bool {
		all, err := n.API.List(t.Context(), topicapi.ListSubscriptions, wire.None{})
		return err == nil && all[0].Depth == 0
	})
}

func onceRecords(t *testing.T, n *nodetest.Node, lost bool, want int) (records []outcomeapi.OnceRecord) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		page, err := n.API.Call(t.Context(), outcomeapi.ListOnce, outcomeapi.ListOnceInput{Lost: lost})
		if records = page.Items; len(records) != want {
			return fmt.Errorf("want %d records in %+v: %w", want, records, err)
		}
		return err
	})
	return records
}

// decide settles or releases a key, and checks that its message succeeds and a second operator gets conflicts.
func decide(t *testing.T, n *nodetest.Node, key string, happened bool) {
	t.Helper()
	send := func(happened bool) (outcomeapi.OnceDecided, error) {
		if happened {
			return n.API.Call(t.Context(), outcomeapi.SettleOnce, wire.WithBody(outcomeapi.OnceDecision{Key: key, Result: []byte(`{"status":200}`)}))
		}
		return n.API.Call(t.Context(), outcomeapi.ReleaseOnce, wire.WithBody(outcomeapi.OnceDecision{Key: key}))
	}
	if out, err := send(happened); err != nil || len(out.Resent) != 1 || kittest.SendRestored(t, n.API, out.Resent)[0].Outcome != "done" {
		t.Fatalf("decide %s: %+v, %v", key, out, err)
	}
	for _, happened := range []bool{true, false} {
		_, err := send(happened)
		if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != http.StatusConflict {
			t.Errorf("second decision about %s: got %v, want a conflict", key, err)
		}
	}
}

func TestSettledPaymentsAreChargedOnce(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	settlePayments(t, nodetest.Start(t, nodetest.Options{}), false)
}

func TestPaymentsAreSettledAfterARestore(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	settlePayments(t, nodetest.Start(t, nodetest.Options{Settings: map[string]string{"odb": "replicated", "network": "bench"}}), true)
}

func settlePayments(t *testing.T, n *nodetest.Node, restore bool) {
	t.Helper()
	url, ledger := shopPartner(t)
	n.Apply(fmt.Sprintf("{kind: outgoing, name: partner, spec: {type: http, url: %q, allow: [127.0.0.1], wait_throttled: false, breaker: {failures: 0}}}", url))
	publishToShop(t, n, "shop.pay", `"unbooked"`, `"charged"`, `"dropped"`, `"throttled"`)
	if restore {
		n = nodetest.Start(t, nodetest.Options{Dir: restoreBackup(t, n)})
	}
	if r := onceRecords(t, n, true, 2)[0]; fmt.Sprintf("%s %s %s %v", r.Key, r.Service, r.Connection, r.Keys) != "pay/charged shop.pay partner [{order charged}]" || r.CID == "" {
		t.Errorf("listed %+v", r)
	}
	testkit.Eventually(t, "health reports them", func() bool {
		s, err := n.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		return err == nil && slices.ContainsFunc(s.Health.Findings, func(f healthapi.Finding) bool {
			return f.Condition == healthapi.ConditionUnknownOutcome && f.Value == 2
		})
	})
	if r := onceRecords(t, n, false, 3)[2]; !strings.Contains(r.Warning, "429") { // pay/unbooked has expired
		t.Errorf("no warning in %+v", r)
	}
	for _, bad := range []outcomeapi.OnceDecision{{}, {Key: "pay/charged"}, {Key: "\x00", Result: []byte("1")}, {Key: "pay/charged", Version: "old", Result: []byte("1")}} {
		if _, err := n.API.Call(t.Context(), outcomeapi.SettleOnce, wire.WithBody(bad)); err == nil {
			t.Errorf("settled with %+v", bad)
		}
	}
	decide(t, n, "pay/charged", true)
	decide(t, n, "pay/dropped", false)
	decide(t, n, "pay/throttled", false)
	if _, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{unresolved(t, n, 1)[0].ID}, OverwriteNewer: restore})); err != nil {
		t.Fatal(err)
	}
	want := map[string]int{}
	for _, id := range []string{"unbooked", "charged", "dropped", "throttled"} {
		want["/charge/"+id], want["/book/"+id] = 1, 1
	}
	if got := ledger(); !maps.Equal(got, want) {
		t.Errorf("the partner's ledger is %v, want %v", got, want)
	}
	onceRecords(t, n, true, 0)
}

func TestSettledWritesAreExecutedOnce(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	const executed, dropped = 1, 4 // the addresses whose first write gets no response
	var requests, writes [6]atomic.Int64
	_, port, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, func(c net.Conn) {
		defer c.Close()
		for request := make([]byte, 12); ; c.Write(request) {
			if _, err := io.ReadFull(c, request); err != nil || request[7] != 6 {
				return
			}
			address := request[9]
			first := requests[address].Add(1) == 1
			if first && address == dropped {
				return
			}
			if writes[address].Add(1); first && address == executed {
				return
			}
		}
	}))
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply(modbusConnection(port, ", ping_every: 0s"))
	publishToShop(t, n, "shop.dose", "0", "3")
	records := onceRecords(t, n, true, 2)
	if out, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{records[0].CID}})); err != nil || out.Items[0].Outcome != "skipped" {
		t.Errorf("a resend before the decision: %+v, %v", out, err)
	}
	for _, r := range records {
		decide(t, n, r.Key, !strings.Contains(r.Target, fmt.Sprint(dropped)))
	}
	wantOneWriteEach(t, writes[:])
	onceRecords(t, n, true, 0)
}
