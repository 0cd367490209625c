package consumer

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/semaphore"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// Invoker calls services; [*service.Invoker] is one.
type Invoker interface {
	Invoke(ctx context.Context, c *service.Call) ([]byte, error)
	NewBlobs() *service.Blobs
}

// Services describes the services that can be called; [*service.Registry] is one.
type Services interface {
	Get(name string) (service.Info, bool)
	Validator(name string) *service.Validator
}

// Connections have the messages; *outgoing.Manager is one.
type Connections interface {
	// Receive begins to take the messages of a channel; release is called when the
	// source is closed.
	Receive(ctx context.Context, channel connector.Subscription) (source connector.Source, release func(), err error)
}

// DeadLetters stores the failed messages of sources that are no [connector.Keeper].
type DeadLetters interface {
	// Put stores a message durably. It is repeated until it succeeds, so it must be idempotent.
	Put(ctx context.Context, channel odb.Named[*odb.ChannelSpec], d *connector.Delivery, why connector.Failure) error
}

// Observer is told of every call of a channel's service. It must not block.
type Observer interface {
	ChannelStart(channel string)
	// ChannelEnd has the status that the answer would have in HTTP, and the bytes of what the
	// service was given and answered.
	ChannelEnd(channel string, status int, took time.Duration, in, out int64)
}

// Config is what a manager needs; all but Tracer, NodeUp, BodyMemory and Log is required.
type Config struct {
	Node        string // name of the node
	Invoker     Invoker
	Services    Services
	Connections Connections
	// Topics feeds the channels with transport=topic and the HTTP channels with async=true.
	Topics connector.Receiver
	// DeadLetters is required by all sources that are no [connector.Keeper].
	DeadLetters DeadLetters
	Observer    Observer
	Tracer      *trace.Tracer // is told of every attempt; nil: nobody is
	// Takes tells whether the node takes work now; while it does not, messages wait.
	Takes func() bool
	// NodeUp reports whether another node is up; nil means that all are.
	NodeUp func(name string) bool
	Drain  time.Duration // how long calls in flight may go on when the node stops
	// BodyMemory is how many bytes all messages that services work on may take together,
	// what is made of their bodies included; 0 means that there is no bound.
	BodyMemory int64
	TempDir    string       // for the string tables of large workbooks; empty means the system's
	Log        *slog.Logger // nil means slog.Default()
}

// bodyFactor is how much memory a call takes for each byte of its message.
const bodyFactor = 12

// Manager keeps the channels of the newest snapshot running. All its methods may be called
// by any number of goroutines.
type Manager struct {
	cfg    Config
	log    *slog.Logger
	wake   chan struct{}
	bodies *semaphore.Weighted // nil: no bound
	calls  atomic.Int64        // of services, that run

	records *prometheus.CounterVec

	mu    sync.Mutex
	feeds map[string]*feed // by the channel's name: those that shall run
	last  map[string]*feed // by that name, too: those that began last, which may be ending
}

// New returns a manager without channels.
func New(cfg Config) (*Manager, error) {
	missing := cfg.Node == "" || cfg.Invoker == nil || cfg.Services == nil || cfg.Connections == nil || cfg.Observer == nil || cfg.Takes == nil
	if missing {
		return nil, errors.New("intake config: node, invoker, services, connections, observer and takes are all required")
	}
	var bodies *semaphore.Weighted
	if cfg.BodyMemory > 0 {
		bodies = semaphore.NewWeighted(cfg.BodyMemory)
	}
	return &Manager{
		bodies: bodies, cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "intake"), wake: make(chan struct{}, 1),
		feeds: map[string]*feed{}, last: map[string]*feed{}, records: newRecordCounter(),
	}, nil
}

// Apply has the channels of snap run, in place of those before. One that is changed ends
// the calls that it has begun, then begins anew.
func (m *Manager) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	m.mu.Lock()
	defer m.mu.Unlock()
	next := map[string]*feed{}
	var problems []odb.Problem
	for _, d := range odb.Each[*odb.ChannelSpec](snap) {
		if !d.S.Enabled || d.S.Transport == odb.TransportHTTP && !d.S.Async {
			continue
		}
		from, _ := snap.Get("outgoing", d.S.Connection)
		old := m.feeds[d.Name]
		if old.runs(d, from) {
			next[d.Name] = old
			continue
		}
		d = m.bounded(d)
		rules, err := payload.RulesOf(d.S)
		if err != nil {
			problems = append(problems, odb.Problem{Kind: "channel", Name: d.Name, Reason: err.Error()})
			if old != nil {
				next[d.Name] = old
			}
			continue
		}
		rules.TempDir = m.cfg.TempDir
		next[d.Name] = newFeed(m, d, from, rules)
	}
	for name, old := range m.feeds {
		if next[name] != old {
			old.stop()
		}
	}
	m.feeds = next
	select {
	case m.wake <- struct{}{}:
	default:
	}
	return problems
}

// bounded returns a channel that takes no message which the node has no memory for.
func (m *Manager) bounded(d odb.Named[*odb.ChannelSpec]) odb.Named[*odb.ChannelSpec] {
	if m.bodies != nil {
		spec := *d.S // it is shared
		spec.MaxBody = min(spec.MaxBody, odb.Size(m.cfg.BodyMemory/bodyFactor))
		d.S = &spec
	}
	return d
}

// hold waits until there is memory for a call with a message of so many bytes.
func (m *Manager) hold(ctx context.Context, size int) (release func(), err error) {
	if m.bodies == nil {
		return func() {}, ctx.Err()
	}
	n := min(int64(size)*bodyFactor, m.cfg.BodyMemory)
	if err := m.bodies.Acquire(ctx, n); err != nil {
		return func() {}, err
	}
	return func() { m.bodies.Release(n) }, nil
}

// Run runs the channels until ctx ends; then calls in flight may end.
func (m *Manager) Run(ctx context.Context) error {
	calls, cut := context.WithCancel(context.WithoutCancel(ctx))
	defer cut()
	var running sync.WaitGroup
	for {
		for f, before := range m.starting() {
			running.Go(func() { f.run(ctx, calls, before) })
		}
		select {
		case <-m.wake:
		case <-ctx.Done():
			timer := time.AfterFunc(m.cfg.Drain, cut)
			defer timer.Stop()
			running.Wait()
			return nil
		}
	}
}

// starting returns the channels that have not begun, each with the one of its name that
// ran before; nil for none.
func (m *Manager) starting() map[*feed]*feed {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := map[*feed]*feed{}
	for name, f := range m.feeds {
		if m.last[name] != f {
			all[f], m.last[name] = m.last[name], f
		}
	}
	return all
}

func (m *Manager) current() []*feed {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := make([]*feed, 0, len(m.feeds))
	for _, f := range m.feeds {
		all = append(all, f)
	}
	return all
}

// Running returns how many messages services work on now.
func (m *Manager) Running() int64 { return m.calls.Load() }

// Problems tells of channels that get no messages, and of messages that are dead.
func (m *Manager) Problems() []odb.Problem {
	var all []odb.Problem
	for _, f := range m.current() {
		for _, reason := range append(f.reasons(), f.stuckReasons()...) {
			all = append(all, odb.Problem{Kind: "channel", Name: f.channel.Name, Reason: reason})
		}
	}
	slices.SortStableFunc(all, func(a, b odb.Problem) int { return strings.Compare(a.Name, b.Name) })
	return all
}
