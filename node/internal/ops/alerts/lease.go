package alerts

import (
	"context"
	"strings"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
)

const (
	leaseName = "alerts"
	leaseTTL  = 15 * time.Second
)

// holdLease takes or renews the lease, and reports false if another node holds it. Other errors
// are ignored, because an ODB that accepts no writes must not silence alerts.
func (m *Manager) holdLease(ctx context.Context) bool {
	now := m.now()
	if m.lease.Term != 0 && now.Sub(m.renewed).Abs() < leaseTTL/3 {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	l, err := m.cfg.ODB.ReadLease(ctx, leaseName)
	switch {
	case err != nil:
	case l.Left == 0:
		l, err = m.cfg.ODB.TakeLease(ctx, leaseName, m.cfg.ID+" "+odb.NewID(), leaseTTL)
	case strings.HasPrefix(l.Holder, m.cfg.ID+" "): // also that of this node's previous process
		l, err = m.cfg.ODB.RenewLease(ctx, l, leaseTTL)
	default:
		err = odb.Errorf(odb.Conflict, "take lease", leaseName, "%s holds it", l.Holder)
	}
	if m.lease, m.renewed = l, now; err != nil {
		m.lease = odb.Lease{}
		m.log.DebugContext(ctx, "cannot hold the alert lease", "error", err)
	}
	return odb.KindOf(err) != odb.Conflict
}

func (m *Manager) releaseLease(ctx context.Context) {
	if m.lease.Term == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, peer.Patience/2)
	defer cancel()
	if err := m.cfg.ODB.ReleaseLease(ctx, m.lease); err != nil {
		m.log.DebugContext(ctx, "cannot release the alert lease; it will expire", "error", err)
	}
	m.lease = odb.Lease{}
}
