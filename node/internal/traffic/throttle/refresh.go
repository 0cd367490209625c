package throttle

import (
	"context"
	"time"

	"signalbox.internal/odb/backoff"
)

// Run exchanges holds and reserved slots with Redis until ctx ends. Without it, a hold applies only to this node.
func (m *Manager) Run(ctx context.Context) {
	if m.cfg.Redis == nil {
		return
	}
	tick := time.NewTicker(2 * pollEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			m.refresh(ctx)
		case <-m.syncWanted:
			m.syncUsedHolds(ctx)
			backoff.Sleep(ctx, syncEvery)
		}
	}
}

// refresh exchanges all holds and reserved slots, so that a node without traffic knows them too.
func (m *Manager) refresh(ctx context.Context) {
	limiters := m.active.Load().limiters
	held := len(limiters) > 0 && m.anyHold(ctx)
	for _, l := range limiters {
		if held || !l.hold.isIdle() || l.hold.used.Load() { // a node of the previous release does not set anyHoldKey
			l.hold.sync(ctx)
		}
		if l.rate != nil {
			l.rate.take(ctx, opSync, 0)
		}
	}
}

// syncUsedHolds exchanges the holds of the connections with traffic. That takes one request while there are none.
func (m *Manager) syncUsedHolds(ctx context.Context) {
	held := m.anyHold(ctx)
	for _, l := range m.active.Load().limiters {
		if l.hold.used.Load() && (held || !l.hold.isIdle()) {
			l.hold.sync(ctx)
		}
	}
}
