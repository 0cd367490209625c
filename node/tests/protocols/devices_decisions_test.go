package protocols_test

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/outcomeapi"
)

// silentPartner defines a partner that responds to nothing, and returns its number of POST requests.
func silentPartner(t *testing.T, n *nodetest.Node) *atomic.Int64 {
	t.Helper()
	requests := new(atomic.Int64)
	partner := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			requests.Add(1)
			panic(http.ErrAbortHandler)
		}
	}))
	t.Cleanup(partner.Close)
	n.Apply(fmt.Sprintf("{kind: outgoing, name: partner, spec: {type: http, url: %q, allow: [127.0.0.1], breaker: {failures: 0}}}", partner.URL))
	return requests
}

// countingDevice defines a device and returns its number of writes.
func countingDevice(t *testing.T, n *nodetest.Node, confirms bool) *atomic.Int64 {
	t.Helper()
	writes := new(atomic.Int64)
	_, port, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, func(c net.Conn) {
		defer c.Close()
		for request := make([]byte, 12); ; c.Write(request) {
			if _, err := io.ReadFull(c, request); err != nil || request[7] != 6 {
				return
			}
			if writes.Add(1); !confirms {
				return
			}
		}
	}))
	n.Apply(modbusConnection(port, ", ping_every: 0s"))
	return writes
}

func TestDecisionRefersToOneAttempt(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	for _, name := range []string{"shop.pay", "shop.dose"} {
		n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
		requests, writes := silentPartner(t, n), countingDevice(t, n, false)
		publishToShop(t, n, name, "1")
		first := onceRecords(t, n, true, 1)[0]
		release := func(version string, want int64) {
			t.Helper()
			out, err := n.API.Call(ctx, outcomeapi.ReleaseOnce, wire.WithBody(outcomeapi.OnceDecision{Key: first.Key, Version: version}))
			if got := requests.Load() + writes.Load(); err != nil || got != want || !strings.Contains(out.Warning, "unknown again") {
				t.Fatalf("%s: %d requests, want %d and a warning: %+v, %v", name, got, want, out, err)
			}
		}
		release("", 2)
		second := onceRecords(t, n, true, 1)[0]
		for _, in := range []outcomeapi.OnceDecision{{Key: first.Key}, {Key: first.Key, Force: true}, {Key: first.Key, Version: first.Version}} {
			_, releaseErr := n.API.Call(ctx, outcomeapi.ReleaseOnce, wire.WithBody(in))
			in.Result = []byte("1")
			_, settleErr := n.API.Call(ctx, outcomeapi.SettleOnce, wire.WithBody(in))
			for _, err := range []error{releaseErr, settleErr} {
				if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != http.StatusConflict {
					t.Errorf("%s: %+v got %v, want a conflict", name, in, err)
				}
			}
		}
		release(second.Version, 3)
	}
}

func TestOnceRecordsShowNoSecret(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	silentPartner(t, n)
	publishToShop(t, n, "shop.pay", `"hush-a"`, `"hush-b"`)
	for _, name := range []string{"a", "b"} {
		n.Apply(fmt.Sprintf("{kind: secret, name: %s, spec: {value: hush-%[1]s, packages: [shop]}}", name))
	}
	records := onceRecords(t, n, true, 2)
	page, err := n.API.Call(ctx, outcomeapi.ListOnce, outcomeapi.ListOnceInput{After: records[0].Key})
	if err != nil || len(page.Items) != 1 || page.Items[0].Version != records[1].Version {
		t.Fatalf("the second page is %+v, %v", page, err)
	}
	_, conflict := n.API.Call(ctx, outcomeapi.ReleaseOnce, wire.WithBody(outcomeapi.OnceDecision{Key: records[0].Key, Version: "old"}))
	shown := []any{records, conflict}
	for _, key := range []string{records[1].Key, "pay/hush-a"} {
		out, err := n.API.Call(ctx, outcomeapi.SettleOnce, wire.WithBody(outcomeapi.OnceDecision{Key: key, Result: []byte(`"hush-a"`)}))
		shown = append(shown, out)
		if err != nil {
			t.Fatal(err)
		}
	}
	audit, err := n.API.Call(ctx, auditapi.ListAudit, auditapi.ListAuditInput{})
	if text := fmt.Sprint(shown, onceRecords(t, n, false, 2), audit); err != nil || strings.Contains(text, "hush") {
		t.Errorf("got %s, %v", text, err)
	}
}

func TestOnceCoversAConfirmedWrite(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	writes := countingDevice(t, n, true)
	n.Deploy("dose", `import { service } from "@signalbox/sdk";
export const dose = service({ name: "dose", handle(ctx) {
  ctx.once("dose/1", () => ctx.conn.modbus("plc").write({ table: "holding", address: 0, values: [1] }));
  return true;
} });`)
	n.Apply("{kind: channel, name: dose, spec: {method: POST, path: /dose, service: dose}}")
	for range 2 {
		if got := n.Do("POST", "/dose", ""); got.Status != http.StatusOK || writes.Load() != 1 {
			t.Errorf("got %+v after %d writes, want 200 after one", got, writes.Load())
		}
	}
}
