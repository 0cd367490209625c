package websocket

import (
	"context"
	"fmt"
	"time"

	"signalbox.internal/node/internal/connector"
)

const (
	reportDrops = 3               // the length of a streak that is reported
	shortLived  = 5 * time.Minute // a connection that lasts longer ends a streak
	dropMargin  = 5 * time.Second
)

// dropStreak describes the short-lived connections that a channel has lost in a row. Between
// them, the channel is up, although it misses messages at each reconnect.
type dropStreak struct {
	count   int
	longest time.Duration
	cause   error // of the last one
}

// endedBy reports whether a connection of this age has clearly outlived those of the streak.
func (d dropStreak) endedBy(age time.Duration) bool {
	return d.count > 0 && age > 2*d.longest+dropMargin || age > shortLived
}

// recordDrop adds the connection to the streak, unless this node has closed it.
func (s *source) recordDrop() {
	select {
	case <-s.closing:
		return
	default:
	}
	age := time.Since(s.opened)
	s.link.mu.Lock()
	defer s.link.mu.Unlock()
	d := s.link.drops[s.channel]
	if d.endedBy(age) {
		d = dropStreak{}
	}
	if age <= shortLived {
		d = dropStreak{d.count + 1, max(d.longest, age), s.err}
	}
	s.link.drops[s.channel] = d
}

// Inspect implements [connector.Inspector].
func (s *source) Inspect(context.Context) []connector.Stuck {
	s.link.mu.Lock()
	defer s.link.mu.Unlock()
	d := s.link.drops[s.channel]
	if d.count < reportDrops || d.endedBy(time.Since(s.opened)) {
		return nil
	}
	return []connector.Stuck{{Reason: fmt.Sprintf(
		"the connection was lost %d times in a row, each within %s, so messages may be missed (%v); if the server disconnects silent clients, set websocket.heartbeat",
		d.count, d.longest.Truncate(time.Second)+time.Second, d.cause)}}
}
