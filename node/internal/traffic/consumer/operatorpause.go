package consumer

import (
	"errors"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
)

var errPausedByOperator = errors.New("its integration is paused; resume it with signalbox integrations resume")

// applyControl keeps a new runner from calling its service if an operator has paused the channel.
// Unlike the cluster's pause, this lets a listener or poller continue to store messages.
func (cr *channelRunner) applyControl(control odb.ChannelControl) {
	if control.Paused && cr.pausedBy == nil {
		cr.pausedBy = errPausedByOperator
		cr.state, cr.reason = api.ChannelPaused, errPausedByOperator.Error()
		cr.cause = base.NewCause(base.CauseOperator, "by", control.By)
	}
}

// storesWhilePaused reports whether an operator has paused a channel that has a listener or poller.
func (cr *channelRunner) storesWhilePaused() bool {
	return errors.Is(cr.pausedBy, errPausedByOperator) && (cr.listener != nil || cr.poller != nil)
}
