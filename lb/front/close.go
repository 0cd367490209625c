package front

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"time"
)

// noTime is the zero time.Time. As a deadline, it means no deadline.
var noTime time.Time

// lingerTimeout is how long a connection stays half-closed after a response while the client may
// still be sending. If the server closed it immediately, the client might never read the response.
const lingerTimeout = 500 * time.Millisecond

// handshake performs the TLS handshake. On failure it closes the connection and returns false. If the client
// sent plain HTTP instead of TLS, it receives an error response before the close.
func (c *conn) handshake(nc *tls.Conn, deadline time.Time) bool {
	_ = nc.SetDeadline(deadline) // on a closed connection the handshake fails
	err := nc.HandshakeContext(c.ctx)
	var plain tls.RecordHeaderError
	if errors.As(err, &plain) && plain.Conn != nil && allInClass(string(plain.RecordHeader[:3]), classToken) {
		c.setNetConn(plain.Conn)
		c.serveRequest("", errTLSRequired)
		return false
	}
	if err != nil {
		c.close()
		c.srv.debug("TLS handshake failed", "remote", c.remote, "error", err)
		return false
	}
	_ = nc.SetDeadline(noTime)
	return true
}

// lingerClose closes the connection after a response. If clientMaySend is true, it first half-closes the
// connection and discards input for up to lingerTimeout, so that a client that is still sending can read
// the response.
func (c *conn) lingerClose(clientMaySend bool) {
	if clientMaySend && c.out.err == nil && closeWrite(c.net) == nil {
		c.armReadDeadline(time.Now().Add(lingerTimeout), 0)
		_, _ = io.CopyN(io.Discard, c.net, maxDiscard) // until the client closes too
	}
	c.close()
}

// close closes the connection and releases its buffers.
func (c *conn) close() {
	c.in.r = c.in.w
	c.in.release()
	c.releaseOutput()
	_ = c.net.Close()
	c.untrack(http.StateClosed)
	c.signalDone()
}

// untrack reports the connection's final state and removes it from the server.
func (c *conn) untrack(state http.ConnState) {
	c.reportState(state)
	c.srv.removeConn(c)
}

// signalDone unblocks the ServeConn call that is waiting for this connection, if there is one.
func (c *conn) signalDone() {
	if c.done != nil {
		close(c.done)
	}
}

// closeWrite half-closes nc, or returns http.ErrNotSupported if nc has no CloseWrite method.
func closeWrite(nc net.Conn) error {
	if half, ok := nc.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return http.ErrNotSupported
}
