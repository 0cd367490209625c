package consumer

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/lease"
)

const (
	minRetryWait = time.Second // delay before the first reconnect; the delay doubles with each failure
	maxRetryWait = 30 * time.Second
)

// channelRunner runs one version of a channel's definition on this node: it opens the source, reconnects
// after failures and tracks the channel's health.
type channelRunner struct {
	m        *Manager
	channel  odb.Named[*odb.ChannelSpec]
	version  [sha256.Size]byte
	timeouts timeouts
	rules    *payload.Rules
	input    connector.InputFunc // replaces the rules if it is set
	log      *slog.Logger
	counters counters
	listens  bool            // the source is a [connector.Listener]
	conflict error           // why the listener must not open its port; usually nil
	listener *channelRunner  // stores the messages that this runner consumes; usually nil
	pausedBy error           // why the cluster's or an operator's pause holds it; usually nil
	started  bool            // guarded by the manager's lock
	stopped  context.Context // canceled when another version replaces it
	stop     context.CancelFunc
	done     chan struct{} // closed when all its messages are settled

	bufferReleased chan struct{} // closed when it is stopped and only waits for running calls from its buffer
	releaseBuffer  func()
	formerNode     string // to which the channel's previous version was restricted, if any

	poller *channelRunner   // fills the buffer that this runner consumes; usually nil
	fills  bool             // it is a poller
	buffer *readings.Buffer // set on a poller, and on a broker's runner without one, for which it records only gaps

	substitute atomic.Pointer[channelRunner] // consumes while a buffer that was turned off has a backlog

	deadListStale chan struct{} // the dead messages have changed
	stuck         atomic.Pointer[[]connector.Stuck]
	deadPending   sync.Map   // IDs of the messages that are being settled as dead
	deadListMu    sync.Mutex // keeps an older list of dead messages from replacing a newer one

	fileListing chan struct{} // admits one listing of files at a time

	absentHolder atomic.Pointer[absentHolder] // see [channelRunner.sharesFolder]

	gaps       *gapLog // shared by all versions of the channel
	progress   progressTracker
	arrivals   arrivalTracker
	deadStreak deadLetterStreak
	sleeping   atomic.Int64 // messages that occupy a worker between two attempts
	session    atomic.Pointer[session]
	backlog    atomic.Pointer[channelapi.ChannelBacklog]
	measureNow chan struct{} // requests a measurement of the backlog

	mu           sync.Mutex
	sharedSource *sourceRef // nil while no source is open
	state        string
	reason       string
	cause        *base.Cause // of a pause or a rejected login
	since        time.Time
	downReason   string                   // the failure behind the state; empty if there is none
	downByODB    bool                     // the ODB caused that failure
	election     *lease.Keeper            // set while the node waits for the lease
	waiting      map[*processor]waitCause // why messages wait without using attempts
	waitingSince time.Time                // since when any message has been waiting
	dead         []connector.Failure
	remedy       string // tells operators how to resolve the dead messages
}

var errNotAcceptingWork = errors.New("the node is not accepting work")

func newChannelRunner(m *Manager, d odb.Named[*odb.ChannelSpec], version [sha256.Size]byte, timeouts timeouts, rules *payload.Rules) *channelRunner {
	stopped, stop := context.WithCancel(context.Background())
	released := make(chan struct{})
	return &channelRunner{
		bufferReleased: released, releaseBuffer: sync.OnceFunc(func() { close(released) }),
		m: m, channel: d, version: version, timeouts: timeouts, rules: rules, log: m.log.With("channel", d.Name), counters: m.metrics.countersFor(d.Name),
		stopped: stopped, stop: stop, done: make(chan struct{}), deadListStale: make(chan struct{}, 1), measureNow: make(chan struct{}, 1),
		arrivals: arrivalTracker{needsSync: make(chan struct{}, 1)}, fileListing: make(chan struct{}, 1), input: m.cfg.Connections.Input(d.S.Transport),
		gaps: newGapLog(), waiting: map[*processor]waitCause{}, state: channelapi.ChannelDown, reason: reasonConnecting, since: m.cfg.Now(),
	}
}

// versionOf returns a hash of the definitions of a channel, its connection and the connection's security. The
// channel restarts when the hash changes, as it also does when the channel is paused, resumed or polled,
// and when a conflict over its address starts or ends.
func versionOf(snap *odb.Snapshot, d odb.Named[*odb.ChannelSpec], conn odb.Named[*odb.OutgoingSpec], conflict error) [sha256.Size]byte {
	var security odb.Definition
	if conn.S != nil {
		security, _ = snap.Get("security", conn.S.Security)
	}
	return sha256.Sum256(fmt.Appendf(nil, "%s\x00%s\x00%s\x00%s\x00%s\x00%s\x00%v\x00%v\x00%v",
		d.ID, d.Spec, d.S.Readings.Buffer, conn.Name, conn.Spec, security.Spec, checkResumed(snap, d), snap.ChannelControls()[d.ID], conflict))
}

// usesTopics reports whether the channel's messages come from the cluster's topics.
func (cr *channelRunner) usesTopics() bool {
	return cr.channel.S.Queued() && !cr.listens
}

// observer returns the Observer for the channel's service calls. An asynchronous HTTP channel gets a no-op,
// because its requests were already counted on arrival.
func (cr *channelRunner) observer() Observer {
	if cr.channel.S.Transport == odb.TransportHTTP {
		return nopObserver{}
	}
	return cr.m.cfg.Observer
}

type nopObserver struct{}

func (nopObserver) ChannelStart(string)                                 {}
func (nopObserver) ChannelEnd(string, int, time.Duration, int64, int64) {}

func (cr *channelRunner) isFile() bool { return cr.channel.S.Transport == "file" }

// predecessor has the channels of an earlier runner of the same channel.
type predecessor struct{ done, bufferReleased <-chan struct{} }

// awaitDone reports whether all predecessors are done before ctx is canceled.
func awaitDone(ctx context.Context, predecessors []predecessor) bool {
	for _, p := range predecessors {
		select {
		case <-p.done:
		case <-ctx.Done():
			return false
		}
	}
	return true
}

// run waits until its predecessors are done or, if it fills a buffer, have released it,
// and then consumes messages until ctx is canceled or the runner is stopped. It returns when its
// messages are settled. callCtx is the context for service calls.
func (cr *channelRunner) run(ctx, callCtx context.Context, predecessors []predecessor) {
	defer close(cr.done)
	for _, p := range predecessors {
		select {
		case <-p.done:
		case <-p.bufferReleased:
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(cr.stopped, cancel)() //nolint:contextcheck // either of the two cancels it
	cr.prepareUnbuffered(ctx, callCtx, predecessors)
	if cr.poller == nil && !awaitDone(ctx, predecessors) {
		return
	}
	defer cr.followNamedNode(ctx)()
	if cr.pausedBy != nil && !cr.storesWhilePaused() {
		<-ctx.Done()
		return
	}
	var checks sync.WaitGroup
	defer checks.Wait()
	if cr.listener != nil {
		checks.Go(func() { cr.listener.run(ctx, callCtx, nil) })
	}
	if cr.channel.S.ExpectEvery > 0 {
		checks.Go(func() { cr.watchArrivals(ctx) })
	}
	defer cr.trackGaps(ctx)()
	consume := cr.consumeInRole
	if cr.poller != nil {
		consume = func(ctx, callCtx context.Context) { cr.pollAndDeliver(ctx, callCtx, predecessors) }
	} else if cr.pausedBy != nil || cr.standByIfPinnedElsewhere() {
		<-ctx.Done()
	}
	cr.whileAccepting(ctx, func(active context.Context) { consume(active, callCtx) })
}

// consume opens the source and processes its messages, reconnecting with backoff, until ctx is canceled or
// the role no longer applies.
func (cr *channelRunner) consume(ctx, callCtx context.Context, r role) {
	cr.markConnecting()
	retry := backoff.Policy{First: minRetryWait, Max: maxRetryWait}
	for wait := retry.First; ctx.Err() == nil && cr.requiresSingleConsumer() == r.singleton; wait = retry.Next(wait) {
		source, release, err := cr.open(ctx, r)
		started := time.Now()
		if err == nil && cr.fills {
			if cr.poll(ctx, source, release); time.Since(started) > minRetryWait+wait {
				wait = minRetryWait
			}
		} else if err == nil {
			if settledAny := cr.serve(ctx, callCtx, source, release); settledAny || time.Since(started) > maxRetryWait {
				wait = minRetryWait
			}
		} else if ctx.Err() == nil {
			cr.markDown(err)
		}
		delayed := connector.IsLoginDelayed(err) || errors.Is(err, connector.ErrPositionReset)
		if delayed { // no connection has failed; resume as soon as the delay ends or an operator has decided
			wait = minRetryWait
		}
		if backoff.Sleep(ctx, time.Duration(float64(wait)*(0.9+0.2*rand.Float64()))) && !delayed {
			cr.counters.reconnects.Inc()
		}
	}
}

// open opens the channel's source within the receive timeout. A source that opens too late is closed.
func (cr *channelRunner) open(ctx context.Context, r role) (source connector.Source, release func(), err error) {
	type opened struct {
		source  connector.Source
		release func()
	}
	var mu sync.Mutex
	var result *opened
	abandoned := false
	err = runWithTimeout(ctx, cr.log, cr.timeouts.receive, func(ctx context.Context) error {
		source, release, err := cr.receive(ctx, cr.subscription(r))
		if err != nil {
			return err
		}
		mu.Lock()
		result = &opened{source, release}
		late := abandoned
		mu.Unlock()
		if late {
			cr.close(ctx, source, release)
		}
		return nil
	})
	mu.Lock()
	defer mu.Unlock()
	if abandoned = result == nil; abandoned {
		return nil, nil, err
	}
	return result.source, result.release, nil
}

// receive opens the source from the cluster's topics or from the channel's outgoing connection.
func (cr *channelRunner) receive(ctx context.Context, sub connector.Subscription) (connector.Source, func(), error) {
	if cr.pausedBy != nil {
		return nil, nil, cr.pausedBy
	}
	if cr.conflict != nil {
		return nil, nil, cr.conflict
	}
	if !cr.usesTopics() {
		return cr.m.cfg.Connections.Receive(ctx, sub)
	}
	if cr.m.cfg.Topics == nil {
		return nil, nil, errors.New("this node does not support topics")
	}
	source, err := cr.m.cfg.Topics.Receive(ctx, sub)
	return source, func() {}, err
}

// close closes a source and then releases its connection, each within closeTimeout. Failures are logged.
func (cr *channelRunner) close(ctx context.Context, source connector.Source, release func()) {
	ctx = context.WithoutCancel(ctx)
	if err := runWithTimeout(ctx, cr.log, closeTimeout, func(context.Context) error { return source.Close() }); err != nil {
		cr.log.Warn("cannot return unacknowledged messages to their source", "error", err)
	}
	if err := runWithTimeout(ctx, cr.log, closeTimeout, func(context.Context) error { release(); return nil }); err != nil {
		cr.log.Warn("cannot close the channel's connection", "error", err)
	}
}
