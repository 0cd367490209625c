package ftp

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"

	"signalbox.internal/node/internal/connector"
)

// maxReply limits the response to one command, in bytes.
const maxReply = 1 << 20

// socket is a TCP connection that records progress and ends with its session.
type socket struct {
	net.Conn
	session *session
	detach  func() bool
	control bool
	reply   int  // bytes since the last command
	failed  bool // a read or write has failed on this or one of its data connections
}

func (s *session) dial(address string, control bool) (*socket, error) {
	conn, err := connector.DialTCP(s.life, s.link.host, address)
	if err != nil {
		return nil, err
	}
	c := &socket{Conn: conn, session: s, control: control}
	c.detach = context.AfterFunc(s.life, c.reset)
	return c, nil
}

// reset closes the socket. On a data connection, the server sees that the transfer was aborted.
func (c *socket) reset() {
	if tcp, ok := c.Conn.(*net.TCPConn); ok && !c.control {
		_ = tcp.SetLinger(0)
	}
	_ = c.Conn.Close()
}

func (c *socket) touch() {
	c.session.progress.Touch()
	if !c.control { // commands alone do not show that the server responds
		c.session.link.pool.progress.Touch()
	}
}

// Read implements [net.Conn].
func (c *socket) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.control {
		if c.reply += n; c.reply > maxReply {
			n, err = 0, errors.New("the server's response is too long")
		}
		if n > 0 {
			c.session.link.pool.progress.Touch()
		}
	} else if n > 0 {
		c.touch()
	}
	if err != nil && (c.control || !errors.Is(err, io.EOF)) {
		c.session.control.failed = true
	}
	return n, err
}

// Write implements [net.Conn].
func (c *socket) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	c.reply = 0
	if err == nil {
		c.touch()
	} else if c.control {
		c.failed = true
	}
	return n, err
}

// Close implements [net.Conn].
func (c *socket) Close() error {
	c.detach()
	return c.Conn.Close()
}

// dialData opens a data connection to the host of the control connection, whatever address the
// server has announced.
func (s *session) dialData(announced string) (net.Conn, error) {
	host, _, _ := net.SplitHostPort(s.control.RemoteAddr().String())
	_, port, _ := net.SplitHostPort(announced)
	conn, err := s.dial(net.JoinHostPort(host, port), false)
	if s.life.Err() == nil {
		s.link.noEPSV.Store(s.noEPSV && err == nil)
	}
	s.data = conn
	if err != nil {
		s.retryPASV = !s.noEPSV && !strings.Contains(host, ":") // PASV has no IPv6 addresses
		return nil, connector.AtStep(connector.StepTCP, fmt.Errorf("open a data connection: %w; check that firewalls allow the server's passive ports", errors.Unwrap(err)))
	}
	if s.tls == nil {
		return s.tap.divert(conn), nil
	}
	return s.tap.divert(&securedData{Conn: tls.Client(conn, s.tls), socket: conn}), nil
}

// securedData is a data connection with TLS. Its handshake starts with the first read or write,
// because servers accept the connection only after the command.
type securedData struct {
	*tls.Conn
	socket *socket
	upload bool
}

// Write implements [net.Conn].
func (c *securedData) Write(p []byte) (int, error) {
	c.upload = true
	return c.Conn.Write(p)
}

// Handshake is what the library calls instead of Write for an empty upload.
func (c *securedData) Handshake() error {
	c.upload = true
	return c.HandshakeContext(c.socket.session.life)
}

// Close reads the session tickets of TLS 1.3 after an upload. Closing a socket with unread data
// resets it, and the server would lose the end of the file.
func (c *securedData) Close() error {
	if c.upload && c.CloseWrite() == nil {
		if half, ok := c.socket.Conn.(interface{ CloseWrite() error }); ok {
			_ = half.CloseWrite()
		}
		_, _ = io.CopyN(io.Discard, c.Conn, maxReply)
	}
	_ = c.Conn.Close() // the server's reply says whether the transfer is complete
	return nil
}
