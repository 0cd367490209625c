package certificates

import (
	"crypto/sha256"
	"fmt"
	"time"
)

// ticketLife is how long new session tickets are made with one key. A client can come
// back with one for as long again.
const ticketLife = 12 * time.Hour

// ticketKeys returns the keys of session tickets as they are now: the first makes tickets,
// the others open them, also those of a node whose clock is ahead or behind.
func (m *Manager) ticketKeys() [][32]byte {
	if m.cfg.TicketKeys == nil {
		return nil
	}
	asks := sha256.New() // a client that was not asked for its certificate shakes hands anew when it is
	for _, c := range m.clients {
		_, _ = asks.Write(c.Raw)
	}
	period := m.cfg.Now().Unix() / int64(ticketLife/time.Second)
	var all [][32]byte
	for _, at := range []int64{period, period - 1, period + 1} {
		keys := m.cfg.TicketKeys(fmt.Sprintf("session tickets %x %d", asks.Sum(nil), at))
		all = append(all, keys[:min(len(keys), 2)]...) // the newest, and the one before while nodes change over
	}
	return all
}
