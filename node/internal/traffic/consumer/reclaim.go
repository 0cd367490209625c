package consumer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb/backoff"
)

// The timeout and poll interval with which [Manager.acquireSource] waits for a channel to start, or for its
// source to record a message as dead.
const (
	acquireTimeout      = 5 * time.Second
	acquirePollInterval = 10 * time.Millisecond
)

// sourceRef is a counted reference to the open source of a channel. It keeps the source open for resends and
// discards.
type sourceRef struct {
	runner *channelRunner
	source connector.Source
	stop   <-chan struct{} // closed when calls in flight must be canceled
	users  sync.WaitGroup

	closing atomic.Bool // resends must not start another batch
}

// shareSource makes an open source available to acquireSource. withdraw reverses that and waits for the
// current users, so that the source is not closed while in use.
func (cr *channelRunner) shareSource(source connector.Source, stop <-chan struct{}) (withdraw func()) {
	ref := &sourceRef{runner: cr, source: source, stop: stop}
	cr.mu.Lock()
	defer cr.mu.Unlock()
	cr.sharedSource = ref
	return func() {
		cr.mu.Lock()
		cr.sharedSource = nil
		cr.mu.Unlock()
		ref.closing.Store(true)
		ref.users.Wait()
	}
}

// markDeadPending marks a message whose last attempt has failed and that its source does not yet
// list as dead; done removes the mark.
func (cr *channelRunner) markDeadPending(id string) (done func()) {
	cr.deadPending.Store(id, nil)
	return func() { cr.deadPending.Delete(id) }
}

// acquireSource returns a reference to a channel's open source; the caller releases it with users.Done. It
// waits while the channel is starting, and while the source has yet to record the message id as dead. The error
// is [errors.ErrUnsupported] if the source is not a [connector.Reclaimer].
func (m *Manager) acquireSource(ctx context.Context, channel, id string) (*sourceRef, connector.Reclaimer, error) {
	wait, cancel := context.WithTimeout(ctx, acquireTimeout)
	defer cancel()
	for {
		ref, err := m.tryAcquireSource(channel, id)
		if err != nil {
			return nil, nil, err
		}
		if ref != nil {
			if r, ok := ref.source.(connector.Reclaimer); ok {
				return ref, r, nil
			}
			ref.users.Done()
			return nil, nil, errors.ErrUnsupported
		}
		if !backoff.Sleep(wait, acquirePollInterval) {
			return nil, nil, fmt.Errorf("channel %s is not ready on %s; try again", channel, m.cfg.Node)
		}
	}
}

// tryAcquireSource is one attempt of acquireSource. It returns nil, nil if the caller should wait and retry.
func (m *Manager) tryAcquireSource(channel, id string) (ref *sourceRef, err error) {
	m.mu.Lock()
	cr := m.runners[channel]
	m.mu.Unlock()
	switch {
	case cr == nil:
		return nil, fmt.Errorf("channel %s is disabled or deleted; enable it, or recreate it with this name, and try again", channel)
	case !m.cfg.AcceptsWork():
		return nil, fmt.Errorf("channel %s is paused because %s is not accepting work; try again when the node is online", channel, m.cfg.Node)
	}
	cr.mu.Lock()
	defer cr.mu.Unlock()
	if cr.updateStateFromElection(); cr.sharedSource == nil && cr.state == channelapi.ChannelStandby && cr.isFile() {
		return nil, connector.ErrStandby
	}
	if cr.sharedSource == nil && cr.downReason != "" {
		return nil, fmt.Errorf("the source of channel %s is unavailable on %s: %s", channel, m.cfg.Node, cr.downReason)
	}
	if _, pending := cr.deadPending.Load(id); cr.sharedSource != nil && !pending {
		ref = cr.sharedSource
		ref.users.Add(1)
	}
	return ref, nil
}

// refresh lists the source's dead messages again, so that the channel's reported problem reflects a resend or
// discard.
func (ref *sourceRef) refresh(ctx context.Context) {
	if keeper, ok := ref.source.(connector.Keeper); ok {
		ref.runner.refreshDeadList(ctx, keeper)
	}
}

// IsDead reports whether the source of a channel has the dead message with this id. The error is
// [errors.ErrUnsupported] if the source does not store dead messages.
func (m *Manager) IsDead(ctx context.Context, channel, id string) (bool, error) {
	ref, source, err := m.acquireSource(ctx, channel, id)
	if err != nil {
		return false, err
	}
	defer ref.users.Done()
	return source.IsDead(ctx, id)
}

// Discard removes a dead message from the source of a channel, and reports whether it was there.
func (m *Manager) Discard(ctx context.Context, channel, id string) (bool, error) {
	ref, source, err := m.acquireSource(ctx, channel, id)
	if err != nil {
		return false, err
	}
	defer ref.users.Done()
	defer ref.refresh(ctx)
	if err = source.Discard(ctx, id); errors.Is(err, connector.ErrNotDead) {
		return false, nil
	}
	return err == nil, err
}

// Resend reclaims the dead message c.Message from its source, fills c with its input and metadata, calls
// run, and settles the message according to the result. On a channel with file.batch, run is called once
// per batch. If the channel cannot read the message, run receives that error as inputErr and must return
// it without calling the service. If run was not called, the message is unchanged.
// Unless body is nil, it is decoded instead of the message's own, which the source retains.
func (m *Manager) Resend(ctx context.Context, c *service.Call, body []byte, run func(ctx context.Context, inputErr error) ([]byte, error)) error {
	ref, source, err := m.acquireSource(ctx, c.Message.Source, c.Message.ID)
	if err != nil {
		return err
	}
	defer ref.users.Done()
	d, err := source.Reclaim(ctx, c.Message.ID)
	if err != nil {
		return err
	}
	defer ref.refresh(ctx)
	if body != nil {
		ref.runner.replaceBody(d, body)
	}
	return ref.deliver(ctx, d, c, run)
}

// withDrainCancel derives a context that is canceled when the channel stops waiting for its calls in flight
// and aborts them.
func (ref *sourceRef) withDrainCancel(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		select {
		case <-ref.stop:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}

// deliver resends a reclaimed dead message, and settles it according to the result.
func (ref *sourceRef) deliver(ctx context.Context, d *connector.Delivery, c *service.Call, run func(context.Context, error) ([]byte, error)) error {
	cr := ref.runner
	ctx, cancel := ref.withDrainCancel(ctx)
	defer cancel()
	cr.m.calls.Add(1)
	defer cr.m.calls.Add(-1)
	c.Service, c.Message.Meta = cmp.Or(c.Service, cr.channel.S.Service), d.Meta
	if r := resumable.Of(ctx, c); r != nil {
		r.Stopping, r.File = ref.closing.Load, cr.resumableFile(d)
	}
	sequence := cr.newCallSequence(d)
	reply, err := ref.resend(ctx, sequence, c, run)
	sequence.close()
	switch {
	case err == nil:
		return cr.settleResent(ctx, d, connector.Done, reply)
	case errors.Is(err, errResendNotStarted):
		return errors.Join(err, cr.settleResent(ctx, d, connector.Returned, nil))
	case ctx.Err() != nil, errors.Is(err, errInterrupted), resumable.Of(ctx, c).Stopped():
		return cr.settleResent(ctx, d, connector.Returned, nil)
	}
	return cr.settleResendFailure(ctx, d, c.CID, service.AsError(err), 1)
}

var (
	errResendNotStarted = errors.New("the node is stopping; try again later")
	errInterrupted      = errors.New("the channel stopped between two batches")
)

// resend makes the remaining service calls of a message, without retries, and stops at the first failure.
func (ref *sourceRef) resend(ctx context.Context, sequence callSequence, c *service.Call, run func(context.Context, error) ([]byte, error)) (reply []byte, err error) {
	for first := true; ; first = false {
		size, more := sequence.prepareCall(ctx, c.Service)
		if !more {
			return reply, nil
		}
		release, err := ref.runner.m.reserveMemory(ctx, size)
		if err != nil && first {
			return nil, errResendNotStarted
		}
		c.Input, c.Reply, c.Deadline = nil, service.Reply{}, time.Now().Add(ref.runner.channel.S.Timeout.Std())
		callErr := sequence.fillInput(ctx, c)
		interrupted := err != nil || !first && ref.closing.Load()
		if interrupted {
			callErr = service.Errorf(http.StatusServiceUnavailable, service.CodeCanceled, "the channel stopped during the resend; it continues with the file when it runs again")
		}
		if callErr == nil {
			if reply, err = run(ctx, nil); err != nil {
				err = sequence.addLocation(service.AsError(err))
			} else if callErr = errorFromReplyStatus(c); callErr != nil {
				err = sequence.addLocation(callErr)
			}
		} else {
			_, err = run(ctx, sequence.addLocation(callErr))
		}
		closeBlobs(c)
		release()
		if interrupted {
			return nil, errInterrupted
		}
		if err != nil && skipRejected(ctx, sequence, service.AsError(err)) {
			err = nil
		}
		if err != nil || !sequence.advance() {
			return reply, err
		}
	}
}
