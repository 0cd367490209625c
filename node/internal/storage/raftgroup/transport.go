package raftgroup

import (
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

// How long a connection may take, how long the others may take to say who somebody is, and
// how long that counts.
const (
	dialTimeout  = 5 * time.Second
	vouchTimeout = 2 * time.Second
	vouchedFor   = time.Minute
)

// trust is that of all members, but for who is one: the ODB's list is not to be had before
// the ODB is.
func (g *Group) trust() cluster.PeerConfig {
	t := g.cfg.Trust
	t.Member = g.belongs
	return t
}

// Service answers the other replicas at the control port.
func (g *Group) Service() peer.Service {
	return peer.Service{Protocols: []string{cluster.ReplicaProtocol}, Serve: g.serve, Member: g.belongs}
}

func (g *Group) serve(conn *tls.Conn) {
	_, err := g.trust().Check(conn.ConnectionState())
	if err == nil {
		var name string
		name, err = groupOf(conn)
		if o := g.named(name); o != nil && err == nil {
			o.queue.Give(conn)
			return
		}
	}
	_ = conn.Close() // there is no replica to answer, or it is a stranger
}

// dial reaches the replica that a node has of a group, wherever that is now.
func (g *Group) dial(ctx context.Context, group, address string) (net.Conn, error) {
	id, _, _ := strings.Cut(address, ":") // of who asks by HTTP there is a port
	at := ""
	if w, is := replica.WitnessAt(id); is {
		id, at = w.ID, w.At
	} else if v, known := member.Find(g.cfg.Nodes.Views(), id); known {
		at = v.Control
	}
	if at == "" {
		return nil, fmt.Errorf("reach the replica on node %s: its address is unknown", id)
	}
	d := tls.Dialer{NetDialer: &net.Dialer{Timeout: dialTimeout}, Config: g.trust().ClientTLS(id, cluster.ReplicaProtocol)}
	conn, err := d.DialContext(ctx, "tcp", at)
	if err != nil {
		return nil, err
	}
	if err := greet(conn, group); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

// belongs reports whether a node may speak to the replica: the list of members says so, or
// the group itself, or, of one that came while this box was off, the members that it knows.
// So who was removed from the list can still read that it was, see [farewell].
func (g *Group) belongs(id string) bool {
	is, known := g.cfg.Known(id)
	if is || g.isIn(id) {
		return true
	}
	return !known && (g.vouched.has(id) || g.ask(id))
}

// isIn reports whether a node has a replica in the group, as this one knows it.
func (g *Group) isIn(id string) bool {
	r := g.Replica()
	if r == nil {
		return false
	}
	all, err := r.Members()
	return err == nil && slices.ContainsFunc(all, func(m replica.Member) bool { return m.ID == id })
}

// vouched are nodes that other members know.
type vouched struct {
	mu  sync.Mutex
	ids map[string]time.Time // until when that counts
}

func (v *vouched) has(id string) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return time.Now().Before(v.ids[id])
}

func (v *vouched) add(id string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for other, until := range v.ids {
		if time.Now().After(until) {
			delete(v.ids, other)
		}
	}
	v.ids[id] = time.Now().Add(vouchedFor)
}

// whoIs is the question whether a node is a member.
type whoIs struct {
	ID     string `json:"id"`
	Member bool   `json:"member"`
}

// ask asks the members that this node knows about another one.
func (g *Group) ask(id string) bool {
	ctx, cancel := context.WithTimeout(context.Background(), vouchTimeout)
	defer cancel()
	own := func(context.Context) (whoIs, error) { return whoIs{}, nil }
	for _, r := range peer.AskAll(ctx, g.cfg.Nodes, "/odb/member", whoIs{ID: id}, own) {
		if r.Err == nil && r.Answer.Member {
			g.vouched.add(id)
			return true
		}
	}
	return false
}

// Handle answers the questions of other nodes.
func (g *Group) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST /odb/member", peer.Take(func(_ context.Context, q whoIs) (whoIs, error) {
		q.Member, _ = g.cfg.Known(q.ID)
		return q, nil
	}))
}

var _ odb.Store = (*opened)(nil)
