package consumer

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/lease"
)

// configurePoller gives a channel with a buffer a second runner, which has the node's role and fills
// the buffer. The channel's own runner delivers from the buffer on every node.
func (cr *channelRunner) configurePoller() {
	if readings.HasBuffer(cr.channel.S.Transport, cr.channel.S.Readings.Buffer) {
		cr.addPoller()
	}
}

func (cr *channelRunner) addPoller() {
	cr.poller = newChannelRunner(cr.m, cr.channel, cr.version, cr.timeouts, cr.rules)
	cr.poller.fills, cr.poller.gaps, cr.poller.formerNode = true, cr.gaps, cr.formerNode
}

// pollAndDeliver runs both sides of the channel's buffer until ctx is canceled. Only delivery waits for the
// predecessors' calls, so that a call that hangs during a change of the channel causes no gap.
func (cr *channelRunner) pollAndDeliver(ctx, callCtx context.Context, predecessors []predecessor) {
	buffer := cr.m.buffers.Buffer(cr.channel)
	cr.poller.buffer = buffer
	var polling sync.WaitGroup
	defer polling.Wait()
	if cr.poller.standByIfPinnedElsewhere() {
		if !readings.HasSubscription(cr.channel.S) { // see followNamedNode
			buffer.Standby(time.Time{})
		}
	} else {
		polling.Go(func() {
			for ctx.Err() == nil {
				cr.poller.consumeUnpaused(ctx, callCtx)
			}
		})
	}
	if cr.pausedBy != nil {
		<-ctx.Done()
		return
	}
	if !awaitDone(ctx, predecessors) {
		return
	}
	for ok := true; ok; ok = backoff.Sleep(ctx, minRetryWait) {
		unpaused, unwatch := cr.awaitUnpaused(ctx)
		if unpaused.Err() == nil {
			reader := buffer.Reader(ctx.Done())
			cancelRelease := context.AfterFunc(cr.stopped, func() { //nolint:contextcheck // only a replaced runner has a successor
				<-ctx.Done()
				<-reader.Retaining()
				polling.Wait()
				cr.releaseBuffer()
			})
			cr.serve(unpaused, callCtx, reader, func() {})
			cancelRelease()
		}
		unwatch()
	}
}

// pauseReader stops delivery from the buffer at once. The session drains in the background, which
// would let the next reading become a dead letter too.
func (cr *channelRunner) pauseReader() {
	if s := cr.session.Load(); s != nil {
		if reader, ok := s.source.(*readings.Reader); ok {
			reader.Pause()
		}
	}
}

// poll keeps a source open, and so its producer running, until ctx is canceled or the source fails.
func (cr *channelRunner) poll(ctx context.Context, source connector.Source, release func()) {
	defer cr.close(ctx, source, release)
	cr.markUp()
	var helpers sync.WaitGroup
	defer helpers.Wait()
	open, end := context.WithCancelCause(ctx)
	defer end(nil)
	if inspector, ok := source.(connector.Inspector); ok {
		helpers.Go(func() { cr.inspect(open, inspector, time.Second) }) // it reads only memory
	}
	if prober, ok := source.(connector.Prober); ok {
		helpers.Go(func() { end(cr.probe(open, prober)) })
	}
	if f, ok := source.(filler); ok {
		end(recoverPanic(cr.log, func() error { return f.Fill(open) }))
	}
	if <-open.Done(); ctx.Err() == nil {
		cr.markDown(context.Cause(open))
	}
}

// watchHolder records until when another node has polled, so that a takeover can report its gap.
func (cr *channelRunner) watchHolder(ctx context.Context, elector *lease.Keeper) {
	var renewals renewalTracker
	for cr.buffer != nil && backoff.Sleep(ctx, 2*pollEvery) {
		switch seen := elector.Seen(); {
		case holderOf(seen.Lease) == cr.m.cfg.Node:
			renewals = renewalTracker{}
		case seen.Left > 0:
			cr.buffer.Standby(renewals.observe(seen.Lease, cr.m.cfg.LeaseTTL, cr.m.cfg.Now()))
		}
	}
}

// applyPollerStatus adds the buffer's backlog, and shows the poller's state unless delivery is blocked.
func (cr *channelRunner) applyPollerStatus(status *channelapi.ChannelStatus) {
	if cr.poller == nil {
		return
	}
	if p := cr.poller.status(); status.State == channelapi.ChannelUp && p.State != channelapi.ChannelUp {
		copyState(status, p)
	}
	status.Backlog, status.Buffered = cr.m.backlogOf(cr.m.buffers.Status(cr.channel.ID)), true
}

func (m *Manager) backlogOf(buffer readings.Status) *channelapi.ChannelBacklog {
	now := m.cfg.Now()
	backlog := &channelapi.ChannelBacklog{Messages: buffer.Waiting, Measured: now.UTC()}
	if buffer.Waiting > 0 {
		backlog.OldestSeconds = max(now.Sub(buffer.Oldest), 0).Seconds()
	}
	return backlog
}

// pollerProblems describes what the device and the buffer report.
func (cr *channelRunner) pollerProblems() []string {
	if cr.poller == nil {
		return nil
	}
	return slices.Concat(cr.poller.stuckReasons(), cr.m.buffers.Status(cr.channel.ID).Problems)
}

func (cr *channelRunner) observePoller(o *Observation) {
	if cr.poller == nil {
		return
	}
	cr.applyPollerStatus(&o.ChannelStatus)
	o.Degraded, o.BufferFull = cr.pollerProblems(), cr.m.buffers.Status(cr.channel.ID).Full
	if n := o.Backlog.Messages; n > 0 && !cr.m.cfg.AcceptsWork() {
		o.Degraded = append(o.Degraded, fmt.Sprintf("%d readings wait on node %s until it is online; removing the node loses them", n, o.Node))
	}
	cr.poller.mu.Lock()
	defer cr.poller.mu.Unlock()
	if o.Failure == "" && cr.poller.downReason != "" {
		o.Failure, o.NeedsODB = cr.poller.downReason, cr.poller.downByODB
	}
}

// withBuffers adds the gaps of all buffers, and the backlogs of disabled channels.
func (m *Manager) withBuffers(all []Observation) []Observation {
	for _, b := range m.buffers.Statuses() {
		if i := slices.IndexFunc(all, func(o Observation) bool { return o.Channel == b.Name }); i >= 0 {
			all[i].Gaps = slices.Concat(all[i].Gaps, b.Gaps)
			continue
		}
		o := Observation{ChannelStatus: channelapi.ChannelStatus{Channel: b.Name, Node: m.cfg.Node, State: channelapi.ChannelUp}, Gaps: b.Gaps}
		if b.Waiting > 0 {
			o.Backlog = m.backlogOf(b)
			o.Stuck = []string{fmt.Sprintf("%d readings wait on node %s until the channel is enabled", b.Waiting, m.cfg.Node)}
		}
		all = append(all, o)
	}
	return all
}

// MergeBacklog combines a node's backlog with that of the others. Each node has its own buffer of
// readings and counts only its own MQTT messages, but all share any other source.
func MergeBacklog(sum *channelapi.ChannelBacklog, s channelapi.ChannelStatus) *channelapi.ChannelBacklog {
	switch b := s.Backlog; {
	case b == nil:
		return sum
	case sum != nil && (readings.Buffered(s.Transport) || readings.FromBroker(s.Transport)):
		return &channelapi.ChannelBacklog{Messages: sum.Messages + b.Messages, OldestSeconds: max(sum.OldestSeconds, b.OldestSeconds), Measured: latest(sum.Measured, b.Measured)}
	case sum == nil || b.Measured.After(sum.Measured):
		return b
	}
	return sum
}
