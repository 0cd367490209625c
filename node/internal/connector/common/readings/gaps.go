package readings

import (
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/odb"
)

const (
	// ReportGaps is how long a gap is reported, and how long the buffer of a deleted channel remains.
	ReportGaps = 24 * time.Hour
	maxGaps    = 20
	// minInterruption is the longest orderly restart or handover of a polling channel that is not a gap.
	minInterruption = 5 * time.Second
	// maxUnrecorded is how long a node can poll after the last time that it has stored.
	maxUnrecorded = saveEvery + SyncEvery
)

// The causes of gaps. They are stored.
const (
	causeFull      = "the buffer was full"
	causeCrash     = "the node stopped unexpectedly"
	causeStopped   = "the channel was not running"
	causeSuspended = "the node was suspended"
	causeLease     = "the node lost the channel's lease"
	causeTakeover  = "no node held the channel's lease"
	causeDamage    = "the buffer file was damaged or missing"
	causeUnsaved   = "the node stopped with readings in memory"
	causeDeleted   = "the channel was deleted before their delivery"
	causeDelayed   = "polls were delayed, for example by a silent unit on the same connection"
	causeSeveral   = "several gaps, which the node's log lists"
)

// Gap is a period in which readings may be missing. Its times are the cluster's.
type Gap struct {
	From     time.Time `json:"from"`
	To       time.Time `json:"to"`
	Readings int64     `json:"readings,omitempty"` // 0 if unknown
	Cause    string    `json:"cause"`
	Reported time.Time `json:"reported"`
	Open     bool      `json:"open,omitempty"`     // it may still grow, so its stored form may be outdated
	AtLeast  bool      `json:"at_least,omitempty"` // a crash has interrupted the count of Readings
	Possible bool      `json:"possible,omitempty"` // a broker has queued the messages, unless its queue was full

	EarlyStart bool `json:"early_start,omitempty"` // From is the last stored time before a crash, not that of a reading
	// Alive is set if another node may have taken over before To. It is when this node was last known to poll.
	Alive time.Time `json:"alive,omitzero"`
}

// String rounds the period outward to whole seconds.
func (g Gap) String() string {
	text := fmt.Sprintf("%s to %s: %s", g.From.UTC().Format(time.RFC3339), g.To.Add(time.Second-1).UTC().Format(time.RFC3339), g.Cause)
	switch {
	case g.Possible:
		text += ", so the broker may have dropped messages"
	case g.Readings == 0:
	case g.AtLeast:
		text += fmt.Sprintf(" (at least %d lost)", g.Readings)
	default:
		text += fmt.Sprintf(" (%d lost)", g.Readings)
	}
	return text
}

func (g Gap) join(later Gap) Gap {
	later.From, later.To, later.Readings = instant.Earliest(g.From, later.From), instant.Latest(g.To, later.To), g.Readings+later.Readings
	later.AtLeast, later.Possible = later.AtLeast || g.AtLeast, later.Possible && g.Possible
	later.EarlyStart = later.EarlyStart || g.EarlyStart
	return later
}

// history is what a node stores about a channel to find and report its gaps after a restart.
type history struct {
	Name    string    `json:"name"`
	Polled  time.Time `json:"polled,omitzero"`  // until when some node has polled; zero if this node is not responsible
	Cause   string    `json:"cause,omitempty"`  // of the gap if nothing was polled since
	Alive   time.Time `json:"alive,omitzero"`   // when this node was last known to poll
	Unsaved time.Time `json:"unsaved,omitzero"` // the oldest reading in memory
	Stored  time.Time `json:"stored,omitzero"`  // the oldest reading in the file
	Deleted time.Time `json:"deleted,omitzero"`
	Gaps    []Gap     `json:"gaps,omitempty"` // shared with the published status, so never modified in place

	Notes map[string]string `json:"notes,omitempty"` // see [Queue.Notes]; never modified in place
}

// Periodic is implemented by a channel's protocol settings if its device is read at an interval.
type Periodic interface {
	// PollInterval returns the interval. A shorter interruption is not a gap.
	PollInterval() time.Duration
}

// Subscriber is implemented by a channel's protocol settings if its device reports changes. The device
// forgets them with the subscription, so every interruption is a gap. The producer must call
// [Queue.EndGap] when its subscription has delivered the current values.
type Subscriber interface {
	Periodic
	// Subscribes only marks the type.
	Subscribes()
}

// HasSubscription reports whether a channel receives from a broker or subscribes to a device.
func HasSubscription(spec *odb.ChannelSpec) bool {
	_, subscribes := spec.Settings.(Subscriber)
	return subscribes || FromBroker(spec.Transport)
}

// addGap records a gap. It extends the last one with the same cause if they overlap or continues is set.
func (b *Buffer) addGap(g Gap, continues bool) {
	g.From, g.To, g.Reported = instant.Earliest(g.From, g.To), instant.Latest(g.From, g.To), b.store.now() // the clock may have stepped back
	g.Possible = b.fromBroker() && g.Cause != causeDamage
	gaps := slices.Clone(b.history.Gaps)
	for i, old := range slices.Backward(gaps) {
		overlaps := !g.From.After(old.To) && !g.To.Before(old.From)
		if old.Cause == g.Cause && (continues || overlaps) {
			g.Open = b.producers > 0
			if !old.Open {
				signal(b.store.changed)
			}
			gaps[i], b.history.Gaps = old.join(g), gaps
			return
		}
	}
	if gaps = append(gaps, g); len(gaps) > maxGaps {
		gaps[1] = gaps[0].join(gaps[1])
		gaps[1].Cause, gaps = causeSeveral, gaps[1:]
	}
	b.history.Gaps = gaps
	log := b.log().With("from", g.From, "to", g.To, "cause", g.Cause)
	if g.Possible {
		log.Warn("the broker may have dropped messages")
	} else {
		log.Warn("readings are missing")
	}
	signal(b.store.changed)
}

// closeGaps makes the open gaps that match final, and has them stored.
func (b *Buffer) closeGaps(match func(Gap) bool) {
	for i, g := range b.history.Gaps {
		if g.Open && match(g) {
			b.history.Gaps = slices.Clone(b.history.Gaps)
			b.history.Gaps[i].Open = false
			signal(b.store.changed)
		}
	}
}

// StartGap reports that readings are missed from a time of the cluster's clock until EndGap is
// called or the producer stops. It has no effect while such a gap lasts.
func (q *Queue) StartGap(from time.Time, cause string) {
	b := q.buffer
	defer b.lock()()
	if b.ongoing == nil {
		b.ongoing = &Gap{From: from, Cause: cause, Open: true}
		b.extendOngoing()
	}
}

// EndGap ends the gap of StartGap, if there is one.
func (q *Queue) EndGap() {
	defer q.buffer.lock()()
	q.buffer.endOngoing()
}

func (b *Buffer) extendOngoing() {
	if b.ongoing != nil {
		b.ongoing.To = b.store.now()
		b.addGap(*b.ongoing, false)
	}
}

func (b *Buffer) endOngoing() {
	if b.extendOngoing(); b.ongoing != nil {
		b.closeGaps(func(g Gap) bool { return g.Cause == b.ongoing.Cause })
		b.ongoing = nil
	}
}

// latestCrash is the latest time at which the process that stored h can have crashed.
func (h history) latestCrash(now time.Time) time.Time {
	return instant.Earliest(now, h.Alive.Add(maxUnrecorded))
}

// restore continues from the history of the previous process, whose memory is lost.
func (b *Buffer) restore(h history) {
	defer b.lock()()
	for i, g := range h.Gaps {
		if g.Open {
			h.Gaps[i].To, h.Gaps[i].Open, h.Gaps[i].AtLeast = instant.Latest(g.To, h.latestCrash(b.store.now())), false, true
			h.Gaps[i].Alive = h.Alive
		}
	}
	b.history = h
	b.history.Unsaved = time.Time{}
	if h.Cause == causeCrash {
		b.history.Polled = instant.Earliest(h.Polled, h.Unsaved)
	} else if !h.Unsaved.IsZero() {
		b.addGap(Gap{From: h.Unsaved, To: h.Alive, Cause: causeUnsaved}, false)
	}
}

func (b *Buffer) startPolling() {
	defer b.lock()()
	if b.producers++; b.producers == 1 {
		b.resume()
		b.awake = time.Now()
		b.markPolled(causeCrash) // unless stopPolling replaces it
		signal(b.store.changed)
	}
}

// resume ends the interruption before a new producer, or lets it last until that has subscribed.
func (b *Buffer) resume() {
	s, subscribes := b.spec.Settings.(Subscriber)
	if h := b.history; subscribes && !h.Polled.IsZero() {
		// The changes of the last interval may not have been sent.
		b.ongoing = &Gap{From: h.Polled.Add(-s.PollInterval()), Cause: h.Cause, Open: true, EarlyStart: b.startsEarly()}
		b.extendOngoing()
		return
	}
	b.endInterruption(b.store.now(), time.Time{})
}

// startsEarly reports whether a crash has left no record of the last reading.
func (b *Buffer) startsEarly() bool { return b.history.Cause == causeCrash && b.file == nil }

func (b *Buffer) stopPolling() {
	b.checkSuspension() // a process that resumes can lose its lease before the next periodic check
	defer b.lock()()
	if b.producers--; b.producers == 0 {
		b.endOngoing()
		b.closeGaps(func(Gap) bool { return true })
		b.markPolled(causeStopped)
		b.awaitsSync = false
		b.closeBatch()
		signal(b.progress)
		signal(b.store.changed)
	}
}

func (b *Buffer) markPolled(cause string) {
	now := b.store.now()
	b.history.Polled, b.history.Alive, b.history.Cause = now, now, cause
}

// tolerance is the longest time without polling that is not a gap.
func (b *Buffer) tolerance() time.Duration {
	if b.fromBroker() {
		return minStall
	}
	if p, ok := b.spec.Settings.(Periodic); ok {
		return max(minInterruption, p.PollInterval())
	}
	return minInterruption
}

// Delayed reports how long ago the poll that has just ended was due. A long delay is a gap.
func (q *Queue) Delayed(delay time.Duration) {
	if delay <= minInterruption {
		return
	}
	b := q.buffer
	defer b.lock()()
	now := b.store.now()
	if delay > b.tolerance() {
		b.addGap(Gap{From: now.Add(-delay), To: now, Cause: causeDelayed}, false)
	}
}

// endInterruption records the time without polling as a gap, unless it was orderly and short. For alive, see [Gap].
func (b *Buffer) endInterruption(end, alive time.Time) {
	if b.fromBroker() {
		b.endBrokerInterruption(end)
	} else if h := b.history; !h.Polled.IsZero() && (h.Cause == causeCrash || end.Sub(h.Polled).Abs() > b.tolerance()) {
		b.addGap(Gap{From: h.Polled, To: end, Cause: h.Cause, EarlyStart: b.startsEarly(), Alive: alive}, false)
	}
}

// LeaseLost records that the producer has stopped although no other node may be able to take over.
func (b *Buffer) LeaseLost() {
	defer b.lock()()
	h := &b.history
	if h.Cause != causeStopped && h.Cause != causeTakeover { // the latter if the producer never started
		return
	}
	h.Cause = causeLease
	for _, g := range h.Gaps {
		if g.Cause == causeSuspended && h.Polled.Sub(g.To).Abs() < minInterruption {
			h.Polled = g.From // the interruption lasts from there until the takeover
		}
	}
}

// Standby records that this node need not poll. renewed is when another node last renewed the
// channel's lease, or zero if this node cannot take over.
func (b *Buffer) Standby(renewed time.Time) {
	defer b.lock()()
	b.standby(renewed)
}

func (b *Buffer) standby(renewed time.Time) {
	if b.producers > 0 {
		return
	}
	switch {
	case b.fromBroker(): // the node that took over has got the queued messages
		b.flowState = flowState{}
	case b.history.Cause == causeCrash: // the node that took over reports the time after the crash
		b.endInterruption(b.history.latestCrash(b.store.now()), instant.Latest(b.history.Alive, b.history.Polled))
	case b.history.Cause == causeLease:
		b.endInterruption(b.store.now(), b.history.Polled)
	}
	b.history.Polled, b.history.Cause = renewed, causeTakeover
}
