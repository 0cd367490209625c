package consumer

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

// checkResumed returns an error while the cluster's pause holds a channel or its connection.
func checkResumed(snap *odb.Snapshot, d odb.Named[*odb.ChannelSpec]) error {
	if err := snap.CheckResumed(d.Kind, d.Name); err != nil || d.S.Connection == "" {
		return err
	}
	return snap.CheckResumed("outgoing", d.S.Connection)
}

// holdForPause keeps a new runner from listening or opening its source, unless why is nil.
// Resuming replaces the runner.
func (cr *channelRunner) holdForPause(why error) {
	if why != nil {
		cr.pausedBy, cr.listener = why, nil
		cr.state, cr.reason, cr.cause = channelapi.ChannelPaused, why.Error(), pauseCause(why)
	}
}

// pausedDependency returns the paused connection or Redis that the last attempt needed, or nil.
// A write with an unknown outcome takes precedence, because it must not be repeated.
func (p *processor) pausedDependency() *odb.PausedError {
	for _, o := range p.outages {
		if paused, ok := errors.AsType[*odb.PausedError](o.Err); ok && !p.callErr.Unconfirmed() {
			return paused
		}
	}
	return nil
}

// waitForResume blocks, regardless of max_wait, until a dependency is resumed, renamed or deleted.
// It returns false if the message must go back to its source.
func (p *processor) waitForResume(ctx context.Context, paused *odb.PausedError) bool {
	if !p.markedWaiting {
		p.endTrace(p.lastTrace, p.redelivered, true)
	}
	if p.listens && p.delivery.Revoked != nil { // its sender is waiting, and retries after a rejection
		return false
	}
	p.leaveOutage()
	p.markWaiting(paused.Error(), pauseCause(paused), false)
	for p.sleep(ctx, pollEvery, nil, nil) {
		snap := p.m.snap.Load()
		if d, exists := snap.Get(paused.Kind, paused.Name); !exists || !snap.Pause().Holds(d.ID) {
			return true
		}
	}
	return false
}

// ageSinceResume limits a message's age to the time since something was last resumed, so that the
// pause does not use up max_wait.
func (m *Manager) ageSinceResume(channelID string, age time.Duration) time.Duration {
	snap := m.snap.Load()
	if resumed := snap.ChannelControls()[channelID].Since; !resumed.IsZero() {
		age = min(age, m.cfg.Now().Sub(resumed).Abs())
	}
	p := snap.Pause()
	if p == nil {
		return age
	}
	last := p.Ended
	for _, at := range p.Resumed {
		last = latest(last, at)
	}
	return min(age, m.cfg.Now().Sub(last).Abs())
}
