package mesh

import (
	"context"
	"net"
	"time"

	"signalbox.internal/lb/trunk"
)

// Quiesce prepares for a handover to another process. It notifies the other nodes and waits up to limit for
// this node's requests to finish; see [lb.Balancer.Quiesce]. That includes requests that are only uploading or
// downloading, because a completed upload still needs the state that is being handed over.
func (m *Mesh) Quiesce(ctx context.Context, limit time.Duration) {
	m.AnnounceLeave(ctx)
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	m.cfg.Balancer.Quiesce(ctx, func() bool { return true })
}

// ForwardToSuccessor forwards new requests, and those that have waited since [Mesh.Quiesce], to the process
// that now runs this node and has inherited its control port. The caller calls release after the last request.
func (m *Mesh) ForwardToSuccessor(control net.Addr) (release func()) {
	inUse, disconnect := context.WithCancel(context.Background())
	d := &trunk.Dialer{Connect: func(ctx context.Context) (net.Conn, error) {
		nc, err := m.dial(ctx, peerAddr{m.cfg.ID, control.String()})
		if err == nil {
			context.AfterFunc(inUse, func() { _ = nc.Close() })
		}
		return nc, err
	}}
	closePool := m.cfg.Balancer.ForwardTo(d.Dial)
	return func() { closePool(); disconnect() }
}
