package consumer

import (
	"context"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/odb/backoff"
)

// filler is a broker's source that can store its messages in the channel's buffer instead of returning
// them from Next. Fill blocks until ctx ends or the source fails.
type filler interface {
	Fill(ctx context.Context) error
}

// prepareUnbuffered precedes the direct consumption from a broker. If the channel's buffer was turned off
// with a backlog, it remains in use until it is empty, which preserves the order and keeps the broker's
// queue short.
func (cr *channelRunner) prepareUnbuffered(ctx, callCtx context.Context, predecessors []predecessor) {
	if cr.poller != nil || !readings.FromBroker(cr.channel.S.Transport) {
		return
	}
	cr.buffer = cr.m.buffers.Buffer(cr.channel)
	for ctx.Err() == nil && cr.hasBacklog() {
		cr.emptyBuffer(ctx, callCtx, predecessors)
	}
}

// followNamedNode watches the other node that a channel with a subscription names until stop is called,
// so that this node can report the gap if it replaces that one.
func (cr *channelRunner) followNamedNode(ctx context.Context) (stop func()) {
	node := cr.pinnedNode()
	if node == "" || node == cr.m.cfg.Node || !readings.HasSubscription(cr.channel.S) {
		return func() {}
	}
	buffer := cr.m.buffers.Buffer(cr.channel)
	ctx, cancel := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for ok := true; ok; ok = backoff.Sleep(ctx, time.Second) {
			buffer.FollowNamedNode(cr.m.cfg.NodeUp == nil || cr.m.cfg.NodeUp(node))
		}
	})
	return func() {
		cancel()
		watcher.Wait()
	}
}

func (cr *channelRunner) hasBacklog() bool { return cr.m.buffers.Status(cr.channel.ID).Waiting > 0 }

// emptyBuffer runs the channel with its buffer until that is empty. More messages can arrive while it stops.
func (cr *channelRunner) emptyBuffer(ctx, callCtx context.Context, predecessors []predecessor) {
	buffered := newChannelRunner(cr.m, cr.channel, cr.version, cr.timeouts, cr.rules)
	defer buffered.stop()
	defer context.AfterFunc(ctx, buffered.stop)()
	buffered.gaps, buffered.formerNode, buffered.releaseBuffer = cr.gaps, cr.formerNode, cr.releaseBuffer
	buffered.addPoller()
	if cr.pausedBy != nil {
		buffered.pausedBy, buffered.state, buffered.reason, buffered.cause = cr.pausedBy, cr.state, cr.reason, cr.cause
	}
	cr.substitute.Store(buffered)
	defer cr.substitute.Store(nil)
	ctx, cancel := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	watcher.Go(func() {
		defer cancel()
		for backoff.Sleep(ctx, pollEvery) && cr.hasBacklog() {
		}
	})
	buffered.run(ctx, callCtx, predecessors)
}

// current returns the runner that consumes the channel now.
func (cr *channelRunner) current() *channelRunner {
	if buffered := cr.substitute.Load(); buffered != nil {
		return buffered
	}
	return cr
}
