package consumer

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/shellword"
)

// pauseCheckEvery is how soon a node notices that a channel was paused or resumed elsewhere.
const pauseCheckEvery = 2 * time.Second

// deadLetterStreak counts consecutive dead letters on this node.
type deadLetterStreak struct {
	mu     sync.Mutex
	length int
	pause  func() // stops the channel; nil until it has started with pause_after

	checkedTerms map[<-chan struct{}]bool // by [connector.Delivery.Revoked]; see [session.pausedElsewhere]
}

// countDeadLetter increments the count of consecutive dead letters, before the new one is stored. It returns
// the value for [connector.Failure.Pauses]: the pause_after setting if the count has reached it, otherwise 0.
func (cr *channelRunner) countDeadLetter() (pauseAfter int) {
	r, limit := &cr.deadStreak, cr.channel.S.PauseAfter
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.length++; r.length < limit {
		return 0
	}
	return limit
}

// commitDeadLetterCount confirms or undoes the increment by [channelRunner.countDeadLetter], depending on
// whether the dead letter was stored. pauseAfter is that method's result: if it is positive, a stored dead
// letter pauses the channel.
func (cr *channelRunner) commitDeadLetterCount(pauseAfter int, stored bool) {
	r := &cr.deadStreak
	r.mu.Lock()
	defer r.mu.Unlock()
	if !stored {
		r.length = max(r.length-1, 0)
	} else if pauseAfter > 0 && r.pause != nil {
		r.pause()
	}
}

// resetDeadLetterCount resets the count of consecutive dead letters after a successful call, unless the count
// has reached pause_after. The channel is then pausing, and the dead letters of calls that are still running
// must also be marked as pausing it.
func (cr *channelRunner) resetDeadLetterCount() {
	r, limit := &cr.deadStreak, cr.channel.S.PauseAfter
	if limit == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.length < limit {
		r.length = 0
	}
}

// awaitUnpaused blocks while the channel is paused because of pause_after. It returns a context that is
// canceled when the channel is paused again. The caller must call exit.
func (cr *channelRunner) awaitUnpaused(ctx context.Context) (_ context.Context, exit func()) {
	if cr.channel.S.PauseAfter == 0 || cr.m.cfg.DeadLetters == nil {
		return ctx, func() {}
	}
	reason := fmt.Sprintf("paused after dead letters in a row (pause_after=%d); fix their cause, and then resend or discard them to resume "+
		"(signalbox messages resend --unresolved --channel %s), or raise pause_after", cr.channel.S.PauseAfter, shellword.Quote(cr.channel.Name))
	why := &base.Notice{Text: reason, Cause: base.NewCause(base.CausePauseAfter, "count", strconv.Itoa(cr.channel.S.PauseAfter))}
	cr.awaitResume(ctx, why)
	ctx, cancel := context.WithCancelCause(ctx)
	r := &cr.deadStreak
	pause := func() {
		cancel(why)
		cr.pauseReader()
	}
	r.mu.Lock()
	r.pause = pause
	r.mu.Unlock()
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for backoff.Sleep(ctx, pauseCheckEvery) {
			if cr.paused(ctx, false) {
				r.mu.Lock()
				r.length = max(r.length, cr.channel.S.PauseAfter)
				r.mu.Unlock()
				pause()
			}
		}
	})
	return ctx, func() {
		cancel(nil)
		watcher.Wait()
	}
}

// awaitResume blocks while the channel is paused because it has had pause_after consecutive dead letters.
// Meanwhile, the channel's status shows why.
func (cr *channelRunner) awaitResume(ctx context.Context, why *base.Notice) {
	r := &cr.deadStreak
	r.mu.Lock()
	complete := r.length >= cr.channel.S.PauseAfter
	r.mu.Unlock()
	paused := cr.paused(ctx, complete)
	if paused {
		cr.log.Warn("channel paused after a run of dead letters", "pause_after", cr.channel.S.PauseAfter)
		cr.mu.Lock()
		cr.setStateLocked(channelapi.ChannelPaused, why.Text, why.Text)
		cr.cause = why.Cause
		cr.mu.Unlock()
		for backoff.Sleep(ctx, pauseCheckEvery) && cr.paused(ctx, true) {
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if ctx.Err() != nil && paused {
		r.length = max(r.length, cr.channel.S.PauseAfter)
	} else if paused || complete {
		r.length = 0
	}
}

// paused reports whether a stored dead letter has paused the channel. It returns fallback if the dead letters
// cannot be read, so that an outage of the ODB neither pauses nor resumes a channel.
func (cr *channelRunner) paused(ctx context.Context, fallback bool) bool {
	paused, err := cr.readPause(ctx)
	if err != nil {
		return fallback
	}
	return paused
}

func (cr *channelRunner) readPause(ctx context.Context) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, cancelGrace)
	defer cancel()
	return cr.m.cfg.DeadLetters.Paused(ctx, cr.channel)
}
