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
	// plaintextGreeting is what the accepting node sends on an unencrypted connection before any other data. It
	// confirms that the connecting node was authenticated.
	plaintextGreeting = "welcome\n"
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
	return peer.Service{Protocols: m.protocols(), Serve: m.serveForwarded}
}

// protocols returns the ALPN protocols for forwarding, in order of preference. An unencrypted
// protocol is negotiated only if both nodes enable it.
func (m *Mesh) protocols() []string {
	all := []string{cluster.TrunkProtocol, cluster.HopProtocol} // the second is for older nodes
	if m.cfg.Plaintext {
		all = append([]string{cluster.PlainTrunkProtocol, cluster.PlainHopProtocol}, all...)
	}
	return all
}

// isUnencrypted reports whether a protocol continues without encryption after the handshake.
func isUnencrypted(protocol string) bool {
	return protocol == cluster.PlainTrunkProtocol || protocol == cluster.PlainHopProtocol
}

// isMultiplexed reports whether a protocol multiplexes requests.
func isMultiplexed(protocol string) bool {
	return protocol == cluster.PlainTrunkProtocol || protocol == cluster.TrunkProtocol
}

// serveForwarded handles the requests that another node forwards, until the connection closes.
func (m *Mesh) serveForwarded(conn *tls.Conn) {
	id, err := m.cfg.Trust.Check(conn.ConnectionState())
	if err != nil {
		_ = conn.Close()
		return
	}
	var nc net.Conn = conn
	protocol := conn.ConnectionState().NegotiatedProtocol
	if isUnencrypted(protocol) {
		nc = conn.NetConn()
		if _, err := io.WriteString(nc, plaintextGreeting); err != nil {
			_ = nc.Close()
			return
		}
	}
	m.conns.add(nc, id)
	defer m.conns.remove(nc)
	serveConn := func(one net.Conn) { m.server.ServeConn(context.Background(), one) }
	if !isMultiplexed(protocol) {
		serveConn(nc)
		return
	}
	err = trunk.Serve(nc, serveConn)
	m.log.Debug("peer connection closed", "node", id, "error", err)
}

// dial connects to the balancer of another node, and reports whether the connection multiplexes
// requests (see package trunk).
func (m *Mesh) dial(ctx context.Context, to peerAddr) (net.Conn, bool, error) {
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
	if !isUnencrypted(protocol) {
		return conn, isMultiplexed(protocol), nil
	}
	if err := awaitGreeting(ctx, conn.NetConn()); err != nil {
		return nil, false, errors.Join(fmt.Errorf("connect to %s without encryption: %w", to.control, err), conn.NetConn().Close())
	}
	return conn.NetConn(), isMultiplexed(protocol), nil
}

// awaitGreeting waits for plaintextGreeting. Unencrypted data must not be sent before the remote node
// has verified this node's certificate.
func awaitGreeting(ctx context.Context, nc net.Conn) error {
	deadline, ok := ctx.Deadline()
	if !ok {
		deadline = time.Now().Add(connectTimeout)
	}
	greeting := make([]byte, len(plaintextGreeting))
	err := nc.SetReadDeadline(deadline)
	if err == nil {
		_, err = io.ReadFull(nc, greeting)
	}
	if err == nil && string(greeting) != plaintextGreeting {
		err = errors.New("the remote node rejected this node")
	}
	return errors.Join(err, nc.SetReadDeadline(time.Time{}))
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
