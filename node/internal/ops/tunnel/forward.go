package tunnel

import (
	"context"
	"io"
	"net"
	"net/netip"
	"sync"

	"golang.org/x/crypto/ssh"
)

// The limits of a tunnel's concurrent connections, each of which can buffer an SSH window of 2 MiB.
const (
	maxConns          = 64
	maxConnsPerClient = 32
)

// forward passes one connection from the relay to the listener, and returns when it is closed.
func (l *link) forward(ctx context.Context, offered ssh.NewChannel, relay net.Addr) {
	count := func(outcome string) { l.manager.accepted.WithLabelValues(l.name, outcome).Inc() }
	client, ok := clientAddress(offered.ExtraData(), relay)
	if !ok {
		count("invalid")
		_ = offered.Reject(ssh.ConnectionFailed, "invalid originator address")
		return
	}
	if !l.clients.add(client.Addr()) {
		count("over_limit")
		_ = offered.Reject(ssh.ResourceShortage, "too many connections")
		return
	}
	defer l.clients.remove(client.Addr())
	channel, requests, err := offered.Accept()
	if err != nil { // the session has ended
		return
	}
	count("accepted")
	near, far := net.Pipe() // a channel lacks the deadlines that the server needs
	defer context.AfterFunc(ctx, func() { _ = far.Close() })()
	var copying sync.WaitGroup
	defer copying.Wait()
	copying.Go(func() { ssh.DiscardRequests(requests) })
	copying.Go(func() { _, _ = io.Copy(far, channel); _ = far.Close() })
	copying.Go(func() { _, _ = io.Copy(channel, far); _, _ = channel.Close(), far.Close() })
	select {
	case l.manager.listener.conns <- forwardedConn{near, net.TCPAddrFromAddrPort(client)}:
	case <-l.manager.listener.closed:
		_ = near.Close()
	case <-ctx.Done():
	}
}

// clientAddress returns the originator of a forwarded-tcpip channel (RFC 4254, section 7.2). A client
// at the relay's localhost gets the relay's address, so that it is not mistaken for one on
// this host.
func clientAddress(payload []byte, relay net.Addr) (netip.AddrPort, bool) {
	var opened struct {
		Address    string
		Port       uint32
		Origin     string
		OriginPort uint32
	}
	if ssh.Unmarshal(payload, &opened) != nil {
		return netip.AddrPort{}, false
	}
	ip, err := netip.ParseAddr(opened.Origin)
	if tcp, ok := relay.(*net.TCPAddr); ok && (opened.Origin == "127.0.0.1" || opened.Origin == "::1") {
		ip = tcp.AddrPort().Addr()
	}
	return netip.AddrPortFrom(ip.Unmap().WithZone(""), uint16(opened.OriginPort)), err == nil //nolint:gosec // the port is only logged
}

// clientCount counts open connections by client address.
type clientCount struct {
	mu    sync.Mutex
	total int
	open  map[netip.Addr]int
}

// add counts a connection, unless that would exceed a limit.
func (c *clientCount) add(client netip.Addr) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.total >= maxConns || c.open[client] >= maxConnsPerClient {
		return false
	}
	if c.open == nil {
		c.open = map[netip.Addr]int{}
	}
	c.total++
	c.open[client]++
	return true
}

func (c *clientCount) remove(client netip.Addr) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.total--
	if c.open[client]--; c.open[client] == 0 {
		delete(c.open, client)
	}
}

// forwardedConn has the address of the relay's client.
type forwardedConn struct {
	net.Conn
	client net.Addr
}

// RemoteAddr implements [net.Conn].
func (c forwardedConn) RemoteAddr() net.Addr { return c.client }

// listener yields the forwarded connections of all tunnels.
type listener struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func newListener() *listener {
	return &listener{conns: make(chan net.Conn), closed: make(chan struct{})}
}

// Accept implements [net.Listener].
func (l *listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close implements [net.Listener].
func (l *listener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

// Addr implements [net.Listener].
func (*listener) Addr() net.Addr { return &net.UnixAddr{Net: kind, Name: kind} }
