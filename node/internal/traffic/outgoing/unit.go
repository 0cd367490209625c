package outgoing

import (
	"context"

	"signalbox.internal/node/internal/connector"
)

// CheckUnit is like [Manager.Check] for one device of a [connector.UnitPinger]. It does not change the
// connection's health, and returns only the unit's last contact.
func (m *Manager) CheckUnit(ctx context.Context, name string, unit int, repeated bool) (h Health, err error) {
	c, err := m.acquire(name, nil)
	if err != nil {
		return h, err
	}
	defer c.release()
	ctx, done := m.bind(ctx)
	defer done()
	if pinger, ok := c.link.(connector.UnitPinger); ok {
		h.LastContact, err = pinger.PingUnit(ctx, unit, repeated)
	}
	return h, err
}
