package mesh

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/lb/front"
	"signalbox.internal/lb/socket"
	"signalbox.internal/lb/trunk"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
)

const (
	connectTimeout = 5 * time.Second
	// welcome is the first that a node says without encryption: it has let the other one in.
	welcome = "welcome\n"
	// besides is how much longer a header may be between nodes: it has the client's
	// certificate, and what else the first node says of the client.
	besides = 64 << 10
)

// hopLimits are those of connections between nodes. The node that has the client keeps the
// times; these are for one that hangs.
func hopLimits(maxHeader int) front.Limits {
	return front.Limits{
		MaxHeaderBytes: maxHeader + besides, MaxHeaders: 200,
		BodyIdle: 5 * time.Minute, BodyRate: 1, AnswerIdle: 5 * time.Minute,
	}
}

// Service answers other nodes at the control port.
func (m *Mesh) Service() peer.Service { return peer.Service{Protocols: m.protocols(), Serve: m.serve} }

// protocols are those by which this node hands requests on and takes them. Without
// encryption it does so only with a node that has it set, too.
func (m *Mesh) protocols() []string {
	all := []string{cluster.TrunkProtocol, cluster.HopProtocol} // the second is for older nodes
	if m.cfg.Plain {
		all = append([]string{cluster.PlainTrunkProtocol, cluster.PlainHopProtocol}, all...)
	}
	return all
}

// isPlain reports whether a connection goes on without encryption, by its protocol.
func isPlain(protocol string) bool {
	return protocol == cluster.PlainTrunkProtocol || protocol == cluster.PlainHopProtocol
}

// isTrunk reports whether a connection carries many requests at a time.
func isTrunk(protocol string) bool {
	return protocol == cluster.PlainTrunkProtocol || protocol == cluster.TrunkProtocol
}

// serve answers what another node hands on, until its connection ends.
func (m *Mesh) serve(conn *tls.Conn) {
	id, err := m.cfg.Trust.Check(conn.ConnectionState())
	if err != nil {
		_ = conn.Close()
		return
	}
	var nc net.Conn = conn
	protocol := conn.ConnectionState().NegotiatedProtocol
	if isPlain(protocol) {
		nc = conn.NetConn()
		if _, err := io.WriteString(nc, welcome); err != nil {
			_ = nc.Close()
			return
		}
	}
	m.conns.add(nc, id)
	defer m.conns.remove(nc)
	answer := func(one net.Conn) { m.server.ServeConn(context.Background(), one) }
	if !isTrunk(protocol) {
		answer(nc)
		return
	}
	err = trunk.Serve(nc, answer)
	m.log.Debug("peer connection closed", "node", id, "error", err)
}

// dial connects to the balancer of another node, and reports whether the connection is a trunk.
func (m *Mesh) dial(ctx context.Context, to way) (net.Conn, bool, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	nc, err := new(net.Dialer).DialContext(ctx, "tcp", to.control)
	if err != nil {
		return nil, false, err
	}
	conn := tls.Client(socket.Quick(nc), m.cfg.Trust.ClientTLS(to.id, m.protocols()...))
	if err := conn.HandshakeContext(ctx); err != nil {
		return nil, false, errors.Join(fmt.Errorf("connect to %s: %w", to.control, err), nc.Close())
	}
	protocol := conn.ConnectionState().NegotiatedProtocol
	if !isPlain(protocol) {
		return conn, isTrunk(protocol), nil
	}
	if err := welcomed(ctx, conn.NetConn()); err != nil {
		return nil, false, errors.Join(fmt.Errorf("connect to %s without encryption: %w", to.control, err), conn.NetConn().Close())
	}
	return conn.NetConn(), isTrunk(protocol), nil
}

// welcomed waits until the other side has let this one in: before it has seen the
// certificate, it cannot speak without encryption.
func welcomed(ctx context.Context, nc net.Conn) error {
	end, ok := ctx.Deadline()
	if !ok {
		end = time.Now().Add(connectTimeout)
	}
	said := make([]byte, len(welcome))
	err := nc.SetReadDeadline(end)
	if err == nil {
		_, err = io.ReadFull(nc, said)
	}
	if err == nil && string(said) != welcome {
		err = errors.New("the remote node rejected this node")
	}
	return errors.Join(err, nc.SetReadDeadline(time.Time{}))
}

// Shutdown ends the connections of other nodes, those in use after their answer.
func (m *Mesh) Shutdown(ctx context.Context) error {
	err := m.server.Shutdown(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		err = m.server.Close()
	}
	m.conns.keep(nil)
	return err
}

// conns are the connections of other nodes, by the node's id.
type conns struct {
	mu  sync.Mutex
	all map[net.Conn]string
}

func (c *conns) add(nc net.Conn, id string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all == nil {
		c.all = map[net.Conn]string{}
	}
	c.all[nc] = id
}

func (c *conns) remove(nc net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.all, nc)
}

// keep ends the connections of those who are no members any more.
func (c *conns) keep(views []member.View) {
	members := map[string]bool{}
	for _, v := range views {
		members[v.ID] = true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for nc, id := range c.all {
		if !members[id] {
			_ = nc.Close()
		}
	}
}
