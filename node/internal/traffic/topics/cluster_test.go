package topics_test

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// clusterNode is a manager with peers, which share its ODB.
type clusterNode struct {
	*rig
	routes http.Handler

	drained     atomic.Bool
	unreachable atomic.Bool // its peers have an address at which nothing listens
	contended   atomic.Bool // its polls show many messages of other nodes

	// intercept replaces routes, and enqueue the ODB's Enqueue.
	intercept atomic.Pointer[http.HandlerFunc]
	enqueue   atomic.Pointer[func([]odb.Publication) ([]odb.Enqueued, error)]

	polls, transactions, hints, leaseReads atomic.Int64
}

// newCluster starts a node for each name.
func newCluster(t *testing.T, cfg topics.Config, c odb.Named[*odb.ChannelSpec], names ...string) []*clusterNode {
	t.Helper()
	db, peers := &database{}, peertest.New(t, names...)
	db.Store(openDB(t))
	nodes := make([]*clusterNode, len(names))
	for i := range nodes {
		nodes[i] = &clusterNode{}
	}
	refusing := testkit.Address(t)
	for i, n := range nodes {
		cfg.Node, cfg.Store, cfg.IDExpiries = names[i], nodeStore{db, n}, db.idExpiries
		cfg.Leases = nodeStore{db, n}
		cfg.Peers = peer.NewNodes(peers[i].Nodes.Client, func() []member.View {
			views := peers[i].Nodes.Views()
			for j := range views {
				views[j].Meta.Ready, views[j].Meta.ODB = !nodes[j].drained.Load(), true
				if nodes[j].unreachable.Load() {
					views[j].ID, views[j].Control = "unreachable", refusing // the ID selects pooled connections
				}
			}
			return views
		})
		n.rig = newRig(t, db, cfg, c)
		mux := http.NewServeMux()
		n.Handle(mux)
		n.routes = mux
		peers[i].Mux.Handle("/", n)
	}
	return nodes
}

func (n *clusterNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	handler := n.routes
	if h := n.intercept.Load(); h != nil && r.URL.Path == "/topics/forward" {
		handler = h
	}
	handler.ServeHTTP(w, r)
	if r.URL.Path == "/topics/wake" {
		n.hints.Add(1)
	}
}

// nodeStore is the ODB as one node sees it.
type nodeStore struct {
	*database
	node *clusterNode
}

func (s nodeStore) Enqueue(ctx context.Context, p []odb.Publication) ([]odb.Enqueued, error) {
	s.node.transactions.Add(1)
	if enqueue := s.node.enqueue.Load(); enqueue != nil {
		return (*enqueue)(p)
	}
	return s.database.Enqueue(ctx, p)
}

func (s nodeStore) QueueStates(ctx context.Context) ([]odb.QueueState, error) {
	states, err := s.database.QueueStates(ctx)
	polls := s.node.polls.Add(1)
	if s.node.contended.Load() {
		for i := range states {
			states[i].Published += 100_000 * polls
		}
	}
	return states, err
}

func (s nodeStore) ReadLease(ctx context.Context, name string) (odb.Lease, error) {
	s.node.leaseReads.Add(1)
	return s.database.ReadLease(ctx, name)
}

func (d *database) idExpiries(ctx context.Context, publications []odb.Publication) (expiries []int64, err error) {
	for _, p := range publications {
		hash := sqldb.HashMessageID(p.Topic, p.ID)
		found, err := d.Load().FindMessageIDs(ctx, []string{hash})
		if err != nil {
			return nil, err
		}
		expiries = append(expiries, found[hash])
	}
	return expiries, nil
}

// awaitPolls returns once the node has processed a poll that started after the call.
func (n *clusterNode) awaitPolls() {
	n.t.Helper()
	want := n.polls.Load() + 3
	testkit.Eventually(n.t, "the node polls", func() bool { return n.polls.Load() >= want })
}
