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
	forwardPath  = "/topics/forward"
	// minHintInterval is the minimum time between two wake-up hints to a node.
	minHintInterval = 5 * time.Millisecond
)

// Handle registers the HTTP routes through which other nodes find a consumer, wake it, discard its prefetched
// messages, or forward their publications.
func (m *Manager) Handle(mux *http.ServeMux) {
	mux.Handle("POST "+wakePath, peer.Take(func(_ context.Context, queues []string) (heldPartitions, error) {
		held := heldPartitions{}
		for _, queue := range queues {
			m.wake(queue)
			held[queue] = len(m.consumedPartitions(queue))
		}
		return held, nil
	}))
	mux.Handle("POST "+forwardPath, peer.TakeUpTo(maxForwardedRequest, func(ctx context.Context, b forwardedBatch) (forwardReply, error) {
		return m.forwarder.receive(ctx, b), nil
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

// rank returns how many running nodes have priority over this node for consuming a queue.
func (m *Manager) rank(queue string) int {
	rank := 0
	for _, v := range m.runningPeers() {
		if outranks(queue, v.Name, m.cfg.Node) {
			rank++
		}
	}
	return rank
}

// outranks reports whether a node has priority over another one for a queue. Priority is a hash of the queue
// and node names, which spreads subscriptions across nodes without coordination.
func outranks(queue, node, other string) bool {
	a, b := sha256.Sum256([]byte(queue+node)), sha256.Sum256([]byte(queue+other))
	return bytes.Compare(a[:], b[:]) > 0
}

// runningPeers returns the other nodes that are up.
func (m *Manager) runningPeers() (peers []member.View) {
	if m.cfg.Peers == nil {
		return nil
	}
	for _, v := range m.cfg.Peers.Views() {
		if !v.Local && v.State == cluster.Up {
			peers = append(peers, v)
		}
	}
	return peers
}

// heldPartitions is the response to a wake-up hint: how many partitions of each queue the node consumes.
type heldPartitions map[string]int

// wakeNotifier sends wake-up hints, which tell the other nodes which queues have new messages. At most one
// hint per node is in flight. A lost hint only delays the messages until the next poll.
type wakeNotifier struct {
	peers *peer.Nodes
	// onResponse receives the response to each hint, which is empty if the request failed.
	onResponse func(nodeID string, queues []string, held heldPartitions)
	senders    sync.WaitGroup

	mu      sync.Mutex
	pending map[string]map[string]bool // queues by node ID; a node with an entry has a sender
	closed  bool
}

// send schedules a hint about a queue for the given nodes. It does not wait for delivery.
func (n *wakeNotifier) send(queue string, to []member.View) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closed {
		return
	}
	for _, v := range to {
		if n.pending[v.ID] == nil {
			n.pending[v.ID] = map[string]bool{}
			n.senders.Go(func() { n.deliver(v) })
		}
		n.pending[v.ID][queue] = true
	}
}

// deliver sends hints to one node until none is pending.
func (n *wakeNotifier) deliver(to member.View) {
	for queues := n.next(to.ID); len(queues) > 0; queues = n.next(to.ID) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		var held heldPartitions
		_ = n.peers.Ask(ctx, to, wakePath, queues, &held) // best effort
		cancel()
		n.onResponse(to.ID, queues, held)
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
