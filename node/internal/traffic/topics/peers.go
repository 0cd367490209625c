package topics

import (
	"bytes"
	"context"
	"crypto/sha256"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
)

const (
	wakePath     = "/topics/wake"
	consumesPath = "/topics/consumes"
	resetPath    = "/topics/reset"
	// minHintInterval is the minimum time between two wake-up hints to a node.
	minHintInterval = 5 * time.Millisecond
)

// Handle registers the HTTP routes through which other nodes find a consumer, wake it or discard its prefetched
// messages.
func (m *Manager) Handle(mux *http.ServeMux) {
	mux.Handle("POST "+wakePath, peer.Take(func(_ context.Context, queues []string) (struct{}, error) {
		for _, queue := range queues {
			m.wake(queue)
		}
		return struct{}{}, nil
	}))
	mux.Handle("POST "+consumesPath, peer.Take(func(_ context.Context, sourceID string) (bool, error) {
		return m.consumes(sourceID), nil
	}))
	mux.Handle("POST "+resetPath, peer.Take(func(_ context.Context, queue string) (struct{}, error) {
		m.discardLocalReadAhead(queue)
		return struct{}{}, nil
	}))
}

// discardLocalReadAhead drops the messages that this node has prefetched from a queue, by ending the current
// lease terms.
func (m *Manager) discardLocalReadAhead(queue string) {
	for _, p := range m.partitionsOf(queue) {
		if t := p.term.Load(); t != nil {
			t.revoke()
		}
	}
}

// rank returns how many running nodes have priority over this node for consuming a queue. Priority is a hash
// of the queue and node names, which spreads subscriptions across nodes without coordination.
func (m *Manager) rank(queue string) int {
	if m.cfg.Peers == nil {
		return 0
	}
	rank, own := 0, sha256.Sum256([]byte(queue+m.cfg.Node))
	for _, v := range m.cfg.Peers.Views() {
		if other := sha256.Sum256([]byte(queue + v.Name)); v.State == cluster.Up && bytes.Compare(other[:], own[:]) > 0 {
			rank++
		}
	}
	return rank
}

// wakeNotifier sends wake-up hints, which tell the other nodes which queues have new messages. At most one
// hint per node is in flight. A lost hint only delays the messages until the next poll.
type wakeNotifier struct {
	peers   *peer.Nodes
	senders sync.WaitGroup

	mu      sync.Mutex
	pending map[string]map[string]bool // queues by node ID; a node with an entry has a sender
	closed  bool
}

// send schedules a hint about the given queues for every other node that is up. It does not wait for
// delivery.
func (n *wakeNotifier) send(queues map[string]bool) {
	if n.peers == nil || len(queues) == 0 {
		return
	}
	views := n.peers.Views()
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, v := range views {
		if v.Local || v.State != cluster.Up || n.closed {
			continue
		}
		if n.pending[v.ID] == nil {
			n.pending[v.ID] = map[string]bool{}
			n.senders.Go(func() { n.deliver(v) })
		}
		maps.Copy(n.pending[v.ID], queues)
	}
}

// deliver sends hints to one node until none is pending.
func (n *wakeNotifier) deliver(to member.View) {
	for queues := n.next(to.ID); len(queues) > 0; queues = n.next(to.ID) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		_ = n.peers.Ask(ctx, to, wakePath, queues, nil) // best effort
		cancel()
		time.Sleep(minHintInterval)
	}
}

// next removes and returns the queues that are pending for a node. If there are none, the node's sender must
// exit.
func (n *wakeNotifier) next(nodeID string) []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	queues := slices.Collect(maps.Keys(n.pending[nodeID]))
	if clear(n.pending[nodeID]); len(queues) == 0 {
		delete(n.pending, nodeID)
	}
	return queues
}

func (n *wakeNotifier) close() {
	n.mu.Lock()
	n.closed = true
	n.mu.Unlock()
	n.senders.Wait()
}
