package tests_test

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/topicapi"
)

const webhookServices = `import { service } from "@signalbox/sdk";
export const book = service({ name: "hook.book", handle(ctx, id: string) {
  if (!ctx.conn.http("ledger").put("/" + id, { json: id, gzip: true }).ok) throw new Error("declined");
} });
`

const webhookDefinitions = `kind: security
name: shop
spec: {type: hmac, hmac: {secret: whsec_b2xk}}
---
kind: security
name: ours
spec: {type: hmac, hmac: {secret: whsec_b3Vycw==}}
---
kind: outgoing
name: ledger
spec: {url: %q, allow: [127.0.0.0/8], security: ours}
---
kind: channel
name: sync
spec: {method: POST, path: "/sync/{any}", service: hook.book, security: [shop]}
---
kind: channel
name: async
spec: {method: POST, path: "/async/{any}", service: hook.book, security: [shop], async: true}
`

func standardSignature(key, id, timestamp, body string) string {
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write([]byte(id + "." + timestamp + "." + body))
	return "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
}

// webhookLedger books signed requests. It fails the first attempts of "declined" and "retried", and holds "slow".
type webhookLedger struct {
	started, release chan struct{}

	mu     sync.Mutex
	ids    map[string][]string // delivery IDs by entry
	booked []string
}

func (l *webhookLedger) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	entry, id := r.URL.Path[1:], r.Header.Get("Webhook-Id")
	if r.Method != http.MethodPut || r.Header.Get("Webhook-Signature") != standardSignature("ours", id, r.Header.Get("Webhook-Timestamp"), string(body)) {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	if entry == "slow" {
		l.started <- struct{}{}
		<-l.release
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ids[entry] = append(l.ids[entry], id)
	if status := map[string]int{"declined": 402, "retried": 503}[entry]; status != 0 && len(l.ids[entry]) == 1 {
		w.WriteHeader(status)
		return
	}
	l.booked = append(l.booked, entry)
}

// testWebhook has its ID as its body. By default, it is signed now, with the key "old".
type testWebhook struct {
	path, id, key string
	age           time.Duration
}

func (h testWebhook) send(t *testing.T, n *nodetest.Node) string {
	body, at := strconv.Quote(h.id), strconv.FormatInt(time.Now().Add(-h.age).Unix(), 10)
	a, err := nodetest.TryDo(t.Context(), "POST", n.Traffic+h.path, body, "Content-Type", "application/json", "Idempotency-Key", n.Name,
		"Webhook-Id", h.id, "Webhook-Timestamp", at, "Webhook-Signature", standardSignature(cmp.Or(h.key, "old"), h.id, at, body))
	return fmt.Sprintf("%d %s %v", a.Status, a.Body, err)
}

func (h testWebhook) want(t *testing.T, n *nodetest.Node, status, text string) {
	t.Helper()
	if got := h.send(t, n); !strings.HasPrefix(got, status) || !strings.Contains(got, text) {
		t.Errorf("%+v: got %s, want %s with %s", h, got, status, text)
	}
}

func TestSignedWebhooksAcrossNodes(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	l := &webhookLedger{started: make(chan struct{}, 9), release: make(chan struct{}), ids: map[string][]string{}}
	a := nodetest.Start(t, nodetest.Options{})
	a.Deploy("hook", webhookServices)
	a.Apply(fmt.Sprintf(webhookDefinitions, kittest.Serve(t, l)))
	b := nodetest.Join(t, "b", a.JoinToken(joinapi.CreateJoinToken{}).Token)
	kittest.AwaitMembers(t, a, b)
	testkit.Eventually(t, "the channels on b", func() bool { // a GET is routed, but calls nothing
		return b.Do("GET", "/sync/a", "").Status == http.StatusMethodNotAllowed
	})
	const duplicate = `"duplicate":true`

	testWebhook{path: "/async/a", id: "stored", key: "new"}.want(t, a, "401", "does not match")
	testWebhook{path: "/async/a", id: "stale", age: time.Hour}.want(t, a, "401", "clocks")
	testWebhook{path: "/sync/a", id: "declined"}.want(t, a, "500", "")
	testWebhook{path: "/sync/a", id: "declined"}.want(t, b, "200", "")
	testWebhook{path: "/sync/a", id: "retried"}.want(t, b, "200", "")

	slow := testWebhook{path: "/sync/a", id: "slow"}
	var first sync.WaitGroup
	first.Go(func() { slow.want(t, a, "200", "") })
	testkit.Eventually(t, "the first attempt", func() bool { return len(l.started) > 0 })
	slow.want(t, b, "503", "delivery_in_progress")
	close(l.release)
	first.Wait()
	testWebhook{path: "/async/a", id: "stored"}.want(t, a, "202", `"duplicate":false`)

	b.Apply("kind: security\nname: shop\nspec: {type: hmac, hmac: {secret: whsec_bmV3, previous_secret: whsec_b2xk}}")
	slow.key = "new"
	testkit.Eventually(t, "the new key", func() bool { return strings.Contains(slow.send(t, a), duplicate) })
	for _, key := range []string{"old", "new"} {
		testWebhook{path: "/sync/b", id: "declined", key: key}.want(t, a, "200", duplicate)
		testWebhook{path: "/async/b", id: "stored", key: key}.want(t, b, "202", duplicate)
	}
	testWebhook{path: "/async/a", id: "last", key: "new"}.want(t, b, "202", "")
	testkit.Succeeds(t, func() error {
		l.mu.Lock()
		defer l.mu.Unlock()
		if want := []string{"declined", "retried", "slow", "stored", "last"}; !slices.Equal(l.booked, want) {
			return fmt.Errorf("booked %q, want %q", l.booked, want)
		}
		if ids := l.ids["retried"]; ids[0] != ids[1] || ids[0] == l.ids["slow"][0] {
			return fmt.Errorf("got the delivery IDs %q, want one for each call", l.ids)
		}
		return nil
	})
}

func TestDeliveriesSurviveAChangeOfAsync(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	l := &webhookLedger{ids: map[string][]string{}}
	n := nodetest.Start(t, nodetest.Options{})
	n.Deploy("hook", webhookServices)
	n.Apply(fmt.Sprintf(webhookDefinitions, kittest.Serve(t, l)))
	testWebhook{path: "/sync/a", id: "declined"}.want(t, n, "500", "")
	ids := []string{"first", "declined", "third", "fourth"}
	for i, status := range []string{"200", "202", "200", "202"} {
		n.Apply(fmt.Sprintf("{kind: channel, name: sync, spec: {method: POST, path: /hook, service: hook.book, security: [shop], async: %t}}", status == "202"))
		for _, id := range slices.Repeat(ids[:i], 2) {
			testWebhook{path: "/hook", id: id}.want(t, n, status, `"duplicate":true`)
		}
		testWebhook{path: "/hook", id: ids[i]}.want(t, n, status, "")
		testkit.Eventually(t, fmt.Sprint("the ledger has exactly ", ids[:i+1]), func() bool {
			l.mu.Lock()
			defer l.mu.Unlock()
			return slices.Equal(l.booked, ids[:i+1])
		})
		testkit.Eventually(t, "no message waits", func() bool {
			all, err := n.API.List(t.Context(), topicapi.ListSubscriptions, wire.None{})
			return err == nil && !slices.ContainsFunc(all, func(s topicapi.Subscription) bool { return s.Depth > 0 })
		})
	}
}

func TestSignedWebSocketWarns(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	n.Deploy("hook", webhookServices)
	const socket = "{kind: channel, name: live, spec: {path: /live, service: hook.book, upgrade: websocket, security: [%s]}}"
	const signed = "{kind: security, name: %s, spec: {type: hmac, hmac: {secret: whsec_b2xk}}}"
	n.Apply(fmt.Sprintf("[{kind: security, name: key, spec: {type: apikey, key: s3cret-s3cret-s3cret}}, "+signed+", "+socket+"]", "shop", "key"))
	for text, want := range map[string]int{
		fmt.Sprintf(socket, "key"): 0, fmt.Sprintf(socket, "shop"): 1, fmt.Sprintf(signed, "key"): 1, fmt.Sprintf(signed, "new"): 0,
		fmt.Sprintf("["+signed+", "+socket+"]", "key", "key"): 1,
	} {
		plan, err := n.API.Call(t.Context(), projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: []projectapi.Document{{Name: "a.yaml", Text: text}}}))
		if err != nil || strings.Count(fmt.Sprint(plan.Warnings), "cannot authenticate a WebSocket") != want {
			t.Errorf("%s: got %q and %v, want %d warnings", text, plan.Warnings, err, want)
		}
	}
}
