package components_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/topicapi"
)

const services = `import { service, t } from "@signalbox/sdk";
export const publish = service({ name: "t.publish", handle: (ctx, { topic, body, ...options }: any) => ctx.publish(topic, body, options) });
const forward = (ctx: any, input: any) => {
  const { cid, message, http, user } = ctx;
  const r = ctx.conn.http("partner").post("/", { json: { input, cid, message, http, user } });
  if (!r.ok) throw new Error("the partner failed");
};
export const any = service({ name: "t.forward", handle: forward });
export const once = service({ name: "t.once", handle: (ctx, { key }: any) => (key ? ctx.once(key, () => 1) : 0) });
export const hook = service({ name: "t.hook", input: t.object({ n: t.int(), shop: t.string() }), handle: forward });
`

// report is what the services send to the partner.
type report struct {
	Input   struct{ N int }
	CID     string
	Message struct {
		ID, Source string
		Attempt    int
		Topic      struct{ Name, Key string }
	}
	HTTP *struct {
		Path            string
		Params, Headers map[string]string
	}
	User        *struct{ Name string }
	Traceparent string
}

// partner records the reports that it accepts.
type partner struct {
	failing atomic.Bool
	mu      sync.Mutex
	reports []report
}

// deployServices deploys the services, their partner, the channel POST /publish and more definitions.
func deployServices(t *testing.T, n *nodetest.Node, more string) *partner {
	t.Helper()
	p := &partner{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		r := report{Traceparent: req.Header.Get("Traceparent")}
		if json.NewDecoder(req.Body).Decode(&r) != nil || p.failing.Load() {
			w.WriteHeader(http.StatusConflict)
			return
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.reports = append(p.reports, r)
	}))
	t.Cleanup(server.Close)
	pkg := api.NewPackage("t", map[string][]byte{"main.ts": []byte(services)})
	nodetest.Eventually(t, func() error {
		_, err := n.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}}))
		return err
	})
	applyWithRetries(t, n, fmt.Sprintf(`kind: outgoing
name: partner
spec: {type: http, url: %q, allow: [127.0.0.0/8]}
---
kind: channel
name: publish
spec: {method: POST, path: /publish, service: t.publish}
---
%s`, server.URL, more))
	return p
}

// applyWithRetries outlasts an election, during which a replicated ODB is unavailable.
func applyWithRetries(t *testing.T, n *nodetest.Node, yaml string) {
	t.Helper()
	nodetest.Eventually(t, func() error {
		_, err := n.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "test.yaml", Text: yaml}}}))
		return err
	})
}

// await returns the first report of each message of a channel, once there are n.
func (p *partner) await(t *testing.T, channel string, n int) (first []report) {
	t.Helper()
	nodetest.Eventually(t, func() error {
		p.mu.Lock()
		defer p.mu.Unlock()
		first = nil
		for _, r := range p.reports {
			if r.Message.Source == channel && !slices.ContainsFunc(first, func(o report) bool { return o.Message.ID == r.Message.ID }) {
				first = append(first, r)
			}
		}
		if len(first) != n {
			return fmt.Errorf("%s has delivered %d messages, want %d", channel, len(first), n)
		}
		return nil
	})
	return first
}

func awaitSubscription(t *testing.T, n *nodetest.Node, channel string, ok func(topicapi.Subscription) bool) {
	t.Helper()
	nodetest.Eventually(t, func() error {
		s, err := subscription(t.Context(), n.API, channel)
		if err == nil && !ok(s) {
			err = fmt.Errorf("the subscription is %+v", s)
		}
		return err
	})
}

// resendOne resends the only unresolved message.
func resendOne(t *testing.T, n *nodetest.Node) {
	t.Helper()
	var id string
	nodetest.Eventually(t, func() error {
		page, err := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true})
		if err != nil || len(page.Items) != 1 {
			return fmt.Errorf("the unresolved messages are %+v, %w; want one", page.Items, err)
		}
		id = page.Items[0].ID
		return nil
	})
	if out, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{id}})); err != nil || len(out.Items) != 1 || out.Items[0].Outcome != "done" {
		t.Fatalf("the resend returned %+v, %v", out, err)
	}
}

const (
	traceID     = "4bf92f3577b34da6a3ce929d0e0e4736"
	traceparent = "00-" + traceID + "-00f067aa0ba902b7-01"
)

func TestPublishFromService(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	const shipping = "kind: channel\nname: shipping\nspec: {transport: topic, topic: {name: orders}, service: t.forward, enabled: %v}\n"
	p := deployServices(t, n, "kind: channel\nname: billing\nspec: {transport: topic, topic: {name: orders}, service: t.forward}\n---\n"+fmt.Sprintf(shipping, false))
	const order = `{"topic":"orders","body":{"n":1},"id":"order-1","key":"c7"}`
	first, second := n.Do("POST", "/publish", order, "Traceparent", traceparent), n.Do("POST", "/publish", order)
	if first.Body != `{"id":"order-1","duplicate":false}` || second.Body != `{"id":"order-1","duplicate":true}` {
		t.Fatalf("got %+v, then %+v", first, second)
	}
	got := p.await(t, "billing", 1)[0]
	if m := got.Message; m.ID != "order-1" || m.Topic.Name != "orders" || m.Topic.Key != "c7" || got.Input.N != 1 || got.HTTP != nil {
		t.Errorf("the subscriber saw %+v", got)
	}
	if got.CID != first.Header.Get("X-Correlation-Id") || !strings.Contains(got.Traceparent, traceID) {
		t.Errorf("the subscriber has the correlation ID %s and the trace %s, want the publisher's", got.CID, got.Traceparent)
	}
	awaitSubscription(t, n, "shipping", func(s topicapi.Subscription) bool { return s.State == "disabled" && s.Depth == 1 })
	n.Apply(fmt.Sprintf(shipping, true))
	p.await(t, "shipping", 1)

	if res := n.Do("POST", "/publish", `{"topic":"secret-name"}`); res.Status != 503 || !strings.Contains(res.Body, "topic.no_subscription") || strings.Contains(res.Body, "secret-name") {
		t.Errorf("got %+v, want topic.no_subscription without the topic's name", res)
	}
}

func TestAsyncChannel(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	const hook = "kind: channel\nname: hook\nspec: {method: POST, path: \"/hook/{shop}\", service: t.hook, security: [ann, bob], %s}\n"
	p := deployServices(t, n, `kind: security
name: ann
spec: {type: basic, username: ann, password: first-password}
---
kind: security
name: bob
spec: {type: basic, username: bob, password: other-password}
---
`+fmt.Sprintf(hook, "async: true, attempts: 2, backoff: 10ms"))
	post := func(user, body string, want int, headers ...string) (out topicapi.Published) {
		t.Helper()
		auth := &http.Request{Header: http.Header{}}
		auth.SetBasicAuth(user, map[string]string{"ann": "first-password", "bob": "other-password"}[user])
		res := n.Do("POST", "/hook/north", body, append(headers, "Authorization", auth.Header.Get("Authorization"))...)
		if res.Status != want || json.Unmarshal([]byte(res.Body), &out) != nil {
			t.Fatalf("%s posted %s and got %+v, want %d", user, body, res, want)
		}
		return out
	}
	post("eve", `{"n":1}`, 401)
	post("ann", `{"n":`, 400)
	post("ann", `{"n":"one"}`, 400)
	first := post("ann", "n=1", 202, "Content-Type", "application/x-www-form-urlencoded", "Idempotency-Key", "k", "Cookie", "session=1", "X-Event", "paid", "Traceparent", traceparent)
	repeated, other := post("ann", `{"n":1}`, 202, "Idempotency-Key", `"k"`), post("bob", `{"n":2}`, 202, "Idempotency-Key", "k")
	if first.Duplicate || repeated != (topicapi.Published{ID: first.ID, Duplicate: true}) || other.Duplicate || other.ID == first.ID {
		t.Errorf("got %+v, then %+v, and for another caller %+v", first, repeated, other)
	}
	post("ann", `{"n":9}`, 422, "Idempotency-Key", "k")
	check := func(got report, id string) {
		t.Helper()
		if got.Message.ID != id || got.HTTP == nil || got.User == nil {
			t.Fatalf("the service saw %+v, want the request %s", got, id)
		}
		if h := got.HTTP.Headers; got.User.Name != "ann" || got.HTTP.Params["shop"] != "north" || h["x-event"] != "paid" || h["authorization"]+h["cookie"] != "" {
			t.Errorf("the service saw %+v from %+v", got.HTTP, got.User)
		}
	}
	got := p.await(t, "hook", 2)[0]
	if check(got, first.ID); got.Input.N != 1 || !strings.Contains(got.Traceparent, traceID) {
		t.Errorf("the service saw %+v", got)
	}

	p.failing.Store(true)
	failed := post("ann", `{"n":3}`, 202, "X-Event", "paid")
	awaitSubscription(t, n, "hook", func(s topicapi.Subscription) bool { return s.DeadLetters == 1 && s.Depth == 0 })
	p.failing.Store(false)
	resendOne(t, n)
	check(p.await(t, "hook", 3)[2], failed.ID)

	p.failing.Store(true)
	n.Apply(fmt.Sprintf(hook, "async: true, backoff: 1h, topic: {max_messages: 1}"))
	post("ann", `{"n":4}`, 202)
	post("ann", `{"n":5}`, 503)
	channel, err := n.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: "hook"})
	if err == nil { // only a change of the channel itself can orphan its backlog
		channel.Spec = []byte(`{"method": "POST", "path": "/hook/{shop}", "service": "t.hook", "security": ["ann", "bob"]}`)
		_, err = n.API.UpdateDefinition(t.Context(), channel, "")
	}
	if err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, func() error {
		if problems, err := n.API.List(t.Context(), statusapi.ListProblems, wire.None{}); !strings.Contains(fmt.Sprint(problems), "no longer asynchronous") {
			return fmt.Errorf("the problems are %+v, %w", problems, err)
		}
		return nil
	})
	p.failing.Store(false)
	n.Apply(fmt.Sprintf(hook, "async: true"))
	p.await(t, "hook", 4)
}

// replicated starts three nodes that replicate the ODB.
func replicated(t *testing.T, network string, o nodetest.Options) []*nodetest.Node {
	t.Helper()
	o.Settings = map[string]string{"odb": "replicated", "network": network}
	first := nodetest.Start(t, o)
	token := first.JoinToken(joinapi.CreateJoinToken{Uses: 2}).Token
	nodes := []*nodetest.Node{first, nodetest.Join(t, "second", token), nodetest.Join(t, "third", token)}
	for _, n := range nodes {
		nodetest.Eventually(t, func() error {
			g, err := n.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
			if err == nil && (!g.Majority || g.Spare != 1 || len(g.Members) != 3) {
				err = fmt.Errorf("%s sees %+v", n.Name, g)
			}
			return err
		})
	}
	return nodes
}

// A backlog and a dead letter survive a restart, and are delivered in order. The chaos tier
// restarts every node.
func TestReplicatedRestartAndResend(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	testkit.Sequential(t)
	t.Parallel()
	nodes := replicated(t, "bench", nodetest.Options{})
	const billing = "kind: channel\nname: billing\nspec: {transport: topic, topic: {name: orders}, service: t.forward, max_in_flight: 4, backoff: 50ms, attempts: %d}\n"
	p := deployServices(t, nodes[0], fmt.Sprintf(billing, 1))
	p.failing.Store(true)
	publish := func(i int) {
		in := topicapi.Publish{Body: fmt.Appendf(nil, `{"n":%d}`, i), ID: fmt.Sprint(i), Key: fmt.Sprint(i % 4)}
		nodetest.Eventually(t, func() error {
			_, err := nodes[i%3].API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("orders", in))
			return err
		})
	}
	publish(0)
	awaitSubscription(t, nodes[1], "billing", func(s topicapi.Subscription) bool { return s.DeadLetters == 1 && s.Depth == 0 })
	applyWithRetries(t, nodes[0], fmt.Sprintf(billing, 1000))
	nodetest.Eventually(t, func() error {
		all, err := nodes[0].API.List(t.Context(), statusapi.ListNodes, wire.None{})
		if slices.ContainsFunc(all, func(n nodeapi.Node) bool { return n.Revision != nodes[0].Health().Revision }) {
			return fmt.Errorf("the nodes are %+v", all)
		}
		return err
	})
	const each = 8
	for i, n := range nodes {
		for j := range each {
			publish(1 + i*each + j)
		}
		if i != 1 && !testkit.In(testkit.Chaos) {
			continue
		}
		if err := n.Stop(); err != nil {
			t.Fatal(err)
		}
		nodes[i] = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
	}
	p.failing.Store(false)
	last := map[string]int{}
	for _, r := range p.await(t, "billing", 3*each) {
		if key := r.Message.Topic.Key; r.Input.N < last[key] {
			t.Errorf("message %d followed %d with the key %s", r.Input.N, last[key], key)
		}
		last[r.Message.Topic.Key] = r.Input.N
	}
	resendOne(t, nodes[2])
	p.await(t, "billing", 3*each+1)
	awaitSubscription(t, nodes[0], "billing", func(s topicapi.Subscription) bool { return s.DeadLetters == 0 && s.Depth == 0 })
}
