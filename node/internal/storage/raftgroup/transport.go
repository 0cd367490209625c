package raftgroup

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
)

const (
	// dialTimeout limits connecting to another replica.
	dialTimeout = 5 * time.Second
	// memberQueryTimeout limits asking the peers whether a node is a cluster member.
	memberQueryTimeout = 2 * time.Second
	// confirmationTTL is how long a peer's confirmation that a node is a member is cached.
	confirmationTTL = time.Minute
)

// peerConfig returns the cluster's peer configuration with a membership check that works before the
// ODB is available.
func (g *Group) peerConfig() cluster.PeerConfig {
	t := g.cfg.Trust
	t.Member = g.isAuthorized
	return t
}

// Service returns the handler for other replicas' connections to the control port.
func (g *Group) Service() peer.Service {
	return peer.Service{Protocols: []string{cluster.ReplicaProtocol}, Serve: g.serve, Member: g.isAuthorized}
}

// serve passes an incoming connection to the replica of the group that the connection names. It
// closes the connection if the peer is not authorized or there is no such replica.
func (g *Group) serve(conn *tls.Conn) {
	_, err := g.peerConfig().Check(conn.ConnectionState())
	if err == nil {
		var name string
		name, err = readGroupName(conn)
		if o := g.replicaOf(name); o != nil && err == nil {
			o.queue.Give(conn)
			return
		}
	}
	_ = conn.Close() // the peer is not a member, or the group has no replica here
}

// dial connects to a member's replica of the named group. address is a node ID, which is resolved
// to the node's current control address, or a witness address.
func (g *Group) dial(ctx context.Context, group, address string) (net.Conn, error) {
	id, _, _ := strings.Cut(address, ":") // HTTP clients append a port
	var hostPort string
	if w, ok := replica.WitnessAt(id); ok {
		id, hostPort = w.ID, w.At
	} else {
		hostPort = g.controlAddress(id)
	}
	if hostPort == "" {
		return nil, fmt.Errorf("reach the replica on node %s: its address is unknown", id)
	}
	return Dial(ctx, g.peerConfig(), group, peer.Target{ID: id, Control: hostPort})
}

// Dial connects to the replica of the named group on a node or witness.
func Dial(ctx context.Context, trust cluster.PeerConfig, group string, to peer.Target) (net.Conn, error) {
	d := tls.Dialer{NetDialer: &net.Dialer{Timeout: dialTimeout}, Config: trust.ClientTLS(to.ID, cluster.ReplicaProtocol)}
	conn, err := d.DialContext(ctx, "tcp", to.Control)
	if err != nil {
		return nil, err
	}
	if err := writeGroupName(conn, group); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

// controlAddress returns a node's control address from gossip, its handshake or the member list, or "". The
// list comes last, because updating it may need that very node. A witness has no gossip.
func (g *Group) controlAddress(id string) string {
	stored, _ := g.endpoints.Load(id)
	sent, _ := stored.(string)
	v, _ := member.Find(g.cfg.Nodes.Views(), id)
	return cmp.Or(v.Meta.Control, sent, v.Control)
}

// isAuthorized reports whether a node may connect to the replica. The node must be in the member
// list or in the Raft group. If the node is unknown, because it joined while this node was offline,
// a known member must confirm its membership. A removed node stays in the Raft group long enough to
// read its removal; see [removalGrace].
func (g *Group) isAuthorized(id string) bool {
	listed, known := g.cfg.IsMember(id)
	if listed || g.inGroup(id) {
		return true
	}
	return !known && (g.confirmed.has(id) || g.peersConfirmMember(id))
}

// inGroup reports whether a node is in this replica's Raft configuration.
func (g *Group) inGroup(id string) bool {
	r := g.Replica()
	if r == nil {
		return false
	}
	all, err := r.Members()
	return err == nil && slices.ContainsFunc(all, func(m replica.Member) bool { return m.ID == id })
}

// confirmedMemberCache holds the IDs of nodes whose membership another member has recently
// confirmed.
type confirmedMemberCache struct {
	mu        sync.Mutex
	expiresAt map[string]time.Time // by node ID
}

// has reports whether a node has an unexpired confirmation.
func (c *confirmedMemberCache) has(id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Now().Before(c.expiresAt[id])
}

// add caches a node's confirmation for confirmationTTL and drops expired entries.
func (c *confirmedMemberCache) add(id string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for other, until := range c.expiresAt {
		if time.Now().After(until) {
			delete(c.expiresAt, other)
		}
	}
	c.expiresAt[id] = time.Now().Add(confirmationTTL)
}

// memberQuery is the request and response of a membership check.
type memberQuery struct {
	ID     string `json:"id"`
	Member bool   `json:"member"`
}

// peersConfirmMember reports whether any known member confirms that id is a member, and caches a
// confirmation.
func (g *Group) peersConfirmMember(id string) bool {
	ctx, cancel := context.WithTimeout(context.Background(), memberQueryTimeout)
	defer cancel()
	local := func(context.Context) (memberQuery, error) { return memberQuery{}, nil }
	for _, r := range peer.AskAll(ctx, g.cfg.Nodes, "/odb/member", memberQuery{ID: id}, local) {
		if r.Err == nil && r.Answer.Member {
			g.confirmed.add(id)
			return true
		}
	}
	return false
}

// Handle registers the route that responds to other nodes' membership checks.
func (g *Group) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST /odb/member", peer.Take(func(_ context.Context, q memberQuery) (memberQuery, error) {
		q.Member, _ = g.cfg.IsMember(q.ID)
		return q, nil
	}))
}

var _ odb.Store = (*openReplica)(nil)
