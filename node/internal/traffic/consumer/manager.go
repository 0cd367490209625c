package consumer

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/semaphore"

	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	memoryPerBodyByte = 12                     // bytes of memory that a call needs per byte of its message
	pollEvery         = 250 * time.Millisecond // how often AcceptsWork and Members are polled, for all channels
)

// Manager runs the message-consuming channels of the newest configuration snapshot. It is safe for concurrent
// use.
type Manager struct {
	cfg        Config
	log        *slog.Logger
	wake       chan struct{}
	bodyMemory *semaphore.Weighted // nil: no limit
	calls      atomic.Int64        // running calls of services
	snap       atomic.Pointer[odb.Snapshot]

	accepting     gate // open while the node accepts work
	acceptingLive gate // the same, for Config.AcceptsLiveWork
	singleNode    gate // open while the cluster has no other node
	outages       outageRegistry
	unconfirmed   unconfirmedMessages
	buffers       *readings.Store

	leaving chan struct{} // closed when Leave is called
	leave   func()        // closes leaving once
	left    chan struct{} // closed when Run has returned

	records *prometheus.CounterVec
	metrics *metrics

	mu      sync.Mutex
	runners map[string]*channelRunner // the active definitions, by channel name
	started []*channelRunner          // including replaced runners that have not ended yet
}

// New returns a manager without channels.
func New(cfg Config) (*Manager, error) {
	missing := cfg.Node == "" || cfg.Invoker == nil || cfg.Services == nil || cfg.Connections == nil || cfg.Observer == nil || cfg.AcceptsWork == nil
	if missing {
		return nil, errors.New("intake config: node, invoker, services, connections, observer and takes are all required")
	}
	if cfg.Cursors != nil && cfg.Leases == nil {
		return nil, errors.New("intake config: cursors require leases")
	}
	cfg.LeaseTTL, cfg.Log = cmp.Or(cfg.LeaseTTL, 10*time.Second), cmp.Or(cfg.Log, slog.Default())
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.AcceptsLiveWork == nil {
		cfg.AcceptsLiveWork = cfg.AcceptsWork
	}
	m := &Manager{
		cfg: cfg, log: cfg.Log.With("component", "intake"), wake: make(chan struct{}, 1),
		leaving: make(chan struct{}), left: make(chan struct{}), records: newRecordCounter(), metrics: newMetrics(),
	}
	m.buffers = readings.NewStore(cfg.DataDir, cfg.Now, m.log)
	m.leave = sync.OnceFunc(func() { close(m.leaving) })
	if cfg.BodyMemory > 0 {
		m.bodyMemory = semaphore.NewWeighted(cfg.BodyMemory)
	}
	return m, nil
}

// Apply activates the channels of snap. If the definition of a channel, its connection or the connection's
// security has changed, the channel restarts after its running calls have finished.
func (m *Manager) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.snap.Store(snap)
	next := map[string]*channelRunner{}
	var problems []odb.Problem
	connections := map[string]odb.Named[*odb.OutgoingSpec]{}
	for _, c := range odb.Each[*odb.OutgoingSpec](snap) {
		connections[c.Name] = c
	}
	channels := odb.Each[*odb.ChannelSpec](snap)
	m.buffers.Apply(channels)
	conflicts := addressConflicts(channels, m.cfg.Node)
	for _, d := range channels {
		if !d.S.Enabled || d.S.Transport == odb.TransportHTTP && !d.S.Async {
			continue
		}
		from := connections[d.S.Connection]
		old, version := m.runners[d.Name], versionOf(snap, d, from, conflicts[d.ID])
		if old != nil && old.version == version {
			next[d.Name] = old
			continue
		}
		d = pinToConnection(m.capMaxBody(d), from.S)
		rules, err := payload.RulesOf(d.S)
		if err != nil {
			problems = append(problems, odb.Problem{Kind: "channel", Name: d.Name, Reason: err.Error()})
			if old != nil {
				next[d.Name] = old
			}
			continue
		}
		rules.TempDir = m.cfg.TempDir
		next[d.Name] = newChannelRunner(m, d, version, timeoutsOf(d.S, from.S), rules)
		if old != nil {
			next[d.Name].formerNode = old.pinnedNode()
		}
		next[d.Name].inheritGaps(m.started)
		next[d.Name].configureListener(conflicts[d.ID])
		next[d.Name].configurePoller()
		next[d.Name].holdForPause(checkResumed(snap, d))
		next[d.Name].applyControl(snap.ChannelControls()[d.ID])
	}
	for name, old := range m.runners {
		if next[name] != old {
			old.stop()
		}
		if next[name] == nil {
			m.metrics.forget(name)
		}
	}
	m.runners = next
	signal(m.wake)
	return problems
}

// capMaxBody lowers a channel's max_body to the largest message that the node has memory for.
func (m *Manager) capMaxBody(d odb.Named[*odb.ChannelSpec]) odb.Named[*odb.ChannelSpec] {
	if m.bodyMemory != nil {
		spec := *d.S // it is shared
		spec.MaxBody = min(spec.MaxBody, odb.Size(m.cfg.BodyMemory/memoryPerBodyByte))
		d.S = &spec
	}
	return d
}

// reserveMemory waits until there is memory for a call with a message of size bytes.
func (m *Manager) reserveMemory(ctx context.Context, size int) (release func(), err error) {
	if m.bodyMemory == nil {
		return func() {}, ctx.Err()
	}
	n := min(int64(size)*memoryPerBodyByte, m.cfg.BodyMemory)
	if err := m.bodyMemory.Acquire(ctx, n); err != nil {
		return func() {}, err
	}
	return func() { m.bodyMemory.Release(n) }, nil
}

// Run runs the channels until ctx is canceled or Leave is called. Calls in flight then have
// [Config.Drain] to finish.
func (m *Manager) Run(ctx context.Context) error {
	defer close(m.left)
	var buffers sync.WaitGroup
	defer buffers.Wait()
	buffering, closeBuffers := context.WithCancel(context.WithoutCancel(ctx))
	defer closeBuffers()
	buffers.Go(func() { m.buffers.Run(buffering) })
	callCtx, cancelCalls := context.WithCancel(context.WithoutCancel(ctx))
	defer cancelCalls()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var running sync.WaitGroup
	poll := time.NewTicker(pollEvery)
	defer poll.Stop()
	for changed := true; ctx.Err() == nil; {
		m.accepting.set(m.cfg.AcceptsWork())
		m.acceptingLive.set(m.cfg.AcceptsLiveWork())
		m.singleNode.set(m.isSingleNode())
		if changed {
			if m.start(ctx, callCtx, &running) > 0 {
				poll.Reset(pollEvery)
			} else {
				poll.Stop()
			}
		}
		changed = false
		select {
		case <-m.wake:
			changed = true
		case <-poll.C:
		case <-m.leaving:
			cancel()
		case <-ctx.Done():
		}
	}
	defer time.AfterFunc(m.cfg.Drain, cancelCalls).Stop()
	running.Wait()
	m.outages.watchers.Wait()
	return nil
}

// Leave stops all channels permanently. It waits until their messages are settled and their
// leases released, or until shortly after ctx is canceled. A node calls it while it can still reach the ODB.
func (m *Manager) Leave(ctx context.Context) {
	m.leave()
	select {
	case <-m.left:
	case <-ctx.Done(): // calls are canceled only now, and an unconfirmed write still needs its dead letter
		backoff.SleepOr(context.WithoutCancel(ctx), storeTimeout/2, m.left)
	}
}

// start starts the runners that have not started yet, and returns the number of active runners. Each new
// runner first waits for earlier runners of the same channel to exit.
func (m *Manager) start(ctx, callCtx context.Context, running *sync.WaitGroup) int {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.started = slices.DeleteFunc(m.started, func(cr *channelRunner) bool { return closed(cr.done) })
	for _, cr := range m.runners {
		if cr.started {
			continue
		}
		var before []predecessor
		for _, old := range m.started {
			if old.channel.Name == cr.channel.Name || old.channel.ID == cr.channel.ID {
				before = append(before, predecessor{done: old.done, bufferReleased: old.bufferReleased})
			}
		}
		cr.started, m.started = true, append(m.started, cr)
		running.Go(func() { cr.run(ctx, callCtx, before) })
	}
	return len(m.runners)
}

// members returns the names of all nodes, if they are known.
func (m *Manager) members() (names []string, ok bool) {
	if m.cfg.Members == nil {
		return nil, false
	}
	return m.cfg.Members()
}

// isSingleNode reports whether this node is the cluster's only member. It is also true if Config.Leases is nil,
// because no election is possible then.
func (m *Manager) isSingleNode() bool {
	names, ok := m.members()
	return m.cfg.Leases == nil || ok && len(names) == 1 && names[0] == m.cfg.Node
}

// activeRunners returns the runners of the active channel definitions, sorted by channel name.
func (m *Manager) activeRunners() []*channelRunner {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := slices.SortedFunc(maps.Values(m.runners), func(a, b *channelRunner) int { return cmp.Compare(a.channel.Name, b.channel.Name) })
	for i, cr := range all {
		all[i] = cr.current()
	}
	return all
}

// Running returns the number of service calls in flight.
func (m *Manager) Running() int64 { return m.calls.Load() }
