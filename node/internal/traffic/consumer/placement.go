package consumer

import (
	"context"
	"errors"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb/lease"
)

// role describes how this node consumes a channel: together with other nodes, or as the only consumer.
type role struct {
	singleton bool // the connection permits only one consumer
	exclusive bool // this node is the only consumer, because of singleton, forOrder or the nodes setting
	forOrder  bool // it is the only one because of the order of messages; see [channelRunner.consumeInOrder]
	cursor    connector.Cursor
	lapsed    func() bool // see [connector.Subscription.Lapsed]
}

var errNodeJoined = errors.New("another node has joined; electing the consumer")

// pinnedNode returns the node to which the channel's nodes setting restricts it, or "" if the setting is
// "all" or "one".
func (cr *channelRunner) pinnedNode() string {
	if nodes := cr.channel.S.Nodes; nodes != "all" && nodes != "one" {
		return nodes
	}
	return ""
}

// standByIfPinnedElsewhere reports whether only another node may consume, and if so sets the state.
func (cr *channelRunner) standByIfPinnedElsewhere() bool {
	node := cr.pinnedNode()
	if node == "" || node == cr.m.cfg.Node {
		return false
	}
	cr.setState(channelapi.ChannelStandby, "only node "+node+standbyReasonSuffix)
	return true
}

// requiresSingleConsumer reports whether the channel's connection permits only one consumer in the cluster.
// It returns true if the connector panics.
func (cr *channelRunner) requiresSingleConsumer() bool {
	single := !cr.usesTopics()
	if single {
		_ = recoverPanic(cr.log, func() error { // recoverPanic logs it
			single = cr.m.cfg.Connections.SingleConsumer(cr.channel.S)
			return nil
		})
	}
	return single
}

func (cr *channelRunner) channelLease() smallstate.Lease {
	return smallstate.ChannelLease.For(cr.channel.ID)
}

// consumeInRole consumes in one of three roles: together with other nodes, as the only node, or as the winner
// of an election. It returns when ctx is canceled, the role changes or dead letters pause the channel.
func (cr *channelRunner) consumeInRole(ctx, callCtx context.Context) {
	ctx, unwatch := cr.awaitUnpaused(ctx)
	defer unwatch()
	if ctx.Err() == nil {
		cr.consumeUnpaused(ctx, callCtx)
	}
}

// consumeUnpaused is consumeInRole regardless of pause_after.
func (cr *channelRunner) consumeUnpaused(ctx, callCtx context.Context) {
	r := role{singleton: cr.requiresSingleConsumer(), exclusive: true}
	if cr.pinnedNode() != "" {
		cr.consumeUncontested(ctx, callCtx, r)
		return
	}
	if !r.singleton && (cr.channel.S.Nodes != "one" || cr.usesTopics()) { // topics elect their own consumer
		cr.consumeInOrder(ctx, callCtx)
		return
	}
	singleNodeCtx, exit, othersGone := cr.m.singleNode.enter(ctx, errNodeJoined)
	if othersGone != nil {
		cr.consumeElected(ctx, callCtx, r, othersGone)
		return
	}
	defer exit()
	cr.consumeUncontested(singleNodeCtx, callCtx, r)
}

// consumeUncontested consumes without an election, because the channel is pinned to this node or no other node
// competes with it. It acquires the lease only as the cursor's fencing token, so a source that uses no cursor
// does not depend on the ODB.
func (cr *channelRunner) consumeUncontested(ctx, callCtx context.Context, r role) {
	fence := &onDemandLease{m: cr.m, declared: cr.channelLease()}
	if r.singleton && cr.m.cfg.Cursors != nil {
		r.cursor = cursor{cr.m.cfg.Cursors, cr.channel.ID, fence.get}
	}
	reserved := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(reserved)
		if errors.Is(context.Cause(ctx), errNodeJoined) { // the new node must wait for the running calls
			fence.reserve(context.WithoutCancel(ctx), cr.channel.S.Timeout.Std())
		}
	})
	cr.consume(ctx, callCtx, r)
	if !stop() {
		<-reserved
	}
	fence.release(context.WithoutCancel(ctx))
}

// consumeElected competes for the channel's lease, and consumes while this node holds it. It stops when
// othersGone is closed, which means that no other node is left in the cluster.
func (cr *channelRunner) consumeElected(ctx, callCtx context.Context, r role, othersGone <-chan struct{}) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-othersGone:
			cancel()
		case <-ctx.Done():
		}
	}()
	var elector *lease.Keeper
	began := time.Now()
	elector = lease.New(lease.Config{
		Store: cr.m.cfg.Leases, Name: cr.channelLease().Name(), Holder: cr.m.cfg.Node, TTL: cr.m.cfg.LeaseTTL, Log: cr.m.cfg.Log.With("channel", cr.channel.Name),
		Succeeds: true, Resumes: cr.buffer != nil,
		Wants: func(time.Duration) bool {
			holder := holderOf(elector.Seen().Lease)
			if cr.fills && holder != cr.m.cfg.Node {
				cr.buffer.ForgetReceipts()
			}
			return !cr.yieldsTo(r, holder, began)
		},
		Work: func(leased context.Context, held *lease.Held) {
			cr.setElection(nil)
			defer cr.setElection(elector)
			cr.consumeAsLeader(leased, callCtx, r, held)
			if leased.Err() == nil {
				cancel() // the role has changed
			} else if ctx.Err() == nil && cr.buffer != nil {
				cr.buffer.LeaseLost()
			} else if cr.retainsLease() {
				held.Retain()
			}
		},
	})
	cr.setElection(elector)
	defer cr.setElection(nil)
	var watcher sync.WaitGroup
	watcher.Go(func() { cr.watchHolder(ctx, elector) })
	_ = elector.Run(ctx) // it never fails
	cancel()
	watcher.Wait()
}

// consumeAsLeader consumes under a lease. Running calls may finish during a handover, but are canceled
// before the lease can pass to another node.
func (cr *channelRunner) consumeAsLeader(ctx, callCtx context.Context, r role, held *lease.Held) {
	callCtx, cancelCalls := context.WithCancel(callCtx)
	defer cancelCalls()
	defer context.AfterFunc(held.Valid(), cancelCalls)() //nolint:contextcheck // either of the two cancels it
	if r.singleton && cr.m.cfg.Cursors != nil {
		r.cursor = cursor{cr.m.cfg.Cursors, cr.channel.ID, heldFence(held)}
	}
	r.lapsed = func() bool { return time.Now().After(held.Until()) }
	cr.consume(ctx, callCtx, r)
}
