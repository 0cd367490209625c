package raftgroup

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb/replica"
)

const (
	// removalProtocol is the ALPN name of the query. The caller's certificate is the whole request.
	removalProtocol = "signalbox-removal/1"
	maxRemovalReply = 1 << 20
)

// removalReply is a peer's response to the query whether the caller was removed.
type removalReply struct {
	Removal *history `json:"removal,omitempty"` // nil if it knows of no removal

	from string // the authenticated ID of the peer; empty if none responded
}

// confirms reports whether the listed member p responded and knows of no removal.
func (r removalReply) confirms(p member.Contact) bool {
	return r.from == p.ID && r.Removal == nil && !p.Unlisted
}

// RemovalService responds to [Group.CheckRemoval], and receives notices. A removed node
// may lack a certificate of the current CA.
func (g *Group) RemovalService() peer.Service {
	return peer.Service{Protocols: []string{removalProtocol, noticeProtocol}, Anybody: true, Serve: func(conn *tls.Conn) {
		defer conn.Close() //nolint:errcheck // the caller retries
		if conn.ConnectionState().NegotiatedProtocol == noticeProtocol {
			g.receiveNotice(conn)
			return
		}
		ctx, cancel := context.WithTimeout(context.Background(), handshakeTimeout)
		defer cancel()
		reply, err := g.removalOf(ctx, conn)
		if err == nil {
			err = errors.Join(conn.SetDeadline(time.Now().Add(handshakeTimeout)), json.NewEncoder(conn).Encode(reply))
		}
		if err != nil {
			g.log.Debug("cannot respond to a removal query", "error", err)
		}
	}}
}

func (g *Group) removalOf(ctx context.Context, conn *tls.Conn) (reply removalReply, err error) {
	o, caller := g.currentReplica(), conn.ConnectionState()
	id, err := cluster.IDOf(caller.PeerCertificates[0].PublicKey)
	if err != nil || o == nil {
		return reply, err
	}
	read := o.history
	if listed, known := g.cfg.IsMember(id); known && !listed { // a member's start is not delayed
		read = o.awaitHistory
	}
	h, err := read(ctx)
	if err != nil {
		return reply, err
	}
	removed, isNode := h.Removed[id]
	if removed && h.Epoch > 0 {
		g.noteRunning(id, conn.RemoteAddr())
	}
	if !isNode && h.Epoch > 0 && !g.inGroup(id) && g.verifyCertificate(caller) == nil {
		removed, err = g.leftGroup(ctx, o, id)
	}
	if removed {
		reply.Removal = &h
	}
	return reply, err
}

// leftGroup reports whether id is absent from the group's current configuration. It needs a quorum.
func (g *Group) leftGroup(ctx context.Context, o *openReplica, id string) (bool, error) {
	if !g.rescuing.TryRLock() {
		return false, errors.New("a rescue is in progress")
	}
	defer g.rescuing.RUnlock()
	if _, err := o.ListMembers(ctx); err != nil { // catches up with the leader
		return false, err
	}
	all, err := o.Members()
	return err == nil && !slices.ContainsFunc(all, func(m replica.Member) bool { return m.ID == id }), err
}

// verifyCertificate checks a peer against the cluster's CA, whether or not it is a member.
func (g *Group) verifyCertificate(s tls.ConnectionState) error {
	trust := g.cfg.Trust
	trust.Member = func(string) bool { return true }
	_, err := trust.Check(s)
	return err
}

// queryRemovals asks peers concurrently, and returns their replies in the same order.
func (g *Group) queryRemovals(ctx context.Context, peers []member.Contact) []removalReply {
	ctx, cancel := context.WithTimeout(ctx, 2*electionTimeout(g.cfg.Profile))
	defer cancel()
	replies := make([]removalReply, len(peers))
	var queries sync.WaitGroup
	for i, p := range peers {
		queries.Go(func() { replies[i] = g.queryRemoval(ctx, p) })
	}
	queries.Wait()
	return replies
}

// queryRemoval asks the host at p's address, which may be p's replacement. A listed member is
// authenticated by its key, and any other by the cluster's CA.
func (g *Group) queryRemoval(ctx context.Context, p member.Contact) (reply removalReply) {
	config := g.cfg.Trust.ClientTLS("", removalProtocol)
	config.VerifyConnection = func(s tls.ConnectionState) (err error) {
		if reply.from, err = cluster.IDOf(s.PeerCertificates[0].PublicKey); err != nil || reply.from == p.ID && !p.Unlisted {
			return err
		}
		return g.verifyCertificate(s)
	}
	conn, err := (&tls.Dialer{Config: config}).DialContext(ctx, "tcp", p.Control)
	if err != nil {
		return removalReply{}
	}
	defer conn.Close() //nolint:errcheck // only read
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	if json.NewDecoder(io.LimitReader(conn, maxRemovalReply)).Decode(&reply) != nil {
		return removalReply{}
	}
	return reply
}
