package consumer

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

const catchUpPoll = 20 * time.Millisecond

var (
	errPausedByOperator = errors.New("its integration is paused; resume it with signalbox integrations resume")
	errRestoredBacklog  = errors.New("its backlog was restored from an earlier state and may already have been delivered; decide with signalbox todo")
	errRestoredSource   = errors.New("its position or remembered keys were restored from an earlier state, so it would deliver records again; decide with signalbox todo")
)

// applyControl keeps a new runner from calling its service if an operator has paused the channel, or must decide on
// its restored backlog or position. Unlike the cluster's pause, this lets a listener or poller continue to store messages.
func (cr *channelRunner) applyControl(control odb.ChannelControl) {
	switch {
	case cr.pausedBy != nil:
		return
	case control.Paused:
		cr.pausedBy, cr.cause = errPausedByOperator, base.NewCause(base.CauseOperator, "by", control.By)
	case control.Restored.Messages > 0 && cr.channel.S.Queued():
		cr.pausedBy, cr.cause = errRestoredBacklog, base.NewCause(base.CauseRestoredBacklog)
	case control.Restored.Source:
		cr.pausedBy, cr.cause = errRestoredSource, base.NewCause(base.CauseRestoredSource)
	default:
		return
	}
	cr.state, cr.reason = channelapi.ChannelPaused, cr.pausedBy.Error()
}

// awaitControls waits until the node has applied the controls of an ODB that has just returned, because a rescue may
// hold the channel. It returns false if the message must go back to its source.
func (p *processor) awaitControls(ctx context.Context) bool {
	for p.m.cfg.CatchingUp != nil && p.m.cfg.CatchingUp() {
		if !p.sleep(ctx, catchUpPoll, nil, nil) || p.stopped.Err() != nil {
			return false
		}
	}
	isReplaced := p.stopped.Err() != nil // the message may have been read just before that
	return !isReplaced || !p.m.snap.Load().ChannelControls()[p.channel.ID].Restored.Waits()
}

// storesWhilePaused reports whether its control holds a channel that has a listener or poller.
func (cr *channelRunner) storesWhilePaused() bool {
	byControl := errors.Is(cr.pausedBy, errPausedByOperator) || errors.Is(cr.pausedBy, errRestoredBacklog) || errors.Is(cr.pausedBy, errRestoredSource)
	return byControl && (cr.listener != nil || cr.poller != nil)
}
