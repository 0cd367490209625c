package consumer

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	// lastArrivalKey is the cursor key that stores the time of a channel's last message.
	lastArrivalKey = "last"
	// overdueCheckInterval is how often a channel that has been idle for longer than its expect_every setting
	// checks whether another node has received a message.
	overdueCheckInterval = 10 * time.Second
)

// atomicTime is a time that is safe for concurrent use.
type atomicTime struct{ nanos atomic.Int64 }

func (t *atomicTime) set(at time.Time) { t.nanos.Store(at.UnixNano()) }

func (t *atomicTime) get() time.Time {
	if nanos := t.nanos.Load(); nanos != 0 {
		return time.Unix(0, nanos).UTC()
	}
	return time.Time{}
}

// arrivalTracker tracks when a channel last received a message, for the expect_every check.
type arrivalTracker struct {
	local       atomicTime    // the last arrival on this node
	stored      atomicTime    // the last arrival on any node, as stored in the ODB
	silentSince atomicTime    // the start of the silence that exceeds expect_every, if any
	needsSync   chan struct{} // signals that the time in the ODB is out of date
}

// arrivalResolution returns how far the last-arrival time stored in the ODB may lag behind the actual last
// message.
func (cr *channelRunner) arrivalResolution() time.Duration {
	return min(max(cr.channel.S.ExpectEvery.Std()/20, 100*time.Millisecond), 5*time.Minute)
}

func (cr *channelRunner) recordArrival(at time.Time) {
	cr.arrivals.local.set(at)
	if cr.channel.S.ExpectEvery > 0 && cr.hasUnsyncedArrival() {
		signal(cr.arrivals.needsSync)
	}
}

// hasUnsyncedArrival reports whether this node's last arrival is later than the time stored in the ODB by
// more than arrivalResolution.
func (cr *channelRunner) hasUnsyncedArrival() bool {
	return cr.arrivals.local.get().Sub(cr.arrivals.stored.get()) > cr.arrivalResolution()
}

// watchArrivals marks the channel as overdue whenever no message has arrived for the expect_every period,
// until ctx is canceled. The period starts with the last message on any node or the last change of the
// channel, whichever is later.
func (cr *channelRunner) watchArrivals(ctx context.Context) {
	a, period, started := &cr.arrivals, cr.channel.S.ExpectEvery.Std(), time.Now()
	retry := min(cr.arrivalResolution(), overdueCheckInterval)
	for {
		err := cr.syncLastArrival(context.WithoutCancel(ctx))
		now, running := cr.m.cfg.Now(), time.Since(started)
		last := latest(cr.channel.Updated, a.stored.get(), a.local.get())
		if last.IsZero() {
			last = now.Add(-running)
		}
		// After a restart, the channel gets a moment to fetch what arrived in the meantime.
		wait := max(last.Add(period+cr.arrivalResolution()).Sub(now), min(period, overdueCheckInterval)-running)
		if wait <= 0 && (err == nil || cr.m.isSingleNode() && !a.local.get().IsZero()) { // otherwise it cannot know
			a.silentSince.set(last)
		} else if wait > 0 {
			a.silentSince.nanos.Store(0)
		}
		if err != nil || wait <= 0 {
			wait = retry
		}
		if !backoff.Sleep(ctx, retry) || !backoff.SleepOr(ctx, wait-retry, a.needsSync) {
			break
		}
	}
	if cr.hasUnsyncedArrival() {
		_ = cr.syncLastArrival(context.WithoutCancel(ctx)) // at worst, the problem is reported early
	}
}

// syncLastArrival reads from the ODB when any node last received a message. It overwrites that time if this
// node's last arrival is later by more than arrivalResolution.
func (cr *channelRunner) syncLastArrival(ctx context.Context) error {
	cfg, a, arrival := &cr.m.cfg, &cr.arrivals, smallstate.LastArrival.For(cr.channel.ID)
	if cfg.Cursors == nil {
		a.stored.nanos.Store(a.local.nanos.Load())
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, cancelGrace)
	defer cancel()
	value, err := arrival.Get(ctx, cfg.Cursors, lastArrivalKey)
	if err != nil {
		return err
	}
	var stored time.Time
	if stored.UnmarshalText(value) == nil {
		a.stored.set(stored)
	}
	if !cr.hasUnsyncedArrival() {
		return nil
	}
	lock := smallstate.Lock{Lease: smallstate.ArrivalLease.For(cr.channel.ID), Store: cfg.Leases, TTL: cancelGrace, Node: cfg.Node}
	return smallstate.WithLock(ctx, lock, func(fence odb.Lease) error {
		last := a.local.get()
		err := arrival.Write(ctx, cfg.Cursors, fence, odb.CursorEntry{Key: lastArrivalKey, Value: []byte(last.Format(time.RFC3339Nano))})
		if err == nil {
			a.stored.set(last)
		}
		return err
	})
}

// overdueReason returns the warning for a channel that has received no message within its expect_every setting,
// or "" if no message is overdue.
func (cr *channelRunner) overdueReason() string {
	since := cr.arrivals.silentSince.get()
	if since.IsZero() || cr.arrivals.local.get().After(since) {
		return ""
	}
	return fmt.Sprintf("no message has arrived since %s, but one is expected every %s; check the sender", since.Format(time.RFC3339), cr.channel.S.ExpectEvery)
}

func latest(first time.Time, others ...time.Time) time.Time {
	for _, t := range others {
		if t.After(first) {
			first = t
		}
	}
	return first
}
