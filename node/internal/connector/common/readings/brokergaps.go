package readings

import (
	"cmp"
	"sync"
	"time"
)

// A broker queues a limited number of messages for a client, and drops the rest without notice.
const (
	// minStall is the shortest time behind the broker that is a possible gap.
	minStall = 10 * time.Second
	// longInterruption is the time without a session that is a possible gap even if few messages wait.
	longInterruption = time.Minute
	// smallQueue is the lowest default limit among the queues of common brokers.
	smallQueue = 100
	// detectionDelay is how long a node may have been unavailable before the others notice.
	detectionDelay = 30 * time.Second

	sampleEvery = time.Second
)

// The causes of possible gaps. They are stored.
const (
	causeWindow       = "the window of unacknowledged messages stayed full"
	causeNotConsuming = "the channel was not consuming"
	causeNodeDown     = "the channel's node was unavailable"
)

// Flow describes the messages of a session with a broker.
type Flow struct {
	Received   int  // since the login
	WindowFull bool // the broker probably holds further messages until some are acknowledged
}

// flowState is the part of a [Buffer] that finds the periods in which a broker may have dropped messages.
type flowState struct {
	fullSince time.Time // zero unless the window was full at the last sample, which may be an earlier session's
	suspected *Gap      // a short interruption; it is reported if many messages have waited
}

// WatchBroker records that this node consumes the channel until stop is called, with or without the
// buffer. It reports possible gaps, for which it calls sample every second.
func (b *Buffer) WatchBroker(sample func() Flow) (stop func()) {
	b.startPolling()
	stopped := make(chan struct{})
	var watcher sync.WaitGroup
	watcher.Go(func() {
		tick := time.NewTicker(sampleEvery)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				b.checkSuspension()
				b.observeFlow(sample())
			case <-stopped:
				return
			}
		}
	})
	return sync.OnceFunc(func() {
		close(stopped)
		watcher.Wait()
		b.stopPolling()
	})
}

func (b *Buffer) observeFlow(f Flow) {
	defer b.lock()()
	if b.suspected != nil && (f.WindowFull || f.Received >= smallQueue) {
		b.addGap(*b.suspected, false)
	}
	b.suspected = nil
	now := b.store.now()
	switch {
	case !f.WindowFull:
		b.fullSince = time.Time{}
		b.endOngoing()
	case b.fullSince.IsZero():
		b.fullSince = now.Add(-2 * sampleEvery) // a window that has just grown does not count as full
	case now.Sub(b.fullSince) >= minStall && b.ongoing == nil:
		b.ongoing = &Gap{From: b.fullSince, Cause: causeWindow, Open: true}
		b.extendOngoing()
	}
}

// FollowNamedNode records whether the other node that the channel names is up. If the channel is
// assigned to this node while that one is down, the time since its failure is a possible gap.
func (b *Buffer) FollowNamedNode(up bool) {
	defer b.lock()()
	h, now := &b.history, b.store.now()
	switch {
	case up:
		b.standby(now)
	case b.producers == 0 && (h.Cause != causeNodeDown || h.Polled.IsZero()):
		h.Polled, h.Cause = cmp.Or(h.Polled, now).Add(-detectionDelay), causeNodeDown
		signal(b.store.changed)
	}
}

// endBrokerInterruption is endInterruption for a broker, which queues messages meanwhile.
func (b *Buffer) endBrokerInterruption(end time.Time) {
	h := b.history
	if h.Polled.IsZero() {
		return
	}
	gap, latestStart := Gap{From: h.Polled, To: end, Cause: h.Cause}, h.Polled
	switch h.Cause {
	case causeCrash:
		latestStart = h.latestCrash(end)
	case causeStopped:
		gap.Cause = causeNotConsuming
	}
	if end.Sub(latestStart) >= longInterruption {
		b.addGap(gap, false)
	} else if end.Sub(h.Polled) >= minStall {
		b.suspected = &gap
	}
}
