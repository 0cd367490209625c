package consumer

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/node/internal/platform/resumable"
)

// allowResuming prepares for a service that stores its progress. Such a service stops at a checkpoint when ctx
// ends, if the source will deliver the message again.
func (p *processor) allowResuming(ctx context.Context) {
	if p.resumable != nil {
		return
	}
	p.resumable = &resumable.Run{Redelivered: p.delivery.Redelivered || p.delivery.Attempt > 1, QueueEntry: p.delivery.QueueEntry}
	p.resumable.File = p.resumableFile(p.delivery.Delivery)
	if p.listens || p.delivery.Irreplaceable {
		return
	}
	started := time.Now()
	p.resumable.Stopping = func() bool {
		if p.isFile() {
			return p.interrupted(ctx)
		}
		// Some brokers give a redelivered message another ID, so a short run finishes instead.
		return p.interrupted(ctx) && time.Since(started) > p.m.cfg.Drain/2 && !p.finishesInDrain(ctx)
	}
}

// finishesInDrain reports whether only a drain interrupts a broker's message. The drain waits for it, because
// a redelivery with another ID would repeat its effects.
func (p *processor) finishesInDrain(ctx context.Context) bool {
	drained := errors.Is(context.Cause(ctx), errNotAcceptingWork) && !closed(p.m.leaving)
	return drained && !p.usesTopics() && !p.delivery.revoked()
}

// takeProgress reports whether the failed attempt has made progress. That restarts the backoff and max_wait.
func (p *processor) takeProgress() bool {
	if !p.resumable.TakeProgress() {
		return false
	}
	p.progressedAt, p.throttled.started, p.backoff = time.Now(), time.Time{}, p.channel.S.Backoff.Std()
	return true
}
