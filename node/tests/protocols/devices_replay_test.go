package protocols_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
)

// replayRig has a message that has failed, because the device does not confirm its first 9.
type replayRig struct {
	*nodetest.Node
	t        *testing.T
	received atomic.Int64 // one digit per write
}

func startReplay(t *testing.T, body string) *replayRig {
	t.Helper()
	testkit.NoRerun(t)
	r := &replayRig{Node: nodetest.Start(t, nodetest.Options{}), t: t}
	var dropped atomic.Bool
	_, port, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, func(c net.Conn) {
		defer c.Close()
		for request := make([]byte, 12); ; c.Write(request) {
			if _, err := io.ReadFull(c, request); err != nil || request[7] != 6 {
				return
			}
			if r.received.Store(10*r.received.Load() + int64(request[11])); request[11] == 9 && !dropped.Swap(true) {
				return
			}
		}
	}))
	r.Apply(modbusConnection(port, ", ping_every: 0s"))
	r.Apply("{kind: outgoing, name: audit, spec: {type: folder, folder: {root: audit}}}")
	r.deploy("plc", body)
	publishDose(t, r.Node, "service: replay", 0, 0)
	awaitUnconfirmed(t, r.Node, 1)
	return r
}

func (r *replayRig) deploy(connection, body string) {
	r.Deploy("replay", fmt.Sprintf(`import { service } from "@signalbox/sdk";
export const s = service({ name: "replay", handle(ctx) {
  const w = (...all: number[]) => { for (const v of all) ctx.conn.modbus(%q).write({ table: "holding", address: 0, values: [v] }); };
  %s
} });`, connection, body))
}

// decide decides the last of so many listed outcomes, and checks all that the device has received.
func (r *replayRig) decide(listed int, happened bool, want int64) {
	r.t.Helper()
	record, send := onceRecords(r.t, r.Node, true, listed)[listed-1], outcomeapi.ReleaseOnce
	if happened {
		send = outcomeapi.SettleOnce
	}
	out, err := r.API.Call(r.t.Context(), send, wire.WithBody(outcomeapi.OnceDecision{Key: record.Key}))
	if got := r.received.Load(); err != nil || got != want || record.Kind == "write" && record.Value == "" {
		r.t.Fatalf("the device received %d, want %d, after deciding %+v: %+v, %v", got, want, record, out, err)
	}
}

func TestResumedWrites(t *testing.T) {
	t.Parallel()
	const plain, once = `w(1, 9, 3)`, `ctx.once("k", () => w(1, 9, 3))`
	type step struct {
		happened bool
		received int64
	}
	moved := []step{{true, 19}, {true, 19}, {true, 193}}
	const loop = `for (let i = Number(ctx.kv.get("i") ?? 0); i < v.length; i++) `
	for name, c := range map[string]struct {
		before, after string
		steps         []step
	}{
		"initialization":   {`if (!ctx.kv.get("i")) { w(1); ctx.kv.set("i", 1) } w(9, 3)`, "", []step{{true, 19}, {true, 193}}},
		"checkpoint":       {`const v = [5, 9, 5, 6];` + loop + `{ w(v[i]); ctx.kv.set("i", i + 1) }`, "", []step{{true, 59}, {true, 59}, {false, 5956}}},
		"early checkpoint": {`const v = [9, 9];` + loop + `{ ctx.kv.set("i", i + 1); w(v[i]) }`, "", []step{{false, 99}, {true, 99}}},
		"never reached":    {`if (!ctx.kv.get("i")) { ctx.kv.set("i", 1); w(9) }`, "", []step{{false, 9}, {true, 9}}},
		"finally":          {`w(1); try { w(9, 7) } finally { w(2) }`, "", []step{{false, 192}, {false, 19219}, {false, 192197}, {false, 1921972}}},
		"inserted, caught": {plain, `try { w(7, 1, 9, 3) } catch {}`, []step{{true, 19}, {false, 1973}}},
		"once, settled":    {`w(5);` + once + `; w(5)`, "", []step{{true, 51935}}},
		"once, released":   {once, "", []step{{false, 1993}}},
		"once, caught":     {once, `ctx.once("k", () => { try { w(7, 1, 9, 3) } catch {} })`, []step{{true, 19}, {false, 1973}}},
		"moved into once":  {plain, once, moved},
		"moved out":        {once, plain, moved},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := startReplay(t, c.before)
			if c.after != "" {
				r.deploy("plc", c.after)
			}
			for _, s := range c.steps {
				r.decide(1, s.happened, s.received)
			}
			onceRecords(t, r.Node, true, 0)
			unresolved(t, r.Node, 0)
		})
	}
}

func TestResumeAfterARename(t *testing.T) {
	t.Parallel()
	r := startReplay(t, `w(1, 9, 3)`)
	r.Deploy("replay", `import { service } from "@signalbox/sdk"; export const s = service({ name: "replay", handle() {} });`)
	d, err := r.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "outgoing", Name: "plc"})
	if err == nil {
		_, err = r.API.RenameDefinition(t.Context(), d, definitionapi.RenameDefinition{Name: "mixer"})
	}
	if err != nil {
		t.Fatal(err)
	}
	r.deploy("mixer", `w(1, 9, 3)`)
	r.decide(1, true, 193)
}

func TestOnceWithOtherEffectsNeedsItsOwnDecision(t *testing.T) {
	t.Parallel()
	r := startReplay(t, `ctx.once("k", () => { ctx.conn.file("audit").write({ path: ctx.cid, text: "x" }); w(1, 9, 3) })`)
	onceRecords(t, r.Node, true, 2)
	if _, err := r.API.Call(t.Context(), outcomeapi.ReleaseOnce, wire.WithBody(outcomeapi.OnceDecision{Key: "k"})); err == nil {
		t.Error("released the key before its write")
	}
	r.decide(2, true, 19)
	if _, err := r.API.Call(t.Context(), outcomeapi.SettleOnce, wire.WithBody(outcomeapi.OnceDecision{Key: "k", Result: []byte("1")})); err == nil {
		t.Error("omitted a write without force")
	}
	r.decide(1, false, 193)
}

func TestConcurrentOncesRepeatNoWrite(t *testing.T) {
	t.Parallel()
	r := startReplay(t, `return Promise.all([ctx.once("a", async () => { await 0; w(1, 9, 3) }), ctx.once("b", async () => { await 0 })])`)
	r.decide(2, true, 19)
	r.decide(1, false, 19)
	r.decide(1, true, 19)
	r.decide(1, true, 193)
	unresolved(t, r.Node, 0)
}

func TestBulkResendSkipsAnUnrecordedWrite(t *testing.T) {
	t.Parallel()
	r, ctx := startReplay(t, `w(9)`), t.Context()
	if _, err := r.API.Call(ctx, outcomeapi.ReleaseOnce, wire.WithBody(outcomeapi.OnceDecision{Key: onceRecords(t, r.Node, true, 1)[0].Key, NoResend: true})); err != nil {
		t.Fatal(err)
	}
	out, err := r.API.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{Query: &messageapi.MessageQuery{Unresolved: true}}))
	if err != nil || r.received.Load() != 9 || !strings.Contains(out.Items[0].Error, "by its ID") {
		t.Fatalf("by filter: %+v, %v", out, err)
	}
	if out, err = r.API.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{out.Items[0].ID}})); err != nil || r.received.Load() != 99 || !out.Items[0].MayRepeat {
		t.Errorf("by ID: %+v, %v", out, err)
	}
}

func TestLimitsRepeatNoWriteOfAJob(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	partner := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "3600")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	t.Cleanup(partner.Close)
	r := &replayRig{Node: nodetest.Start(t, nodetest.Options{})}
	writes := countingDevice(t, r.Node, true)
	r.deploy("plc", `w(1); ctx.conn.http("api").post("/"); ctx.conn.http("api").post("/")`)
	r.Apply(`{kind: job, name: j, spec: {at: "2999-01-01 00:00", service: replay, timeout: 1m, retries: 1, backoff: 1s}}`)
	for code, limit := range map[string]string{"outgoing_rate_limited": "rate_limit: {requests: 1, per: 1h}, wait_throttled: false", "outgoing_throttled": ""} {
		r.Apply(fmt.Sprintf("{kind: outgoing, name: api, spec: {url: %q, allow: [127.0.0.1], ping_every: 0s, %s}}", partner.URL, limit))
		run, err := r.API.Call(t.Context(), jobapi.RunJobOp, wire.WithNameAndBody("j", jobapi.RunJob{}))
		if err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "the run fails with "+code, func() bool {
			now, err := r.API.Call(t.Context(), jobapi.ShowRun, wire.ID{ID: run.ID})
			return err == nil && now.State == "failed" && strings.Contains(now.Reason, code)
		})
		if got := writes.Swap(0); got != 1 {
			t.Errorf("%s: got %d writes, want 1", code, got)
		}
	}
}
