package alerts

import (
	"context"
	"strings"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

const leaseTTL = 15 * time.Second

// holdLease takes or renews the lease, and reports false if another node holds it. Other errors
// are ignored, because an ODB that accepts no writes must not silence alerts.
func (m *Manager) holdLease(ctx context.Context) bool {
	now := m.now()
	if m.lease.Term != 0 && now.Sub(m.renewed).Abs() < leaseTTL/3 {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	m.released = false
	l, err := smallstate.AlertLease.Read(ctx, m.cfg.ODB)
	switch {
	case err != nil:
	case l.Left == 0:
		l, err = smallstate.AlertLease.Take(ctx, m.cfg.ODB, m.cfg.ID+" "+odb.NewID(), leaseTTL)
	case m.owns(l):
		l, err = m.cfg.ODB.RenewLease(ctx, l, leaseTTL)
	default:
		err = odb.Errorf(odb.Conflict, "take lease", smallstate.AlertLease.Name(), "%s holds it", l.Holder)
	}
	m.lease, m.renewed = l, now
	if err != nil {
		m.lease = odb.Lease{}
		m.log.DebugContext(ctx, "cannot hold the alert lease", "error", err)
	}
	return odb.KindOf(err) != odb.Conflict
}

// owns is also true for a lease of this node's previous process.
func (m *Manager) owns(l odb.Lease) bool { return strings.HasPrefix(l.Holder, m.cfg.ID+" ") }

// releaseLease gives up the lease, even one that was granted after its request had timed out. If
// that fails, the next call tries again: a replicated ODB restarts an unreleased lease at each
// election, which would block the coordinator for as long as the ODB is unstable.
func (m *Manager) releaseLease(ctx context.Context) {
	if m.released {
		return
	}
	m.lease = odb.Lease{}
	ctx, cancel := context.WithTimeout(ctx, peer.Patience/2)
	defer cancel()
	l, err := smallstate.AlertLease.Read(ctx, m.cfg.ODB)
	if err == nil && l.Left > 0 && m.owns(l) {
		err = m.cfg.ODB.ReleaseLease(ctx, l)
	}
	if err != nil {
		m.log.DebugContext(ctx, "cannot release the alert lease; retrying", "error", err)
		return
	}
	m.released = m.now().Sub(m.renewed).Abs() >= leaseTTL // until then, the last request may still be granted
}
