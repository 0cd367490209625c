package tcp

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/node/internal/connector/pool"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

const (
	// pingWait is how long a ping waits for the server to reject a connection that it has accepted.
	pingWait = 200 * time.Millisecond
	// pingReuse is how long an open connection replaces a ping after its last use.
	pingReuse = time.Minute
)

// link is the connections of one definition.
type link struct {
	*connectionSettings
	spec    *odb.OutgoingSpec
	host    connector.Host
	framing framing
	pool    *pool.Pool[*slot]
	open    atomic.Int64 // connections of the pool
	sockets sync.Map     // has each *outbound as a key until its socket is closed
	replies replyTimes
	tracer  *trace.Tracer

	// serverCloses is set once the server has dropped a connection instead of replying to its second message.
	// Each message then gets its own connection.
	serverCloses atomic.Bool
}

// Open implements [connector.Connector].
func (c Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	s := connector.SettingsOf[connectionSettings](spec.Settings)
	l := &link{connectionSettings: s, spec: spec, host: h, framing: framing{s.Framing, s.LengthBytes}, tracer: c.cfg.Tracer}
	l.pool = pool.New(h.Name(), s.MaxOpen, spec.Timeout.Std(), l.newSlot)
	return l, nil
}

// Ping implements [connector.Link]. It sends nothing, and opens no second connection while one
// is in use, because many devices accept only one.
func (l *link) Ping(ctx context.Context) error {
	l.pool.Prune(pingReuse)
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

// Close implements [connector.Link]. The server has closeWait to send its remaining acknowledgements.
func (l *link) Close() error {
	l.pool.Prune(0)
	deadline := time.Now().Add(closeWait)
	for key := range l.sockets.Range {
		c, _ := key.(*outbound)
		select {
		case <-c.aborted:
		case <-time.After(time.Until(deadline)):
			c.abort()
		}
	}
	return nil
}

func (l *link) dial(ctx context.Context) (net.Conn, error) {
	return connector.Dial(ctx, progress.Host(l.host), l.spec, connector.Address(l.spec, 0, 0))
}

func (l *link) connect(ctx context.Context) (*outbound, error) {
	socket, err := l.dial(ctx)
	if err != nil {
		return nil, err
	}
	return l.newOutbound(socket), nil
}
