package replica

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// manual disables elections, timeouts and maintenance for the length of a test.
func manual(c *Config) { c.Pace = time.Hour }

// unroutable is a listener that advertises an address that cannot be dialed, as a witness's does.
type unroutable struct{ net.Listener }

func (unroutable) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)} }

// ledByWitness opens two nodes with the given suffrage, and a witness that leads them. Its clock is two
// days ahead.
func ledByWitness(t *testing.T, suffrage raft.ServerSuffrage) (nodes []*testNode, witness *testNode) {
	t.Helper()
	dialWitness := func(c *Config) {
		c.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			if w, is := WitnessAt(strings.TrimSuffix(address, ":80")); is {
				address = w.At
			}
			return dial(ctx, address)
		}
	}
	witness = newTestNode(t, "witness", manual)
	must(t, witness.Close())
	witness.cfg.Clock = func() time.Time { return time.Now().Round(0).Add(48 * time.Hour) }
	witness.wrapListener = func(l net.Listener) net.Listener { return unroutable{l} }
	witness.open(t)
	must(t, witness.Begin(t.Context(), Witness{ID: "witness", Name: "third", At: witness.address}.Address()))
	for _, id := range []string{"one", "two"} {
		b := newTestNode(t, id, manual, dialWitness)
		must(t, witness.Add(t.Context(), id, b.address))
		if suffrage == raft.Voter {
			must(t, witness.inst.raft.AddVoter(raft.ServerID(id), raft.ServerAddress(b.address), 0, 0).Error())
		}
		nodes = append(nodes, b)
	}
	requireSameRows(t, nodes)
	return nodes, witness
}

func TestLeadingWitnessUsesNodeTime(t *testing.T) {
	t.Parallel()
	nodes, witness := ledByWitness(t, raft.Voter)
	timeless := request{ID: odb.NewID(), Name: "set mark", Args: encode(setMark{"m", "1"})}
	if _, err := witness.sendToLeader(t.Context(), witness.inst, timeless); !errors.Is(err, errNoLeader) {
		t.Errorf("a write without a node's time returned %v, want %v", err, errNoLeader)
	}
	_, err := nodes[0].TakeLease(t.Context(), "work", "one", time.Minute)
	must(t, err)
	o, err := nodes[0].BeginOnce(t.Context(), "key", "one", time.Minute, false)
	must(t, err)
	for what, at := range map[string]time.Time{"a write": o.Begun, "a read": nodes[1].clock.now()} {
		if off := time.Until(at); off.Abs() > time.Hour {
			t.Errorf("the time of %s is off by %s", what, off)
		}
	}
}

func TestWitnessYieldsToRunningNode(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		failed   int
		frozen   bool
		suffrage raft.ServerSuffrage
	}{
		"first is dead":    {0, false, raft.Voter},
		"second is dead":   {1, false, raft.Voter},
		"first is frozen":  {0, true, raft.Voter},
		"second is frozen": {1, true, raft.Voter},
		"no node votes":    {0, false, raft.Nonvoter},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes, witness := ledByWitness(t, c.suffrage)
			failed, running := nodes[c.failed], nodes[1-c.failed]
			must(t, failed.Close())
			if c.frozen {
				failed.listen(t)
				defer failed.cfg.Listener.Close()
			}
			must(t, running.SetMark(t.Context(), "m", "under the witness"))
			must(t, witness.reconcileVoters(t.Context(), witness.inst))
			leaderOf(t, []*testNode{running})
			must(t, witness.SetMark(t.Context(), "m", "under the node"))
		})
	}
}

func TestFailedTransfersDoNotBlockWrites(t *testing.T) {
	t.Parallel()
	nodes, witness := ledByWitness(t, raft.Voter)
	must(t, nodes[1].Close())
	dead := witness.otherServers(witness.inst)[1]
	for range 3 {
		if err := witness.yieldTo(t.Context(), witness.inst, dead); err == nil {
			t.Fatal("a dead node took over")
		}
		must(t, nodes[0].SetMark(t.Context(), "m", "1"))
	}
	must(t, witness.HandOver(t.Context()))
	leaderOf(t, nodes[:1])
}

func TestHandOverPrefersNode(t *testing.T) {
	t.Parallel()
	nodes, witness := ledByWitness(t, raft.Voter)
	nodes[0].takeLead(t)
	others := []*testNode{nodes[1], witness}
	requireSameRows(t, others)
	must(t, nodes[0].HandOver(t.Context()))
	if got := others[leaderOf(t, others)]; got != nodes[1] {
		t.Errorf("%s leads, want the other node", got.cfg.ID)
	}
}

// awaitUnreachable triggers heartbeats until the leader counts n unreachable members.
func (b *testNode) awaitUnreachable(t *testing.T, n int) {
	t.Helper()
	testkit.Eventually(t, "the number of unreachable members to change", func() bool {
		_, err := b.Revision(t.Context())
		return err == nil && len(b.inst.heartbeats.unreachable()) == n
	})
}

func TestOutageRecordsEnd(t *testing.T) {
	t.Parallel()
	all := newGroup(t, manual)
	tracker := &all[0].inst.heartbeats
	recordOutage := func(id raft.ServerID) {
		tracker.mu.Lock()
		defer tracker.mu.Unlock()
		tracker.since[id] = time.Now().Add(-24 * time.Hour)
	}
	recordOutage("box2") // as by a heartbeat of an earlier term
	all[0].awaitUnreachable(t, 0)

	must(t, all[2].Close())
	all[0].awaitUnreachable(t, 1)
	recordOutage("box2")
	must(t, all[0].HandOver(t.Context()))
	leaderOf(t, all[1:2])
	if got := tracker.unreachable()["box2"]; got > time.Hour {
		t.Errorf("the former leader still counts an outage of %s", got)
	}
}

// Each error that raft receives doubles its delay before the next attempt.
func TestReplicationWaitsForMember(t *testing.T) {
	t.Parallel()
	all := newGroup(t, manual)
	leader, absent := all[0], all[2]
	must(t, absent.Close())
	leader.awaitUnreachable(t, 1)
	returned := make(chan error, 1)
	go func() {
		transport := observingTransport{leader.inst.transport, leader.inst}
		q := &raft.AppendEntriesRequest{Term: leader.inst.raft.CurrentTerm(), PrevLogEntry: 1}
		returned <- transport.AppendEntries("box2", raft.ServerAddress(absent.address), q, new(raft.AppendEntriesResponse))
	}()
	for range 20 {
		must(t, leader.SetMark(t.Context(), "m", "1"))
	}
	if len(returned) > 0 {
		t.Fatalf("replication returned during the outage: %v", <-returned)
	}
	absent.open(t)
	leader.awaitUnreachable(t, 0)
	testkit.Eventually(t, "replication to resume", func() bool { return len(returned) > 0 })
}

func TestEndpointNeedsNoQuorum(t *testing.T) {
	t.Parallel()
	var heard sync.Map
	node := newTestNode(t, "node", func(c *Config) { c.Endpoint = func() string { return "edge-1:8183" } })
	witness := newTestNode(t, "witness", func(c *Config) { c.OnEndpoint = func(id, endpoint string) { heard.Store(id, endpoint) } })
	node.inst.probe(t.Context(), witness.address, testPace)
	if got, _ := heard.Load("node"); got != "edge-1:8183" {
		t.Errorf("the witness knows the endpoint %v, want edge-1:8183", got)
	}
}
