package tests_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/topicapi"
)

const throttledTS = `import { service, t } from "@signalbox/sdk";
export const pay = service({ name: "pay", input: t.string(), handle(ctx, id) {
  ctx.once("audit/" + id, () => ctx.conn.file("inbox").write({ path: "audit/" + id, text: id })); // a restart does not repeat it
  return ctx.once(id, () => ctx.conn.http("api").post("/" + id, { json: 1 }).status);
}});
export const forward = service({ name: "forward", input: t.string(), handle(ctx, id) {
  return ctx.conn.http("api").post("/" + id, { json: 1 }).status;
}});
export const careless = service({ name: "careless", input: t.string(), handle(ctx, id) {
  ctx.conn.http("api").post("/before", { json: 1 }); return ctx.once(id, () => ctx.conn.http("api").post("/" + id, { json: 1 }).status);
}});
export const drop = service({ name: "drop", input: t.string(), handle(ctx, id) {
  ctx.conn.file("inbox").write({ path: id + ".json", text: JSON.stringify(id) });
}});
`

// throttlingAPI records the paths of the requests that it accepts and rejects.
type throttlingAPI struct {
	reject func(path string) (retryAfter string, rejected bool) // called with mu held

	mu                 sync.Mutex
	accepted, rejected []string
}

func (a *throttlingAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	retryAfter, rejected := a.reject(r.URL.Path)
	if !rejected {
		a.accepted = append(a.accepted, r.URL.Path)
		return
	}
	a.rejected = append(a.rejected, r.URL.Path)
	w.Header().Set("Retry-After", retryAfter)
	w.WriteHeader(http.StatusTooManyRequests)
}

func (a *throttlingAPI) counts() (accepted, rejected int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.accepted), len(a.rejected)
}

// serve returns a function that defines the connection with additional settings.
func (a *throttlingAPI) serve(t *testing.T, n *nodetest.Node) (connect func(settings string)) {
	t.Helper()
	server := httptest.NewServer(a)
	t.Cleanup(server.Close)
	n.Apply("{kind: outgoing, name: inbox, spec: {type: folder, folder: {root: inbox}}}")
	n.Deploy("shop", throttledTS)
	return func(settings string) {
		n.Apply(fmt.Sprintf("{kind: outgoing, name: api, spec: {url: %q, allow: [127.0.0.1], ping_every: 0s, %s}}", server.URL, settings))
	}
}

// Each payment is rejected once, and then charged once, although its channel allows one attempt.
func TestThrottledPaymentsAreChargedOnce(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	retryAfter := map[string]string{"/async": "31536000", "/file": "Fri, 01 Jan 2100 00:00:00 GMT", "/past": "Sat, 01 Jan 2000 00:00:00 GMT", "/nonsense": "NaN"}
	partner := &throttlingAPI{}
	partner.reject = func(path string) (string, bool) { return retryAfter[path], !slices.Contains(partner.rejected, path) }
	n := nodetest.Start(t, nodetest.Options{})
	connect := partner.serve(t, n)
	connect("rate_limit: {requests: 100}")
	n.Apply(`
- {kind: channel, name: sync, spec: {method: POST, path: /sync, service: pay}}
- {kind: channel, name: async, spec: {method: POST, path: /async, service: pay, async: true, attempts: 1}}
- {kind: channel, name: drop, spec: {method: POST, path: /file, service: drop}}
- {kind: channel, name: file, spec: {transport: file, connection: inbox, service: pay, attempts: 1, file: {settle: 0s, every: 50ms}}}`)
	for i, id := range []string{"async", "file"} {
		if a := n.Do("POST", "/"+id, `"`+id+`"`); a.Status/100 != 2 {
			t.Fatalf("%s: got %d %s", id, a.Status, a.Body)
		}
		testkit.Eventually(t, id+" is throttled", func() bool {
			consumers, _ := n.API.Call(t.Context(), channelapi.ListConsumers, wire.None{})
			all, _ := n.API.List(t.Context(), statusapi.ListConnections, statusapi.ListConnectionsInput{})
			return strings.Contains(fmt.Sprint(consumers), "api is throttled") && len(all) > 0 && time.Until(all[0].ThrottledUntil) > time.Hour
		})
		if a := n.Do("POST", "/sync", `"past"`); a.Status != 503 || !strings.Contains(a.Body, "outgoing_throttled") {
			t.Errorf("a synchronous call during the hold got %d %s", a.Status, a.Body)
		}
		connect("description: " + id) // ends the hold
		testkit.Eventually(t, id+" is charged", func() bool { accepted, _ := partner.counts(); return accepted == i+1 })
	}
	for _, id := range []string{"past", "nonsense", "async", "file"} {
		if a := n.Do("POST", "/sync", `"`+id+`"`); strings.TrimSpace(a.Body) != "200" {
			t.Errorf("%s: got %d %s, want the partner's status 200", id, a.Status, a.Body)
		}
	}
	if accepted, rejected := partner.counts(); accepted != 4 || rejected != 4 {
		t.Errorf("%d requests were accepted and %d rejected, want 4 each", accepted, rejected)
	}
}

func TestThrottlingAfterAnUnprotectedWrite(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	partner := &throttlingAPI{reject: func(path string) (string, bool) { return "3600", path != "/before" }}
	n := nodetest.Start(t, nodetest.Options{})
	partner.serve(t, n)("")
	n.Apply(`
- {kind: channel, name: sync, spec: {method: POST, path: /sync, service: forward}}
- {kind: channel, name: async, spec: {method: POST, path: /async, service: careless, async: true, attempts: 1}}`)
	n.Do("POST", "/async", `"a"`)
	testkit.Eventually(t, "the hold", func() bool { _, rejected := partner.counts(); return rejected > 0 })
	for range 6 {
		n.Do("POST", "/sync", `"b"`)
	}
	testkit.Succeeds(t, func() error {
		status, err := n.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		if text := fmt.Sprint(status.Health, err); !strings.Contains(text, "careless") || !strings.Contains(text, "forward") || strings.Contains(text, "error-rate") {
			return fmt.Errorf("got %s, want unresolved messages of both services and no error rate", text)
		}
		return nil
	})
	if refs, err := n.API.List(t.Context(), definitionapi.ListReferences, definitionapi.Key{Kind: "outgoing", Name: "api"}); len(refs) != 3 {
		t.Errorf("got the references %v and %v, want each of three lines once", refs, err)
	}
}

func TestPaceOfARateLimitedBacklog(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const messages, limit = 3000, 50
	var times []time.Time
	partner := &throttlingAPI{reject: func(string) (string, bool) { // a sliding window, which allows no burst
		if len(times) >= limit && time.Since(times[len(times)-limit]) < time.Second {
			return "1", true
		}
		times = append(times, time.Now())
		return "", false
	}}
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"name": "n0"}})
	join := func(name string) *nodetest.Node {
		return nodetest.Join(t, name, n.JoinToken(joinapi.CreateJoinToken{}).Token)
	}
	kittest.AwaitMembers(t, n, join("n1"), join("n2"))
	partner.serve(t, n)(fmt.Sprintf("rate_limit: {requests: %d}", limit))
	for i := range 3 {
		n.Apply(fmt.Sprintf("{kind: channel, name: n%d, spec: {transport: topic, topic: {name: n%[1]d}, nodes: n%[1]d, service: forward, attempts: 1, max_in_flight: 8}}", i))
	}
	for i := range messages {
		if _, err := n.API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody(fmt.Sprint("n", i%3), topicapi.Publish{Body: fmt.Appendf(nil, `"%d"`, i)})); err != nil {
			t.Fatal(err)
		}
	}
	for want := limit; want <= messages; want += limit { // a dead letter would never arrive
		testkit.Eventually(t, fmt.Sprint(want, " messages are delivered"), func() bool { accepted, _ := partner.counts(); return accepted >= want })
	}
	accepted, rejected := partner.counts()
	rate, distinct := (messages-1)/times[messages-1].Sub(times[0]).Seconds(), len(slices.Compact(slices.Sorted(slices.Values(partner.accepted))))
	testkit.Report(t, testkit.Measured("deliveries to a throttling partner", rate, "/s").Against("its limit", limit).AtLeast(0.9))
	testkit.Report(t, testkit.Measured("rejected requests", 100*float64(rejected)/messages, "%").Under(1))
	if distinct != messages {
		t.Errorf("got %d distinct messages among %d, want %d", distinct, accepted, messages)
	}
}
