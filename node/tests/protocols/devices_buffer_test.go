package protocols_test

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
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
)

// bufferedSite is a counting device, and a receiver behind an uplink that starts down.
type bufferedSite struct {
	t             *testing.T
	admin         *nodetest.Node
	uplink        *sourcetest.Proxy
	reads         *atomic.Int64
	gatewayErrors atomic.Int64 // how many more posts get the status 502, 503 or 504
	hold          sync.RWMutex // while it is locked, posts hang
	posts         atomic.Int64

	mu       sync.Mutex
	received []forwardedReading
}

type forwardedReading struct {
	Time     time.Time
	Values   struct{ N int64 }
	Readings []forwardedReading
}

func newBufferedSite(t *testing.T, admin *client.Client) *bufferedSite {
	t.Helper()
	testkit.NoRerun(t)
	s := &bufferedSite{t: t, admin: &nodetest.Node{API: admin, T: t}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && s.gatewayErrors.Load() > 0 {
			w.WriteHeader(http.StatusBadGateway + int(s.gatewayErrors.Add(-1)%3))
			return
		}
		if r.Method == http.MethodPost {
			s.posts.Add(1)
			s.hold.RLock()
			defer s.hold.RUnlock()
		}
		var message forwardedReading
		s.mu.Lock()
		defer s.mu.Unlock()
		if json.NewDecoder(r.Body).Decode(&message) == nil && message.Values.N > 0 {
			s.received = append(s.received, message)
		}
		s.received = append(s.received, message.Readings...)
	}))
	t.Cleanup(server.Close)
	s.uplink = sourcetest.NewProxy(t, server.Listener.Addr().String())
	s.uplink.Stop()
	var port string
	port, s.reads, _ = counter(t)
	s.admin.Deploy("site", siteServices)
	s.admin.Apply(modbusConnection(port, ", ping_every: 0s") + fmt.Sprintf(siteDefinitions, s.uplink.Port))
	return s
}

// disableBreaker shortens a test, which would otherwise wait for the uplink's circuit breaker.
func (s *bufferedSite) disableBreaker() {
	s.admin.Apply(fmt.Sprintf(`{kind: outgoing, name: uplink, spec: {url: "http://127.0.0.1:%d", type: http, allow: [127.0.0.1], breaker: {failures: 0}}}`, s.uplink.Port))
}

func (s *bufferedSite) poll(every, settings string) {
	s.t.Helper()
	s.admin.Apply(modbusChannel(`registers: {n: "input:0"}, every: `+every, settings))
}

func (s *bufferedSite) awaitPolls(n int64) {
	s.t.Helper()
	n += s.reads.Load()
	testkit.Eventually(s.t, "the device is polled", func() bool { return s.reads.Load() >= n })
}

// awaitAll requires all readings so far, in order. Each stop can cancel a poll that the device has counted.
func (s *bufferedSite) awaitAll(stops int64) []forwardedReading {
	s.t.Helper()
	var got []forwardedReading
	last := s.reads.Load()
	testkit.Eventually(s.t, "the backlog is delivered", func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		got = s.received
		return len(got) > 0 && got[len(got)-1].Values.N >= last
	})
	var previous int64
	for _, r := range got {
		if r.Values.N == 0 { // a poll has timed out
			stops++
			continue
		}
		if stops -= r.Values.N - previous - 1; r.Values.N <= previous || stops < 0 {
			s.t.Fatalf("reading %d follows %d", r.Values.N, previous)
		}
		previous = r.Values.N
	}
	return got
}

func (s *bufferedSite) awaitFinding(condition, part string) (found healthapi.Finding) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		status, err := s.admin.API.Call(s.t.Context(), statusapi.GetStatus, wire.None{})
		if err != nil {
			return err
		}
		health := status.Health
		for _, found = range health.Findings {
			if found.Condition == condition && strings.Contains(found.Detail, part) {
				return nil
			}
		}
		return fmt.Errorf("want %s with %q among %+v", condition, part, health.Findings)
	})
	return found
}

func (s *bufferedSite) must(_ any, err error) {
	if s.t.Helper(); err != nil {
		s.t.Fatal(err)
	}
}

func replicatedFleet(t *testing.T, cfg nodetest.FleetConfig) []*nodetest.Box {
	t.Helper()
	cfg.Binary, cfg.Nodes, cfg.ODB = kittest.Binary(t), 3, "replicated"
	boxes := nodetest.NewFleet(t, cfg).Boxes
	testkit.Eventually(t, "the ODB tolerates the loss of a node", func() bool {
		group, err := boxes[0].API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
		return err == nil && group.Spare > 0
	})
	return boxes
}

func TestPollingContinuesWhileAReplacedCallHangs(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n, _ := startNodeIn(t, testkit.DataDir(t))
	s := newBufferedSite(t, n.API)
	s.hold.Lock()
	release := sync.OnceFunc(s.hold.Unlock)
	defer release()
	s.uplink.Start()
	s.admin.Apply(fmt.Sprintf(`{kind: outgoing, name: uplink, spec: {url: "http://127.0.0.1:%d", type: http, allow: [127.0.0.1], timeout: 10m}}`, s.uplink.Port))
	for _, every := range []string{"50ms", "60ms", "70ms"} {
		s.poll(every, "service: site.send, timeout: 10m")
		testkit.Eventually(t, "a post hangs", func() bool { return s.posts.Load() > 0 })
		s.awaitPolls(10)
	}
	if posts := s.posts.Load(); posts != 1 {
		t.Errorf("the receiver got %d posts before it responded to the first", posts)
	}
	release()
	s.awaitAll(2)
}

// The backlog survives new settings, new keys, a restart and a new name, and outlasts max_wait.
func TestDiskBufferOutlivesItsChannel(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	ctx, dir := t.Context(), testkit.DataDir(t)
	n, _ := startNodeIn(t, dir)
	s := newBufferedSite(t, n.API)
	s.disableBreaker()
	s.poll("50ms", "service: site.send, readings: {buffer: memory}")
	s.awaitPolls(10)
	const disk = "service: site.send, max_wait: 1ms, attempts: 1, readings: {batch: 200ms}"
	s.poll("50ms", disk)
	s.awaitPolls(10)
	s.poll("50ms", disk+", enabled: false")
	s.awaitFinding(healthapi.ConditionChannelDown, "until the channel is enabled")
	testkit.Succeeds(t, func() error {
		s.must(n.API.Call(ctx, keyapi.RotateKeysOp, wire.WithBody(keyapi.RotateKeys{})))
		_, err := n.API.Call(ctx, keyapi.ForgetKeysOp, wire.WithBody(keyapi.ForgetKeys{}))
		return err
	})
	s.must(nil, n.Stop())
	s.admin, _ = startNodeIn(t, dir)
	s.poll("50ms", disk)
	d, err := s.admin.API.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: "poll"})
	s.must(nil, err)
	s.must(s.admin.API.RenameDefinition(ctx, d, definitionapi.RenameDefinition{Name: "renamed"}))
	s.awaitPolls(10)
	s.uplink.Start()
	s.awaitAll(3)
}

// A poison reading becomes a dead letter. The pause that it causes does not stop polling.
func TestPausedChannelFillsItsBuffer(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n, r := startNode(t)
	s := newBufferedSite(t, n.API)
	r.failing.Store(true)
	s.poll("10ms", "service: record, attempts: 1, pause_after: 1, readings: {max_size: 2KiB}")
	unresolved(t, n, 1)
	kittest.AwaitProblem(t, n, "paused after dead letters")
	s.awaitFinding(healthapi.ConditionReadingsLost, "the buffer was full")
	r.failing.Store(false)
	s.poll("10ms", "service: record, readings: {buffer: memory}")
	if got := r.await(t, `"values"`); !strings.Contains(got[0], `{"n":2}`) {
		t.Errorf("got %q, want the reading after the dead letter", got)
	}
}

func TestPollingNodeCrashesWithoutQuorum(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	boxes := replicatedFleet(t, nodetest.FleetConfig{})
	s := newBufferedSite(t, boxes[0].API)
	s.poll("100ms", "service: site.send, max_wait: 1s, readings: {batch: 1s}, nodes: "+boxes[0].Name)
	s.awaitPolls(20)
	boxes[1].Freeze()
	boxes[2].Freeze()
	s.awaitPolls(150)
	boxes[0].Kill()
	killed := time.Now()
	boxes[0].Start()
	s.awaitPolls(50)
	s.uplink.Start()
	s.awaitAll(1)
	boxes[1].Thaw()
	boxes[2].Thaw()
	s.admin.API = boxes[1].API
	s.awaitPolls(20)
	got, gap := s.awaitAll(1), s.awaitFinding(healthapi.ConditionReadingsLost, "stopped unexpectedly")
	if t.Log(gap.Message, gap.Detail); gap.Value != 1 || killed.Sub(gap.Since).Abs() > 2*time.Second || got[100].Time.After(killed) {
		t.Errorf("got %+v, want one gap from %s, and the original time in %+v", gap, killed, got[100])
	}
}

// The holder of the lease retains the readings in its memory, which it cannot publish without a quorum.
func TestReadingsOutliveTheLease(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	boxes := replicatedFleet(t, nodetest.FleetConfig{})
	s := newBufferedSite(t, boxes[0].API)
	s.admin.Deploy("whole", `import { service } from "@signalbox/sdk";
export const publish = service({ name: "whole.publish", handle(ctx, r) { ctx.publish("readings", r); } });`)
	s.uplink.Start()
	s.poll("100ms", "service: whole.publish")
	s.awaitPolls(20)
	var standbys []*nodetest.Box
	for _, b := range boxes {
		if metrics, err := b.API.Metrics(t.Context()); err == nil && !hasPolled.Match(metrics) {
			standbys = append(standbys, b)
		}
	}
	for _, b := range standbys {
		b.Freeze()
	}
	<-time.After(25 * time.Second) // the outage outlasts the lease
	for _, b := range standbys {
		b.Thaw()
	}
	s.awaitPolls(20)
	last := s.reads.Load()
	testkit.Eventually(t, "at most the canceled poll is missing", func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		seen := map[int64]bool{}
		for _, r := range s.received {
			seen[min(r.Values.N, last)] = true
		}
		return int64(len(seen)) >= last-1
	})
	t.Log(s.awaitFinding(healthapi.ConditionReadingsLost, "lease").Detail)
}

// No node has a quorum while the holder is frozen, so the next leader extends the lease as if it had been renewed.
func TestFrozenHolderCausesAGap(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	boxes := replicatedFleet(t, nodetest.FleetConfig{})
	s := newBufferedSite(t, boxes[0].API)
	s.admin.Deploy("idle", `import { service } from "@signalbox/sdk";
export const drop = service({ name: "idle.drop", handle() {} });`)
	s.poll("100ms", "service: idle.drop")
	s.awaitPolls(20)
	holder := slices.IndexFunc(boxes, func(b *nodetest.Box) bool {
		metrics, err := b.API.Metrics(t.Context())
		return err == nil && hasPolled.Match(metrics)
	})
	if holder < 0 {
		t.Fatal("no node has polled")
	}
	frozen := []*nodetest.Box{boxes[holder], boxes[(holder+1)%len(boxes)]}
	for _, b := range frozen {
		b.Freeze()
	}
	frozenAt := time.Now()
	<-time.After(11 * time.Second) // the outage outlasts the lease
	for _, b := range frozen {
		b.Thaw()
	}
	if gap := s.awaitFinding(healthapi.ConditionReadingsLost, "suspended"); gap.Since.After(frozenAt) {
		t.Errorf("got %+v, want a gap from %s", gap, frozenAt)
	}
}
