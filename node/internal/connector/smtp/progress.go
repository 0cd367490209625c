package smtp

import (
	"crypto/tls"
	"io"
	"net"
	"time"

	"signalbox.internal/odb"
)

const (
	maxResponses = 4 << 20 // bytes that a server may send in one session

	// blockTimeout is the time that RFC 5321, 4.5.3.2.5, allows for sending one block of the content.
	blockTimeout = 3 * time.Minute
	blockSize    = 32 << 10
	// sendBuffer limits what the kernel accepts ahead of the network. It would otherwise grow to several
	// megabytes, so that one write blocks for minutes on a slow link, and the final dot seems sent too early.
	sendBuffer = 128 << 10
)

// silenceLimits are the longest times without progress.
type silenceLimits struct{ command, block, confirmation time.Duration }

func silenceLimitsOf(spec *odb.OutgoingSpec) silenceLimits {
	command, confirmation := spec.Timeout.Std(), spec.SMTP.ConfirmTimeout.Std()
	return silenceLimits{command: command, block: max(command, min(blockTimeout, confirmation)), confirmation: confirmation}
}

// watchedConn fails a read or write that makes no progress. It also bounds what is read, because net/smtp
// accepts responses of any size.
type watchedConn struct {
	net.Conn
	from  io.Reader
	limit time.Duration
}

func watch(conn net.Conn, limit time.Duration) *watchedConn {
	raw := conn
	if secured, ok := conn.(*tls.Conn); ok {
		raw = secured.NetConn()
	}
	if tcp, ok := raw.(interface{ SetWriteBuffer(int) error }); ok {
		_ = tcp.SetWriteBuffer(sendBuffer) // the limit of a block also suits the default on most links
	}
	return &watchedConn{Conn: conn, from: io.LimitReader(conn, maxResponses), limit: limit}
}

func (c *watchedConn) extend() error {
	return c.SetDeadline(time.Now().Add(c.limit))
}

func (c *watchedConn) Read(p []byte) (int, error) {
	if err := c.extend(); err != nil {
		return 0, err
	}
	return c.from.Read(p)
}

func (c *watchedConn) Write(p []byte) (written int, err error) {
	for written < len(p) {
		if err := c.extend(); err != nil {
			return written, err
		}
		n, err := c.Conn.Write(p[written:min(written+blockSize, len(p))])
		written += n
		if err != nil {
			return written, err
		}
	}
	return written, nil
}
