package tcp

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/pool"
	"signalbox.internal/odb"
)

const (
	// pingWait is how long a ping waits for the server to reject a connection that it has accepted.
	pingWait = 200 * time.Millisecond
	// pingReuse is how long an open connection replaces a ping after its last use.
	pingReuse = time.Minute
)

// link has separate connections for messages without a reply, so that a request cannot read a
// reply that the server has sent anyway.
type link struct {
	*connectionSettings
	spec            *odb.OutgoingSpec
	host            connector.Host
	framing         framing
	requests, sends *pool.Pool[*outbound]
	open            atomic.Int64 // connections of the pools
}

// Open implements [connector.Connector].
func (Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	s := connector.SettingsOf[connectionSettings](spec.Settings)
	l := &link{connectionSettings: s, spec: spec, host: h, framing: framing{s.Framing, s.LengthBytes}}
	l.requests = pool.New(h.Name(), s.MaxOpen, spec.Timeout.Std(), l.connect)
	l.sends = pool.New(h.Name(), s.MaxOpen, spec.Timeout.Std(), l.connect)
	return l, nil
}

// Ping implements [connector.Link]. It sends nothing, and opens no second connection while one
// is in use, because many devices accept only one.
func (l *link) Ping(ctx context.Context) error {
	l.requests.Prune(pingReuse)
	l.sends.Prune(pingReuse)
	if l.open.Load() > 0 {
		return nil
	}
	socket, err := l.dial(ctx)
	if err != nil {
		return err
	}
	defer pool.Abort(socket)
	_ = socket.SetReadDeadline(time.Now().Add(pingWait))
	switch _, err = socket.Read(make([]byte, 1)); {
	case err == nil || errors.Is(err, os.ErrDeadlineExceeded):
		return nil
	case l.spec.TLS.Mode == odb.TLSRequired: // TLS 1.3 rejects a client after the handshake
		return connector.AtStep(connector.StepTLS, fmt.Errorf("the server closed the connection after the handshake (%w); check whether it requires tls.cert", err))
	}
	return connector.AtStep(connector.StepPermission, errors.New("the server accepted the connection and closed it; check its allowed addresses and its connection limit"))
}

// Close implements [connector.Link].
func (l *link) Close() error {
	l.requests.Prune(0)
	l.sends.Prune(0)
	return nil
}

func (l *link) dial(ctx context.Context) (net.Conn, error) {
	return connector.Dial(ctx, l.host, l.spec, connector.Address(l.spec, 0, 0))
}

func (l *link) connect(ctx context.Context) (*outbound, error) {
	socket, err := l.dial(ctx)
	if err != nil {
		return nil, err
	}
	l.open.Add(1)
	return &outbound{
		socket: socket, frames: newFrameReader(l.framing, socket, int(l.MaxReply)),
		close: sync.OnceFunc(func() {
			l.open.Add(-1)
			pool.Abort(socket)
		}),
	}, nil
}

// outbound is one connection to the server.
type outbound struct {
	socket   net.Conn
	frames   *frameReader
	close    func()
	unusable chan struct{} // closed when the server has closed the connection or sent a frame unasked
	watched  chan struct{} // closed when the goroutine of watch has exited; nil if it never does
}

// watch closes an idle connection as soon as the server closes it or sends anything, which the
// next request would take for its reply.
func (c *outbound) watch() {
	c.unusable, c.watched = make(chan struct{}), make(chan struct{})
	go func() {
		defer close(c.watched)
		if err := c.frames.await(); !errors.Is(err, os.ErrDeadlineExceeded) {
			close(c.unusable)
			c.close()
		}
	}()
}

// discard drops whatever the server sends, until it closes the connection.
func (c *outbound) discard() {
	if c.unusable != nil {
		return
	}
	c.unusable = make(chan struct{})
	go func() {
		_, _ = io.Copy(io.Discard, c.socket)
		close(c.unusable)
		c.close()
	}()
}

// Reusable implements [pool.Conn].
func (c *outbound) Reusable(time.Duration) bool {
	if c.watched != nil {
		_ = c.socket.SetReadDeadline(time.Now())
		<-c.watched
		_ = c.socket.SetReadDeadline(time.Time{})
	}
	select {
	case <-c.unusable:
		return false
	default:
		return true
	}
}

// Close implements [pool.Conn].
func (c *outbound) Close() { c.close() }

// receive returns the next message from the server.
func (c *outbound) receive() ([]byte, error) {
	if err := c.frames.await(); err != nil {
		return nil, fmt.Errorf("no reply (%w); check tcp.framing and tls.mode", err)
	}
	f := c.frames.read()
	if errors.Is(f.defect, errTooLarge) {
		return nil, &replyError{fmt.Errorf("the reply exceeds tcp.max_reply of %s; raise it, or check tcp.framing", odb.Size(c.frames.limit))}
	}
	if f.defect != nil && !f.last {
		return nil, &replyError{fmt.Errorf("the reply is malformed: %w", f.defect)}
	}
	return f.data, f.defect
}

// replyError means that the server has responded, but not with what the call needs.
type replyError struct{ error }
