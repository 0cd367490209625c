package components_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/topicapi"
)

const getPath = "/pubsub/messages/get"

// definitions returns the API's channels, credentials whose password is NAME-password, and the clients ann and bob.
func definitions() string {
	var all []string
	for name, path := range map[string]string{
		"publish": "/pubsub/topic/{topic_name}", "get-messages": getPath,
		"subscribe": "/pubsub/subscribe/topic/{topic_name}", "unsubscribe": "/pubsub/unsubscribe/topic/{topic_name}",
		"v3.topic": "/zato/pubsub/topic/{topic_name...}", "v3.subscribe": "/zato/pubsub/subscribe/topic/{topic_name...}",
	} {
		all = append(all, fmt.Sprintf("{kind: service, name: zato.pubsub.%s, spec: {engine: go}}", name),
			fmt.Sprintf("{kind: channel, name: %s, spec: {method: ANY, path: %q, service: zato.pubsub.%[1]s, body: json, max_body: 4MiB, pass_authorization: true}}", name, path))
	}
	for _, name := range []string{"ann", "bob", "eve"} {
		all = append(all, fmt.Sprintf("{kind: security, name: %s, spec: {username: %[1]s, password: %[1]s-password}}", name))
	}
	return strings.Join(append(all, pubsub("ann", `publish: ["orders.*", "/shop/*", "zato.**"], deny_publish: [orders.closed]`), pubsub("bob", bobSpec)), "\n---\n")
}

const bobSpec = `subscribe: ["orders.**", "/shop/*"], topics: [orders.new]`

func pubsub(name, spec string) string {
	return fmt.Sprintf("{kind: pubsub, name: %s, spec: {security: %[1]s, %s}}", name, spec)
}

func login(user string) []string {
	name, password, wrong := strings.Cut(user, ":")
	if !wrong {
		password = name + "-password"
	}
	return []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte(name+":"+password))}
}

type site struct{ *nodetest.Node }

func start(t *testing.T, o nodetest.Options) site {
	t.Helper()
	n := nodetest.Start(t, o)
	n.Apply(definitions())
	return site{n}
}

func (s site) want(user, request, body string, status int, text string) nodetest.Answer {
	s.T.Helper()
	method, path, ok := strings.Cut(request, " ")
	if !ok {
		method, path = "POST", request
	}
	a := s.Do(method, path, body, login(user)...)
	if a.Status != status || !strings.Contains(a.Body, text) {
		s.T.Fatalf("%s: %s %.100s: got %d %.500s, want %d %s", user, request, body, a.Status, a.Body, status, text)
	}
	return a
}

func (s site) publish(topic string, data ...string) {
	s.T.Helper()
	for _, one := range data {
		s.want("ann", "/pubsub/topic/"+topic, `{"data":`+one+`}`, 200, `"is_ok":true`)
	}
}

type page struct {
	Count    int `json:"message_count"`
	Messages []struct {
		Data json.RawMessage
		Meta map[string]any
	}
}

func (p page) data() (all []string) {
	for _, m := range p.Messages {
		all = append(all, string(m.Data))
	}
	return all
}

// pull checks the data of bob's next messages.
func (s site) pull(body string, want ...string) (p page) {
	s.T.Helper()
	a := s.want("bob", getPath, body, 200, `"messages":[`)
	if err := json.Unmarshal([]byte(a.Body), &p); err != nil || p.Count != len(want) || !slices.Equal(p.data(), want) {
		s.T.Fatalf("pulled %.500s, %v; want %.100q", a.Body, err, want)
	}
	return p
}

func TestPublishAndPull(t *testing.T) {
	t.Parallel()
	s := start(t, nodetest.Options{})
	s.pull("")
	var sent struct {
		ID     string `json:"msg_id"`
		Status string
	}
	a := s.want("ann", "/pubsub/topic/Orders.New", `{"data":{"a":[1,"ä:,\""]},"priority":"7","expiration":3600,"correl_id":"c1","ext_client_id":9,"pub_time":"2020-01-01T00:00:00"}`, 200, "")
	if err := json.Unmarshal([]byte(a.Body), &sent); err != nil || sent.Status != "200 OK" || !strings.HasPrefix(sent.ID, "zpsm.") {
		t.Fatalf("got %s, %v", a.Body, err)
	}
	s.want("bob", "HEAD "+getPath, "", 405, "")
	meta := s.pull("{}", `{"a":[1,"ä:,\""]}`).Messages[0].Meta
	for name, want := range map[string]any{
		"msg_id": sent.ID, "topic_name": "orders.new", "priority": 7.0, "expiration": 3600.0, "correl_id": "c1", "ext_client_id": "9",
		"size": 24.0, "sub_key": "bob", "pub_time_iso": "2020-01-01T00:00:00", "in_reply_to": nil,
	} {
		if meta[name] != want {
			t.Errorf("%s is %v, want %v", name, meta[name], want)
		}
	}
	if !strings.Contains(fmt.Sprint(meta["time_since_pub"]), " days, ") || !strings.HasSuffix(fmt.Sprint(meta["recv_time_iso"]), "+00:00") {
		t.Errorf("the times are %v", meta)
	}
	s.pull("")

	s.publish("orders.new", `1`, `"text"`, `"{\"b\":2}"`, `12345678901234567890`, `5,"priority":9`, `6,"priority":0`, `7,"priority":99`)
	s.pull(`{"max_messages":2}`, `5`, `1`)
	s.want("bob", getPath, `{"max_len":3}`, 200, "the next message has 4 bytes")
	s.pull(`{"max_len":11}`, `"text"`, `{"b":2}`)
	s.want("bob", "GET "+getPath+"?max_messages=1", "", 200, `"data":12345678901234567890`)
	s.pull(`{"max_messages":1e9}`, `7`, `6`)

	if _, err := s.API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("orders.new", topicapi.Publish{Body: []byte(`"native"`)})); err != nil {
		t.Fatal(err)
	}
	s.pull("", `"native"`)
	s.want("ann", "/pubsub/topic/orders.other", `{"data":1}`, 200, "no subscription")

	s.Apply(pubsub("bob", bobSpec+", max_messages: 1"))
	s.publish("orders.new", "1")
	if full := s.want("ann", "/pubsub/topic/orders.new", `{"data":2}`, 503, `"is_ok":false`); strings.Contains(full.Body, "bob") {
		t.Errorf("the publisher learned the subscriber's name: %s", full.Body)
	}
	s.pull("", "1")
}

func TestRejections(t *testing.T) {
	t.Parallel()
	s := start(t, nodetest.Options{})
	s.publish("orders.new", "1")
	const topic, data = "/pubsub/topic/orders.new", `{"data":2}`
	for name, c := range map[string]struct {
		user, path, body string
		status           int
		text             string
	}{
		"wrong password":      {"bob:wrong", getPath, "", 401, "Invalid credentials"},
		"unknown user":        {"carl", topic, data, 401, `"status":"401 Unauthorized"`},
		"not a client":        {"eve", getPath, "", 401, "Invalid credentials"},
		"no subscription":     {"ann", getPath, `{"sub_key":"bob"}`, 401, "No subscription found"},
		"may only subscribe":  {"bob", topic, data, 401, "Permission denied"},
		"may only publish":    {"ann", "/pubsub/subscribe/topic/orders.new", "", 401, "Permission denied"},
		"outside the pattern": {"ann", topic + ".eu", data, 401, "Permission denied"},
		"topic in the body":   {"ann", "/pubsub/topic/other", `{"data":2,"topic_name":"orders.new"}`, 401, "Permission denied"},
		"inactive topic":      {"ann", "/pubsub/topic/orders.closed", data, 403, "inactive"},
		"topic of a service":  {"ann", "/pubsub/topic/zato.s.to.signalbox.echo", data, 400, "reserved"},
		"long topic":          {"ann", topic + strings.Repeat("x", 200), data, 400, "200 bytes"},
		"topic with #":        {"ann", topic + "%23", data, 400, "without #"},
		"topic with a space":  {"ann", topic + "%20", data, 400, "spaces"},
		"no data":             {"ann", topic, `{"data":null}`, 400, "'data' element missing"},
		"malformed":           {"ann", topic, `{"data":`, 400, "JSON object"},
		"long correl_id":      {"ann", topic, `{"data":2,"correl_id":"` + strings.Repeat("x", 1001) + `"}`, 400, "1000 bytes"},
		"invalid pub_time":    {"ann", topic, `{"data":2,"pub_time":"soon"}`, 400, "ISO 8601"},
		"negative limit":      {"bob", getPath, `{"max_messages":-1}`, 400, "max_messages"},
		"limit is text":       {"bob", getPath, `{"max_len":"all"}`, 400, "max_len"},
	} {
		if a := s.Do("POST", c.path, c.body, login(c.user)...); a.Status != c.status || !strings.Contains(a.Body, c.text) || !strings.Contains(a.Body, `"is_ok":false`) {
			t.Errorf("%s: got %d %s, want %d %s", name, a.Status, a.Body, c.status, c.text)
		}
	}
	if a := s.Do("POST", getPath, ""); a.Status != 401 || a.Header.Get("WWW-Authenticate") == "" {
		t.Errorf("without credentials: got %+v", a)
	}
	s.Apply(pubsub("bob", bobSpec+", enabled: false"))
	s.want("bob", getPath, "", 401, "Invalid credentials")
	s.publish("orders.new", "3")
	s.Apply(pubsub("bob", bobSpec))
	s.pull("", "1", "3")
}

func TestSubscriptions(t *testing.T) {
	t.Parallel()
	s := start(t, nodetest.Options{})
	for range 2 {
		s.want("bob", "/pubsub/subscribe/topic/Orders.Paid", "", 200, `"sub_key":"bob"`)
	}
	s.publish("orders.paid", "1")
	s.publish("orders.new", "2")
	s.publish("orders.paid", "3")
	s.pull("", "1", "2", "3")

	// Without the permission, the messages are withheld but not lost.
	s.publish("orders.paid", "4")
	s.Apply(pubsub("bob", "topics: [orders.new], subscribed: [orders.paid]"))
	s.pull("")
	s.Apply(pubsub("bob", bobSpec+", subscribed: [orders.paid]"))
	s.pull("", "4")

	s.publish("orders.paid", "5")
	s.publish("orders.new", "6")
	s.want("ann", "/pubsub/unsubscribe/topic/orders.new", "", 200, `"is_ok":true`) // not bob's
	s.want("bob", "/pubsub/unsubscribe/topic/orders.paid", "", 200, `"is_ok":true`)
	list, err := s.API.List(t.Context(), topicapi.ListSubscriptions, wire.None{})
	if err != nil || len(list) != 1 || list[0].Channel != "pubsub/bob/orders.new" || list[0].Depth != 1 {
		t.Errorf("the subscriptions are %+v, %v", list, err)
	}
	s.want("bob", "/pubsub/subscribe/topic/orders.paid", "", 200, "")
	s.pull("", "6")

	var many []string
	for i := range 1000 {
		many = append(many, fmt.Sprint("t", i))
	}
	s.Apply(pubsub("bob", bobSpec+", subscribed: ["+strings.Join(many, ",")+"]"))
	s.want("bob", "/pubsub/subscribe/topic/orders.paid", "", 400, "the limit is 1000")
}

func TestVersion3(t *testing.T) {
	t.Parallel()
	s := start(t, nodetest.Options{})
	const topic, subscription = "/zato/pubsub/topic//shop/new", "/zato/pubsub/subscribe/topic//shop/new"
	s.Apply("{kind: channel, name: files, spec: {method: ANY, path: '/files/{name...}', service: signalbox.echo}}")
	for _, path := range []string{
		"/files//a", "/pubsub/topic//a", "/zato/pubsub//topic/a", "/zato/pubsub/topic/a//b", topic + "//b", topic + "/../b",
		"/zato/pubsub/topic///a", "/zato/pubsub/topic//../a", "/zato/pubsub/topic//%2e/a", "/zato/pubsub/topic//a%00",
	} {
		s.want("ann", path, `{"data":1}`, 400, "invalid_path")
	}
	s.want("bob", "PATCH "+topic, "", 400, "not subscribed")
	s.want("bob:wrong", subscription, "", 403, "")
	s.want("ann", subscription, "", 403, "")
	s.want("bob", subscription, "", 200, `"sub_key":"bob"`)
	s.want("bob", topic, `{"data":"x"}`, 403, "")
	s.want("ann", topic, `{"data":"first","expiration":0}`, 200, "msg_id")
	s.want("ann", "/zato/pubsub/topic/%2Fshop/new", `{"data":{"n":2}}`, 200, "msg_id")
	s.publish("orders.new", "1")
	// The name that a channel would use for /shop/new is another topic for clients.
	if _, err := s.API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("shop-new", topicapi.Publish{Body: []byte("1")})); err == nil {
		t.Error("shop-new has a subscription")
	}
	s.want("bob", "GET "+topic, "", 405, "PATCH")
	var got []struct {
		Data       string
		Expiration int
	}
	a := s.want("bob", "PATCH "+topic, "", 200, `"topic_name":"/shop/new"`)
	if err := json.Unmarshal([]byte(a.Body), &got); err != nil || fmt.Sprint(got) != `[{{"n": 2} 31536000} {first 31536000}]` {
		t.Errorf("got %s, %v", a.Body, err)
	}
	s.want("bob", "PATCH "+topic, "", 200, "[]")
	s.want("bob", "DELETE "+subscription, "", 200, "{}")
	s.want("bob", "PATCH "+topic, "", 400, "not subscribed")
}

func TestPushAndResend(t *testing.T) {
	t.Parallel()
	var accepts atomic.Bool
	received := make(chan string, 10)
	partner := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodHead { // a health check
			return
		}
		body, _ := io.ReadAll(r.Body)
		if !accepts.Load() {
			w.WriteHeader(http.StatusNotFound)
		}
		received <- r.Method + " " + r.URL.Path + " " + string(body)
	}))
	defer partner.Close()
	s := start(t, nodetest.Options{})
	s.Apply(fmt.Sprintf(`{kind: service, name: zato.pubsub.push, spec: {engine: go}}
---
{kind: outgoing, name: erp, spec: {url: "%s/hook", allow: [127.0.0.0/8]}}
---
{kind: channel, name: push, spec: {transport: topic, topic: {name: Orders.New, push_to: erp}, service: zato.pubsub.push, attempts: 2, backoff: 10ms}}`, partner.URL))
	s.publish("orders.new", `{"n":1},"priority":8`)
	s.pull("", `{"n":1}`)
	var id string
	nodetest.Eventually(t, func() error {
		found, err := s.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true})
		if err != nil || len(found.Items) != 1 || len(received) != 2 {
			return fmt.Errorf("after %d attempts, the unresolved messages are %+v, %w", len(received), found.Items, err)
		}
		id = found.Items[0].ID
		return nil
	})
	accepts.Store(true)
	if out, err := s.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{id}})); err != nil || out.Items[0].Outcome != "done" {
		t.Fatalf("the resend returned %+v, %v", out, err)
	}
	first := <-received
	for _, part := range []string{"POST /hook {", `"data":"{\"n\": 1}"`, `"priority":8`, `"publisher":"ann"`, `"topic_name":"orders.new"`, `"msg_id":"zpsm.`} {
		if !strings.Contains(first, part) {
			t.Errorf("%s lacks %s", first, part)
		}
	}
	if <-received; <-received != first {
		t.Errorf("the resent message differs from %s", first)
	}
}

func TestPushInTheFormatOfVersion3(t *testing.T) {
	t.Parallel()
	received := make(chan string, 10)
	partner := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); len(body) > 0 {
			received <- r.Method + " " + string(body)
		}
	}))
	defer partner.Close()
	s := start(t, nodetest.Options{})
	s.Apply(fmt.Sprintf(`{kind: service, name: zato.pubsub.push, spec: {engine: go}}
---
{kind: outgoing, name: erp, spec: {url: %q, allow: [127.0.0.0/8]}}
---
{kind: channel, name: a, spec: {transport: topic, topic: {name: shop-a, push_to: erp}, service: zato.pubsub.push, zato: {push: v3-list}}}
---
{kind: channel, name: b, spec: {transport: topic, topic: {name: shop-b, push_to: erp}, service: zato.pubsub.push, zato: {push: v3, method: PUT}}}`, partner.URL))
	for topic, want := range map[string]string{"/shop/a": "POST [{", "/shop/b": "PUT {"} {
		s.want("ann", "/zato/pubsub/topic/"+topic, `{"data":"x"}`, 200, "msg_id")
		testkit.Eventually(t, "the message is pushed", func() bool { return len(received) > 0 })
		if got := <-received; !strings.HasPrefix(got, want) || !strings.Contains(got, `"data":"x"`) || !strings.Contains(got, `"topic_name":"`+topic+`"`) {
			t.Errorf("%s: got %s", topic, got)
		}
	}
}

// postDespiteStalls retries a request that failed during an election, which a busy machine can cause. A failure
// is final unless the node has waited for a leader or knows that it has none.
func (s site) postDespiteStalls(user, path, body string) (a nodetest.Answer) {
	s.T.Helper()
	const leaderWait = 5 * time.Second
	stalled := false
	testkit.Eventually(s.T, "the ODB has a leader", func() bool {
		began, away := time.Now(), s.Health().ODBAway
		a = s.Do("POST", path, body, login(user)...)
		stalled = stalled || away || time.Since(began) >= leaderWait
		return a.Status < http.StatusInternalServerError || !stalled
	})
	return a
}

// Subscriptions apply on all nodes at once and survive a restart, and concurrent pulls return each message once.
func TestReplicatedNodes(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	testkit.Sequential(t)
	t.Parallel()
	first := start(t, nodetest.Options{Deaf: true, Settings: map[string]string{"odb": "replicated", "network": "bench"}})
	token := first.JoinToken(joinapi.CreateJoinToken{Uses: 2}).Token
	nodes := []site{first, {nodetest.Join(t, "second", token)}, {nodetest.Join(t, "third", token)}}
	ready := func() {
		for _, n := range nodes {
			nodetest.Eventually(t, func() error {
				g, err := n.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
				if a := n.Do("POST", "/pubsub/unsubscribe/topic/none", "", login("bob")...); err == nil && (!g.Majority || g.Spare != 1 || a.Status != 200) {
					err = fmt.Errorf("%s sees %+v and responds %+v", n.Name, g, a)
				}
				return err
			})
		}
	}
	ready()
	var wg sync.WaitGroup
	for i, n := range nodes {
		wg.Go(func() {
			if a := n.postDespiteStalls("bob", fmt.Sprint("/pubsub/subscribe/topic/orders.t", i), ""); a.Status != 200 {
				t.Errorf("a concurrent subscription got %+v", a)
			}
		})
	}
	wg.Wait()
	var want []string
	for i := range 30 {
		want = append(want, fmt.Sprint(10+i))
		a := nodes[i/10].postDespiteStalls("ann", fmt.Sprint("/pubsub/topic/orders.t", i%3), `{"data":`+want[i]+`}`)
		if a.Status != 200 || !strings.Contains(a.Body, `"is_ok":true`) {
			t.Fatalf("a publication got %+v", a)
		}
	}
	if err := nodes[1].Stop(); err != nil {
		t.Fatal(err)
	}
	nodes[1] = site{nodetest.Start(t, nodetest.Options{Dir: nodes[1].Dir})}
	ready()
	got := make([][]string, len(nodes))
	for i, n := range nodes {
		wg.Go(func() {
			for more := true; more; {
				var p page
				a := n.postDespiteStalls("bob", getPath, `{"max_messages":2}`)
				if err := json.Unmarshal([]byte(a.Body), &p); err != nil || a.Status != 200 {
					t.Errorf("a concurrent pull got %+v", a)
				}
				got[i], more = append(got[i], p.data()...), p.Count > 0
			}
		})
	}
	wg.Wait()
	if all := slices.Sorted(slices.Values(slices.Concat(got...))); !slices.Equal(all, want) {
		t.Errorf("the nodes returned %v, want each of %v once", got, want)
	}
	nodes[2].Apply(pubsub("ann", "publish: []"))
	first.want("ann", "/pubsub/topic/orders.new", `{"data":1}`, 401, "Permission denied")
}

func TestBacklogSurvivesRestore(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := start(t, nodetest.Options{})
	s.want("bob", "/pubsub/subscribe/topic/orders.paid", "", 200, "")
	s.publish("orders.paid", "1", "2")
	s.pull(`{"max_messages":1}`, "1")
	const passphrase = "a long passphrase"
	var backup bytes.Buffer
	if _, err := s.API.Backup(t.Context(), passphrase, &backup); err != nil {
		t.Fatal(err)
	}
	file, dir := filepath.Join(t.TempDir(), "backup.sbx"), filepath.Join(t.TempDir(), "node")
	if err := os.WriteFile(file, backup.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	values := map[string]string{"name": "restored", "traffic": "127.0.0.1:0", "control": "127.0.0.1:0", "gossip": "127.0.0.1:0", "announce": "false"}
	if _, err := recovery.Restore(t.Context(), recovery.RestoreConfig{File: file, Passphrase: passphrase, Dir: dir, Values: values}); err != nil {
		t.Fatal(err)
	}
	site{nodetest.Start(t, nodetest.Options{Dir: dir})}.pull("", "2")
}
