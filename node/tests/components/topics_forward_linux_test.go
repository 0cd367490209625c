package components_test

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

// The disabled subscription retains every stored message, so its depth shows duplicates.
const forwardingDefinitions = `- {kind: outgoing, name: partner, spec: {type: http, url: %q, allow: [127.0.0.0/8]}}
- {kind: channel, name: billing, spec: {transport: topic, topic: {name: orders}, service: t.forward, max_in_flight: 16}}
- {kind: channel, name: retained, spec: {transport: topic, topic: {name: orders}, service: t.forward, enabled: false}}
`

// sequences publishes ascending numbers per key, and is the partner that checks their order.
type sequences struct {
	t                  *testing.T
	confirmed, retries atomic.Int64
	delivered          atomic.Int64 // for the first time

	mu   sync.Mutex
	last map[string]int // by key
}

func (s *sequences) ServeHTTP(_ http.ResponseWriter, req *http.Request) {
	var r report
	if json.NewDecoder(req.Body).Decode(&r) != nil {
		return // a ping
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	key := r.Message.Topic.Key
	if r.Input.N > s.last[key]+1 {
		s.t.Errorf("message %d followed %d with the key %s", r.Input.N, s.last[key], key)
	}
	if r.Input.N > s.last[key] {
		s.last[key] = r.Input.N
		s.delivered.Add(1)
	}
}

// publish runs until ctx ends and its last message is confirmed.
func (s *sequences) publish(ctx context.Context, api *client.Client, key string) {
	for n := 1; ctx.Err() == nil; n++ {
		in := topicapi.Publish{Body: fmt.Appendf(nil, `{"n":%d}`, n), ID: fmt.Sprint(key, "/", n), Key: key}
		out, err := api.Call(s.t.Context(), topicapi.PublishOp, wire.WithNameAndBody("orders", in))
		if out.Duplicate {
			s.t.Errorf("the new message %s was reported as a duplicate", in.ID)
		}
		for err != nil && s.t.Context().Err() == nil {
			s.t.Logf("retrying %s: %v", in.ID, err)
			s.retries.Add(1)
			<-time.After(200 * time.Millisecond) // the publisher's backoff
			_, err = api.Call(s.t.Context(), topicapi.PublishOp, wire.WithNameAndBody("orders", in))
		}
		s.confirmed.Add(1)
	}
}

// awaitProgress waits until messages that are published from now on have been delivered.
func (s *sequences) awaitProgress(when string) {
	s.t.Helper()
	started, want := time.Now(), s.confirmed.Load()+1000
	testkit.Eventually(s.t, "messages are delivered "+when, func() bool { return s.delivered.Load() >= want })
	s.t.Logf("%s: 1,000 messages in %s, %d retries so far", when, time.Since(started), s.retries.Load())
}

func TestTopicWriterFailsOnPostgres(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	server := testservers.Postgres(t)
	dsn := url.URL{Scheme: "postgres", User: url.UserPassword(server.User, server.Password), Host: server.Address(), Path: server.Database, RawQuery: "sslmode=disable"}
	if retries := failTopicWriter(t, dsn.String()); retries > 0 {
		t.Errorf("%d publications failed", retries)
	}
}

// Publications can fail here, because the writer may also be the leader.
func TestTopicWriterFailsReplicated(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	failTopicWriter(t, "replicated")
}

// failTopicWriter publishes on two nodes while the third, their writer, fails in several ways. It returns the
// number of failed publications.
func failTopicWriter(t *testing.T, dsn string) int64 {
	t.Helper()
	testkit.NoRerun(t)
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: kittest.Binary(t), Nodes: 3, ODB: dsn, Fixed: true})
	s := &sequences{t: t, last: map[string]int{}}
	partner := httptest.NewServer(s)
	defer partner.Close()
	writer, others := subscribeFleet(t, f, partner.URL)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var publishers sync.WaitGroup
	t.Cleanup(publishers.Wait)
	for i := range 16 {
		publishers.Go(func() { s.publish(ctx, others[i%2].API, fmt.Sprint("k", i)) })
	}
	failures := func() int {
		return strings.Count(others[0].Stderr()+others[1].Stderr(), "cannot forward messages")
	}
	rotate := func(r odb.Rotation, boxes ...*nodetest.Box) {
		for _, b := range boxes {
			nodetest.Eventually(t, func() error {
				_, err := others[0].API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody(b.Name, nodeapi.SetRotation{Rotation: r}))
				return err
			})
		}
	}
	fail := func(how string, do func()) {
		rotate(odb.Draining, others...) // so that the writer also holds the lease
		s.awaitProgress("while only the writer consumes")
		rotate(odb.Online, others...)
		s.awaitProgress("while all nodes are online")
		before := failures()
		do()
		s.awaitProgress("while the writer is " + how)
		if failures() == before {
			t.Errorf("no batch was forwarded to the writer that is %s", how)
		}
	}

	s.awaitProgress("before any failure")
	rotate(odb.Draining, writer)
	s.awaitProgress("while the writer is drained")
	rotate(odb.Online, writer)
	fail("dead", writer.Kill)
	writer.Start()
	fail("frozen", func() { _ = writer.Signal(syscall.SIGSTOP) })
	_ = writer.Signal(syscall.SIGCONT)
	s.awaitProgress("after the writer has resumed")

	stop()
	publishers.Wait()
	testkit.Eventually(t, "all messages are delivered", func() bool { return s.delivered.Load() == s.confirmed.Load() })
	if got, err := subscription(t.Context(), others[0].API, "retained"); err != nil || got.Depth != s.confirmed.Load() {
		t.Errorf("%d messages were stored, %v; want %d", got.Depth, err, s.confirmed.Load())
	}
	return s.retries.Load()
}

// subscribeFleet applies [forwardingDefinitions], and returns the nodes by their rank for the topic.
func subscribeFleet(t *testing.T, f *nodetest.Fleet, partner string) (writer *nodetest.Box, others []*nodetest.Box) {
	t.Helper()
	admin := f.Boxes[0].API
	pkg := api.NewPackage("t", map[string][]byte{"main.ts": []byte(services)})
	definitions := projectapi.Document{Name: "test.yaml", Text: fmt.Sprintf(forwardingDefinitions, partner)}
	var billing topicapi.Subscription
	nodetest.Eventually(t, func() (err error) {
		if _, err := admin.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err != nil {
			return err
		}
		if _, err := admin.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{definitions}})); err != nil {
			return err
		}
		billing, err = subscription(t.Context(), admin, "billing")
		return err
	})
	priority := func(b *nodetest.Box) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(billing.ID+b.Name))) }
	ranked := slices.SortedFunc(slices.Values(f.Boxes), func(a, b *nodetest.Box) int { return strings.Compare(priority(b), priority(a)) })
	return ranked[0], ranked[1:]
}
