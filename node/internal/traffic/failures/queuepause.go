package failures

import (
	"context"
	"net/http"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
)

// queuePause makes a claimed dead letter stop its target's queue while the outcome of its resend is unknown.
type queuePause struct {
	claim      *deadletter.Claim
	pauseAfter int  // 0 unless the channel is a target's queue
	sending    bool // the resend has reached its delivery, so no earlier outcome is undecided
}

func (f *Manager) queuePauseOf(c *deadletter.Claim, t *messagelog.Entry) *queuePause {
	p := &queuePause{claim: c}
	if spec, ok := f.cfg.Sender.channel(t); ok && model.QueueOf(spec) != "" {
		p.pauseAfter = spec.PauseAfter
	}
	return p
}

// set pauses the queue without saving the dead letter, and reports whether that is a change.
func (p *queuePause) set() bool {
	if p.pauseAfter == 0 || p.claim.Pauses != 0 {
		return false
	}
	p.claim.Pauses, p.claim.PausedByResend = p.pauseAfter, true
	return true
}

// beforeSend stores the pause, so that it outlasts a crash during the delivery.
func (p *queuePause) beforeSend(ctx context.Context) error {
	p.sending = true
	if !p.set() {
		return nil
	}
	if err := p.claim.Save(ctx); err != nil {
		return service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "the message was not sent, because its dead letter cannot be updated; check the ODB: %v", err)
	}
	return nil
}

// afterFailure ends the pause if the failed resend has made the outcome known. It does not save the dead letter.
func (p *queuePause) afterFailure(unconfirmed bool) {
	switch {
	case unconfirmed:
		p.set()
	case p.sending && p.claim.PausedByResend:
		p.claim.Pauses, p.claim.PausedByResend = 0, false
	}
}
