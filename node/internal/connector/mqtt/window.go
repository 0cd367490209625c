package mqtt

import (
	"time"

	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/platform/instant"
)

// commonWindow is how many unacknowledged messages Mosquitto sends by default. No broker states its limit.
const commonWindow = 20

// With a disk buffer:
const (
	bufferedWindow = 10_000 // lets an MQTT 5 broker forward a burst that its queue would not hold
	maxUnsynced    = 500    // messages of such a burst that share one sync
)

// The bounds of the silence after which a window that may be full counts as full.
const (
	minSilence = time.Millisecond
	maxSilence = 2 * time.Second
)

// receiveMaximum is the window that an MQTT 5 login announces.
func (s *source) receiveMaximum() int {
	if s.channel.S.Readings.OnDisk() {
		return bufferedWindow
	}
	return s.Prefetch()
}

// assumedWindow is the number of unacknowledged messages at which the broker may have stopped sending.
func (s *source) assumedWindow() int { return min(s.Prefetch(), commonWindow) }

// watch has the periods reported in which the broker may have dropped messages.
func (s *source) watch() {
	if s.buffer != nil {
		s.unwatch = s.buffer.WatchBroker(s.flow)
	}
}

// flow must be called at a fixed interval.
func (s *source) flow() readings.Flow {
	s.mu.Lock()
	defer s.mu.Unlock()
	held, grown := len(s.unacked), s.peak > s.sampledPeak
	s.sampledPeak = s.peak
	full := s.overrun || s.wire.v5 && held >= s.receiveMaximum() || held >= max(s.peak, s.assumedWindow()) && !grown
	return readings.Flow{Received: s.received, WindowFull: full}
}

// syncSchedule decides when stored messages are synced and acknowledged.
type syncSchedule struct {
	window int // assumed
	proven int // the most messages that the broker has sent without an acknowledgement

	// Since the last sync:
	held       int           // messages that occupy the window
	first      time.Time     // when the first message was stored; zero without one
	last       time.Time     // when the last of held was stored, or the time of the sync
	longestGap time.Duration // between those times
}

func newSyncSchedule(window int, now time.Time) syncSchedule {
	return syncSchedule{window: window, last: now}
}

func (s *syncSchedule) add(occupiesWindow bool, now time.Time) {
	if s.idle() {
		s.first = now
	}
	if occupiesWindow {
		s.held++
		s.proven, s.longestGap, s.last = max(s.proven, s.held), max(s.longestGap, now.Sub(s.last)), now
	}
}

// release records acknowledgements that needed no sync.
func (s *syncSchedule) release(messages int) { s.held -= messages }

// idle reports whether no message has arrived since the last sync.
func (s *syncSchedule) idle() bool { return s.first.IsZero() }

func (s *syncSchedule) reset(now time.Time) {
	if s.held > 0 { // otherwise the broker was not waiting for this sync
		s.last = now
	}
	*s = syncSchedule{window: s.window, proven: s.proven, last: s.last}
}

// urgent reports whether the sync is due although further messages have arrived.
func (s *syncSchedule) urgent(now time.Time) bool {
	return s.held >= maxUnsynced || now.Sub(s.first) >= readings.SyncEvery
}

// due returns the time of the sync if no further message arrives. A smaller window than the assumed one
// shows only as silence. A broker with a backlog refills it at once, so an unusual pause is enough.
func (s *syncSchedule) due(now time.Time) time.Time {
	if s.idle() {
		return now.Add(readings.SyncEvery)
	}
	if s.held >= s.window {
		return now
	}
	regular := s.first.Add(readings.SyncEvery)
	if s.held == 0 || s.held < s.proven {
		return regular
	}
	return instant.Earliest(regular, s.last.Add(min(max(2*s.longestGap, minSilence), maxSilence)))
}
