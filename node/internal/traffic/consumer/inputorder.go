package consumer

import (
	"context"
	"sync"
	"time"

	"signalbox.internal/odb/backoff"
)

// orderCheckEvery is how often a node checks whether the order of a channel needs a single consumer. It must be well
// below [resumeWindow].
const orderCheckEvery = time.Second

// orderCheck reports whether other nodes could overtake this node's messages, although their order matters.
type orderCheck func(context.Context) (needsElection bool, err error)

// needsOrder reports whether the channel's messages must start in the order of their source. A service that is not
// deployed yet may need that, and each node would meanwhile hold one of its messages.
func (cr *channelRunner) needsOrder() bool {
	info, deployed := cr.m.cfg.Services.Get(cr.channel.S.Service)
	return cr.channel.S.MaxInFlight <= 1 && (info.Ordered || !deployed)
}

// newOrderCheck returns nil if the source retains the order among several nodes, or the settings have given it up.
func (cr *channelRunner) newOrderCheck() orderCheck {
	switch spec := cr.channel.S; {
	case spec.MaxInFlight > 1:
		return nil
	case cr.isFile() && spec.File.OldestFirst:
		return cr.sharesFolder
	case spec.Transport == "amqp":
		return func(context.Context) (bool, error) { return cr.needsOrder(), nil }
	}
	return nil
}

// consumeInOrder consumes a source that permits several consumers, and elects one if its order requires that. It
// returns when that requirement changes.
func (cr *channelRunner) consumeInOrder(ctx, callCtx context.Context) {
	check := cr.newOrderCheck()
	if check == nil {
		cr.consume(ctx, callCtx, role{})
		return
	}
	elects, err := cr.runOrderCheck(ctx, check)
	if err != nil {
		if ctx.Err() == nil {
			cr.markDown(err)
		}
		backoff.Sleep(ctx, minRetryWait)
		return
	}
	var watcher sync.WaitGroup
	defer watcher.Wait()
	watching, unwatch := context.WithCancel(context.WithoutCancel(ctx)) // the last calls still run under the lease
	defer unwatch()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	watcher.Go(func() { cr.watchOrder(watching, check, elects, cancel) })
	if elects {
		cr.consumeElected(ctx, callCtx, role{exclusive: true, forOrder: true}, nil)
	} else {
		cr.consumeUncontested(ctx, callCtx, role{})
	}
}

func (cr *channelRunner) runOrderCheck(ctx context.Context, check orderCheck) (needsElection bool, err error) {
	if cr.m.isSingleNode() {
		return false, nil
	}
	return callWithTimeout(ctx, cr.log, cr.timeouts.receive, check)
}

// watchOrder repeats a check until ctx ends, and calls stop if it fails or has another result. The cause is
// [errNodeJoined] if an election has become necessary.
func (cr *channelRunner) watchOrder(ctx context.Context, check orderCheck, elects bool, stop context.CancelCauseFunc) {
	for backoff.Sleep(ctx, orderCheckEvery) {
		now, err := cr.runOrderCheck(ctx, check)
		switch {
		case err != nil, elects && !now:
			stop(nil)
		case now && !elects:
			stop(errNodeJoined)
		case !now:
			cr.awaitOtherNode(ctx)
		}
	}
}

// awaitOtherNode blocks while this node is the cluster's only one.
func (cr *channelRunner) awaitOtherNode(ctx context.Context) {
	alone, exit, _ := cr.m.singleNode.enter(ctx, nil)
	if alone != nil {
		<-alone.Done()
		exit()
	}
}
