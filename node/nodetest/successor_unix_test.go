//go:build unix

package nodetest_test

import (
	"context"
	"flag"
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
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/projectapi"
)

var leaderStops = flag.Int("leader-stops", 30, "rounds of TestPlannedStopsWithStalledSuccessor")

// The leader is stopped under writes, and its successor is frozen from the moment of the transfer until the
// leader has exited. The two remaining nodes must elect a leader. The pause in writes is measured from the
// SIGTERM, so it includes the time that the leader needs to exit.
func TestPlannedStopsWithStalledSuccessor(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	const resumeWithin = 15 * time.Second
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: builder.Binary(t), Nodes: 3, ODB: "replicated", Fixed: true})
	w := startQueueWriters(t, f)
	failedTransfers := 0
	for round := 1; round <= *leaderStops; round++ {
		w.awaitWrites(t, f.Boxes, testkit.Patience)
		leader, byID := awaitVoters(t, f)
		followers := slices.DeleteFunc(slices.Clone(f.Boxes), func(b *nodetest.Box) bool { return b == leader })
		signaled := time.Now()
		successor := stopAndFreezeSuccessor(t, leader, byID)
		exited := time.Since(signaled)
		if successor != nil {
			delay := thawAndRequireMajority(t, successor, followers)
			signaled = signaled.Add(delay) // the test has caused that part of the pause
		}
		w.awaitWrites(t, followers, resumeWithin-time.Since(signaled))
		t.Logf("round %d: %s exited %v after SIGTERM, and writes had resumed after %v", round, leader.Name, exited, time.Since(signaled))
		if successor != nil && strings.Contains(leader.Stderr(), "no other node has taken over") {
			failedTransfers++
		}
		leader.Start()
	}
	t.Logf("the stall interrupted %d of %d transfers", failedTransfers, *leaderStops)
	if failedTransfers == 0 {
		t.Error("every successor took over before it was frozen")
	}
	w.requireDelivery(t)
}

// thawAndRequireMajority resumes a frozen follower just after the other one has found it unresponsive. That
// one must not repeat its finding, for which "odb group" suggests a rescue. It returns by how much it has
// prolonged the freeze.
func thawAndRequireMajority(t *testing.T, frozen *nodetest.Box, followers []*nodetest.Box) (delay time.Duration) {
	t.Helper()
	other := followers[1-slices.Index(followers, frozen)]
	start := time.Now()
	_, err := other.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
	frozen.Thaw()
	delay = time.Since(start)
	if err != nil {
		t.Fatal(err)
	}
	group, err := other.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
	if err != nil || !group.Majority && !group.AwaitingLeader {
		t.Errorf("%s reports the loss of a majority after %s has resumed: %+v, %v", other.Name, frozen.Name, group, err)
	}
	return delay
}

// awaitVoters waits until all three nodes vote. It returns the leader, and all nodes by their IDs.
func awaitVoters(t *testing.T, f *nodetest.Fleet) (leader *nodetest.Box, byID map[string]*nodetest.Box) {
	t.Helper()
	var group placementapi.ODBGroup
	testkit.Succeeds(t, func() (err error) {
		group, err = f.Boxes[0].API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
		if err == nil && group.Spare != 1 {
			return fmt.Errorf("the group is %+v", group)
		}
		return err
	})
	byID = map[string]*nodetest.Box{}
	for _, m := range group.Members {
		i := slices.IndexFunc(f.Boxes, func(b *nodetest.Box) bool { return b.Name == m.Name })
		byID[m.ID] = f.Boxes[i]
		if m.Leader {
			leader = f.Boxes[i]
		}
	}
	return leader, byID
}

// stopAndFreezeSuccessor stops the leader, and freezes the node that it asks to take over. It returns nil if
// the leader asks none, as after an unplanned election.
func stopAndFreezeSuccessor(t *testing.T, leader *nodetest.Box, byID map[string]*nodetest.Box) (successor *nodetest.Box) {
	t.Helper()
	logged, read := leader.WatchLog()
	stopped := make(chan error, 1)
	go func() { stopped <- leader.Stop() }()
	for {
		select {
		case <-logged:
			_, rest, asked := strings.Cut(read(), "asking a member to take over")
			line, _, _ := strings.Cut(rest, "\n")
			for id, b := range byID {
				if asked && successor == nil && strings.Contains(line, id) {
					successor = b
					successor.Freeze()
				}
			}
		case err := <-stopped:
			if err != nil {
				t.Fatalf("%s exited with %v", leader.Name, err)
			}
			return successor
		}
	}
}

// queueWriters post numbered messages to an asynchronous channel through every node. Its service forwards
// them to a partner.
type queueWriters struct {
	stop      func()
	lastSent  []atomic.Pointer[time.Time] // per node, when its latest accepted message was sent
	accepted  sync.Map
	delivered sync.Map
}

func startQueueWriters(t *testing.T, f *nodetest.Fleet) *queueWriters {
	t.Helper()
	w := &queueWriters{lastSent: make([]atomic.Pointer[time.Time], len(f.Boxes))}
	partner := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		w.delivered.Store(strings.TrimPrefix(r.URL.Path, "/"), true)
	}))
	t.Cleanup(partner.Close)
	const code = `import { service } from "@signalbox/sdk";
export const forward = service({ name: "forward", handle(ctx, m: { id: string }) { ctx.conn.http("partner").post("/" + m.id, { json: m }); } });`
	definitions := fmt.Sprintf(`{kind: outgoing, name: partner, spec: {url: %q, allow: [127.0.0.0/8]}}
---
{kind: channel, name: queued, spec: {method: POST, path: /queued, async: true, service: forward}}`, partner.URL)
	testkit.Succeeds(t, func() error {
		_, err := f.Boxes[0].API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{
			Packages:  []api.Package{api.NewPackage("forward", map[string][]byte{"main.ts": []byte(code)})},
			Documents: []projectapi.Document{{Name: "queued.yaml", Text: definitions}},
		}))
		return err
	})
	ctx, cancel := context.WithCancel(t.Context())
	var writers sync.WaitGroup
	for _, b := range f.Boxes {
		url := b.Traffic + "/queued"
		writers.Go(func() { w.write(ctx, b.Index, url) })
	}
	w.stop = func() {
		cancel()
		writers.Wait()
	}
	t.Cleanup(w.stop)
	return w
}

func (w *queueWriters) write(ctx context.Context, node int, url string) {
	for n := 0; pause(ctx, 50*time.Millisecond); n++ {
		id, sent := fmt.Sprintf("%d-%d", node, n), time.Now()
		got, err := nodetest.TryDo(ctx, http.MethodPost, url, fmt.Sprintf(`{"id":%q}`, id), "Content-Type", "application/json")
		if err == nil && got.Status == http.StatusAccepted {
			w.accepted.Store(id, true)
			w.lastSent[node].Store(&sent)
		}
	}
}

// awaitWrites waits until each of the nodes has accepted a new message.
func (w *queueWriters) awaitWrites(t *testing.T, nodes []*nodetest.Box, limit time.Duration) {
	t.Helper()
	start := time.Now()
	for _, b := range nodes {
		testkit.Eventually(t, b.Name+" accepts a message", func() bool {
			sent := w.lastSent[b.Index].Load()
			return sent != nil && sent.After(start) || time.Since(start) > limit
		})
		if time.Since(start) > limit {
			group, err := b.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
			t.Fatalf("%s has accepted no message for %v; its group is %+v, %v", b.Name, limit, group, err)
		}
	}
}

// requireDelivery stops the writers, and waits until the partner has every accepted message.
func (w *queueWriters) requireDelivery(t *testing.T) {
	t.Helper()
	w.stop()
	for id := range w.accepted.Range {
		testkit.Eventually(t, fmt.Sprint("the partner has message ", id), func() bool {
			_, delivered := w.delivered.Load(id)
			return delivered
		})
	}
}
