package mesh

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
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
	// extraHeaderBytes is the allowance for the client's certificate and the other details that
	// the forwarding node adds to the header.
	extraHeaderBytes = 64 << 10
)

// peerConnLimits returns the HTTP limits for connections between nodes. The forwarding node
// enforces the client's timeouts, so the timeouts here only guard against a node that hangs.
func peerConnLimits(maxHeader int) front.Limits {
	return front.Limits{
		MaxHeaderBytes: maxHeader + extraHeaderBytes, MaxHeaders: 200,
		BodyIdle: 5 * time.Minute, BodyRate: 1, AnswerIdle: 5 * time.Minute,
	}
}

// Service returns the control port service that accepts forwarded requests.
func (m *Mesh) Service() peer.Service {
	return peer.Service{Protocols: []string{cluster.TrunkProtocol}, Serve: m.serveForwarded}
}

// serveForwarded handles the requests that another node forwards, until the connection closes.
func (m *Mesh) serveForwarded(conn *tls.Conn) {
	id, err := m.cfg.Trust.Check(conn.ConnectionState())
	if err != nil {
		_ = conn.Close()
		return
	}
	m.conns.add(conn, id)
	defer m.conns.remove(conn)
	err = trunk.Serve(conn, func(stream net.Conn) { m.server.ServeConn(context.Background(), stream) })
	m.log.Debug("peer connection closed", "node", id, "error", err)
}

// dial connects to the balancer of another node. The connection is for a [trunk.Dialer].
func (m *Mesh) dial(ctx context.Context, to peerAddr) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	nc, err := new(net.Dialer).DialContext(ctx, "tcp", to.control)
	if err != nil {
		return nil, err
	}
	conn := tls.Client(socket.Quick(nc), m.cfg.Trust.ClientTLS(to.id, cluster.TrunkProtocol))
	if err := conn.HandshakeContext(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("connect to %s: %w", to.control, err), nc.Close())
	}
	return conn, nil
}

// Shutdown closes the connections from other nodes. A connection with a request in flight is closed
// after the response, or when ctx expires.
func (m *Mesh) Shutdown(ctx context.Context) error {
	err := m.server.Shutdown(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		err = m.server.Close()
	}
	m.conns.closeNonMembers(nil)
	return err
}

// peerConns maps the connections from other nodes to their node IDs.
type peerConns struct {
	mu      sync.Mutex
	nodeIDs map[net.Conn]string
}

func (c *peerConns) add(nc net.Conn, id string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.nodeIDs == nil {
		c.nodeIDs = map[net.Conn]string{}
	}
	c.nodeIDs[nc] = id
}

func (c *peerConns) remove(nc net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.nodeIDs, nc)
}

// closeNonMembers closes the connections of nodes that are not in views.
func (c *peerConns) closeNonMembers(views []member.View) {
	members := map[string]bool{}
	for _, v := range views {
		members[v.ID] = true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for nc, id := range c.nodeIDs {
		if !members[id] {
			_ = nc.Close()
		}
	}
}
