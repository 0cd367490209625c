package consumer

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb/backoff"
)

// sweepEvery is how often a session that holds messages checks for revoked messages and for hung Settle
// calls.
const sweepEvery = 250 * time.Millisecond

// session processes the messages of one source until it fails or the channel stops.
type session struct {
	*channelRunner
	source     connector.Source
	storesDead bool            // the source stores its dead messages
	ctx        context.Context // once it is canceled, no attempt starts
	end        context.CancelCauseFunc
	callCtx    context.Context // for service calls
	startedAt  time.Time
	settledAny atomic.Bool // a message has been settled

	drain        drainState
	serviceState sync.Map // see resumable.File.Session

	settleCtx     context.Context // for settlements that start before shortenTimeouts is called
	cancelSettles context.CancelFunc
	shortenedAt   atomic.Int64 // when shortenTimeouts was first called (see [session.now]), or 0

	helpers sync.WaitGroup
	wake    chan struct{} // wakes the loop in serve that runs the sweeps
	queue   queue
}

// serve runs a session, closes its source, and reports whether any message was settled.
//
//nolint:contextcheck // the session's contexts derive from ctx
func (cr *channelRunner) serve(ctx, callCtx context.Context, source connector.Source, release func()) (settledAny bool) {
	defer cr.close(ctx, source, release)
	defer cr.shareSource(source, callCtx.Done())()
	s := &session{channelRunner: cr, source: source, callCtx: callCtx, startedAt: time.Now(), wake: make(chan struct{}, 1)}
	_, s.storesDead = source.(connector.Keeper)
	defer s.bind(ctx)()
	s.settleCtx, s.cancelSettles = context.WithCancel(context.WithoutCancel(ctx))
	defer s.cancelSettles()
	defer context.AfterFunc(callCtx, s.shortenTimeouts)()
	workers, prefetch := cr.channel.S.MaxInFlight, s.prefetch()
	if cr.listens {
		workers = prefetch
	}
	s.queue.init(workers, prefetch)
	cr.session.Store(s)
	defer cr.session.Store(nil)
	cr.markUp()

	open, closing := context.WithCancel(context.WithoutCancel(ctx))
	s.monitor(open)
	fetched := make(chan struct{})
	go func() {
		defer close(fetched)
		s.end(recoverPanic(cr.log, s.fetch))
	}()
	for s.ctx.Err() == nil {
		select {
		case <-s.ctx.Done():
		case <-s.wake:
			for backoff.Sleep(s.ctx, sweepEvery) && s.sweep() {
			}
		}
	}
	s.reportEnd(ctx)
	s.queue.close()
	for s.queue.hasWorkers() {
		backoff.SleepOr(open, sweepEvery, s.wake)
		s.sweep()
	}
	backoff.SleepOr(open, cancelGrace, fetched)
	s.returnToSource(s.queue.drain())
	closing()
	s.helpers.Wait()
	return s.settledAny.Load()
}

// prefetch returns how many messages the source wants read ahead, or 0 if it does not say.
func (s *session) prefetch() (n int) {
	if p, ok := s.source.(connector.Prefetcher); ok {
		_ = recoverPanic(s.log, func() error { n = p.Prefetch(); return nil }) // recoverPanic logs it
	}
	return n
}

// reportEnd marks the channel as down or paused as soon as the session ends, without waiting for running
// calls.
func (s *session) reportEnd(parent context.Context) {
	if cause := context.Cause(parent); cause != nil {
		s.setPaused(cause)
		return
	}
	s.markDown(context.Cause(s.ctx)) //nolint:contextcheck // it derives from parent
}

// fetch queues the source's messages while there is capacity for them.
func (s *session) fetch() error {
	for s.queue.awaitCapacity() && s.ctx.Err() == nil {
		d, err := s.source.Next(s.ctx)
		if err != nil {
			return err
		}
		if d == nil || d.Settle == nil {
			return errors.New("internal error: the source returned an incomplete delivery")
		}
		h := &heldMessage{Delivery: d, fetchedAt: time.Now(), arrivedAt: s.m.cfg.Now()}
		s.recordArrival(h.arrivedAt)
		s.startRenewal(h)
		s.push(h)
	}
	return nil
}

// now returns the session time: monotonic nanoseconds since the session started. It is never 0.
func (s *session) now() int64 { return int64(time.Since(s.startedAt)) + 1 }

// shortenTimeouts reduces the timeout for settling a message to [cancelGrace] for the rest of the session. It
// is called when the source is unresponsive, or when running service calls are canceled.
func (s *session) shortenTimeouts() { s.shortenedAt.CompareAndSwap(0, s.now()) }

// runWorker processes messages until the session ends.
func (s *session) runWorker(w *worker) {
	defer s.removeWorker(w)
	for h := s.nextMessage(w, nil, true); h != nil; {
		var verdict connector.Verdict
		err := recoverPanic(s.log, func() (err error) {
			defer s.beginTask(h).End()
			verdict, err = s.deliver(w, h)
			return err
		})
		if verdict == retryLater {
			s.delay(w, h)
			h = s.nextMessage(w, nil, true)
			continue
		}
		h.stopRenewal()
		if err != nil {
			s.end(err) // otherwise the service could be called with the message again and again
		}
		h = s.nextMessage(w, h, verdict != connector.Returned && !h.revoked())
	}
}

// settle reports the verdict (final outcome) of a message to its source. If that call hangs, [session.sweep]
// abandons the worker.
func (s *session) settle(w *worker, h *heldMessage, v connector.Verdict, reply []byte) error {
	h.stopRenewal()
	parent, limit := s.settleCtx, s.timeouts.settle
	if s.shortenedAt.Load() != 0 {
		parent, limit = context.WithoutCancel(parent), cancelGrace
	}
	now := s.now()
	ctx := &lazyDeadline{parent: parent, deadline: s.startedAt.Add(time.Duration(now) + limit)}
	defer ctx.stop()
	w.settlingSince.Store(now)
	defer w.settlingSince.Store(0)
	if err := h.Settle(ctx, v, reply); err != nil {
		if ctx.Err() != nil {
			s.shortenTimeouts()
		}
		return fmt.Errorf("settle the message %s: %w", h.ID, err)
	}
	s.counters.settled[v].Inc()
	if v != connector.Returned && !s.settledAny.Load() {
		s.settledAny.Store(true)
	}
	return nil
}

// sweep hands revoked messages back to the source, and abandons workers that hang while settling a
// message. It reports whether the session still holds messages.
func (s *session) sweep() bool {
	now, shortenedAt := s.now(), s.shortenedAt.Load()
	if shortenedAt != 0 && now > shortenedAt+int64(cancelGrace) {
		s.cancelSettles()
	}
	hung := s.queue.abandonHungWorkers(func(since int64) bool {
		return now > since+int64(s.timeouts.settle+cancelGrace) || shortenedAt != 0 && now > max(since, shortenedAt)+int64(2*cancelGrace)
	})
	if hung {
		s.shortenTimeouts()
		s.end(fmt.Errorf("the source did not acknowledge a message within %s", s.timeouts.settle))
	}
	if revoked := s.removeRevoked(); len(revoked) > 0 {
		s.helpers.Go(func() {
			s.returnToSource(revoked)
			s.queue.releaseCapacity(revoked)
		})
	}
	return s.queue.updateSweepNeeded()
}

// returnToSource hands unprocessed messages back to the source, in order. After a failure it ends the
// session, and closing the source hands back the remaining messages.
func (s *session) returnToSource(list []*heldMessage) {
	if len(list) == 0 {
		return
	}
	for _, h := range list {
		h.stopRenewal()
	}
	limit := closeTimeout
	if s.shortenedAt.Load() != 0 {
		limit = cancelGrace
	}
	err := runWithTimeout(context.WithoutCancel(s.ctx), s.log, limit, func(ctx context.Context) (failed error) {
		for _, h := range list {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if err := h.Settle(ctx, connector.Returned, nil); err != nil {
				failed = fmt.Errorf("message %s: %w", h.ID, err)
				continue
			}
			s.counters.settled[connector.Returned].Inc()
		}
		return failed
	})
	if err != nil {
		s.end(fmt.Errorf("return messages to the source: %w", err))
	}
}
