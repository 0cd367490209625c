package alerts

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/internal/ops/testcopy"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

const (
	defaultInterval = 2 * time.Second
	handoverTimeout = 5 * time.Second
)

// ODB is the part of the ODB that alerts use.
type ODB interface {
	odb.Marks
	odb.Leases
}

// Nodes reaches the cluster's nodes; *peer.Nodes implements it.
type Nodes interface {
	Views() []member.View
	Ask(ctx context.Context, v member.View, path string, in, out any) error
}

// Sender delivers one notification; [Transports] implements it. Its errors contain no secrets.
type Sender interface {
	Send(ctx context.Context, notifier odb.Named[*odb.NotifierSpec], n Notification) error
}

// Config is what a [Manager] needs. All fields are required unless they state a default.
type Config struct {
	ID          string        // of this node
	Cluster     string        // name of the cluster
	ClusterID   string        // the web console has its first 16 characters in its addresses
	Fingerprint func() string // of its CA, by which the desktop app knows it
	Todo        Todo
	Health      func(context.Context) healthapi.ClusterHealth
	Witnesses   func() map[string][]string                         // see [health.Monitor.Witnesses]
	Connections func() []outgoing.Health                           // as this node finds them
	Approvals   func(context.Context) ([]workflow.Approval, error) // the open ones
	Snapshot    func() *odb.Snapshot
	Sender      Sender
	Nodes       Nodes
	ODB         ODB
	ODBDown     func() bool
	Dir         string                            // the data directory
	Keep        func(name string, content []byte) // writes a file of the data directory
	Ready       <-chan struct{}                   // closed when the node has started
	Interval    time.Duration                     // between evaluations; 0 means 2 s
	Now         func() time.Time
	Log         *slog.Logger
}

// Manager runs on every node. It is safe for concurrent use.
type Manager struct {
	cfg           Config
	log           *slog.Logger
	notifications *prometheus.CounterVec
	restore       func() // reads the local copy of the state, once

	wake    chan struct{}
	leaving chan struct{}
	leave   func()
	abort   chan struct{} // signaled when Leave stops waiting for deliveries
	stopped chan struct{}
	senders sync.WaitGroup
	results results

	// Only Run uses these.
	evaluator    evaluator
	store        store
	lease        odb.Lease
	renewed      time.Time
	released     bool // this node is known not to hold the lease
	started      time.Time
	initial      []member.View     // the members at the start
	statuses     map[string]status // the last response of each node
	members      string            // the processes that were up in the last round
	loadFailures int
	storeFailing bool
	reviewing    time.Time     // since when it has had the ODB and unconfirmed incidents
	scanned      time.Time     // when approvals were last read
	scanDelay    time.Duration // until they are read again
	items        itemScan
	sightings    map[string]map[string]sighting // by the IDs of incident and cause

	keeping     sync.Mutex // orders writes of the local copy
	kept        string     // its digest
	keptUnsaved bool

	mu          sync.Mutex
	state       *state  // on other nodes than the coordinator, a cache of the ODB
	packed      *packed // nil after a change of state
	unsaved     bool    // the state has changes that the ODB may lack
	ready       bool
	odbAccess   odbAccess
	leading     bool             // this node is the coordinator; only Run changes it
	sending     bool             // deliveries may continue
	coordinator *member.View     // nil unless it is another node
	restored    *testcopy.Record // nil until it has been read
	lanes       map[string]*lane // by the notifier's definition ID
}

// New returns a manager that does nothing until Run is called.
func New(cfg Config) *Manager {
	cfg.Interval = cmp.Or(cfg.Interval, defaultInterval)
	m := &Manager{
		cfg: cfg, log: cfg.Log.With("component", "alerts"), notifications: newNotificationCounter(),
		wake: make(chan struct{}, 1), leaving: make(chan struct{}), abort: make(chan struct{}, 1), stopped: make(chan struct{}),
		evaluator: evaluator{interval: cfg.Interval}, store: store{marks: cfg.ODB},
		state: newState(), statuses: map[string]status{}, lanes: map[string]*lane{},
	}
	m.restore, m.leave = sync.OnceFunc(m.readLocalCopy), sync.OnceFunc(func() { close(m.leaving) })
	return m
}

// Run evaluates and notifies while this node is the coordinator, and caches the ODB's
// state otherwise. It returns nil when ctx ends or after Leave.
func (m *Manager) Run(ctx context.Context) error {
	defer close(m.stopped)
	m.restore()
	sending, abort := context.WithCancel(ctx)
	defer abort()
	working, stop := context.WithCancel(ctx)
	var loop sync.WaitGroup
	loop.Go(func() { m.loop(working, sending) })
	select {
	case <-ctx.Done():
	case <-m.leaving:
	}
	stop()
	m.update(func() { m.ready, m.sending = false, false })
	loop.Wait()
	idle := make(chan struct{})
	go func() { m.senders.Wait(); close(idle) }()
	select {
	case <-idle:
	case <-m.abort:
		abort()
		<-idle
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), handoverTimeout)
	defer cancel()
	if self := m.status(); self.Active && m.pack().digest != "" {
		m.yield(last, best(self, m.probe(last, false)))
	} else {
		m.yield(last, nil)
	}
	m.keepLocalCopy()
	return nil
}

// Leave hands over to another node before this one stops. It lets running deliveries finish
// until ctx ends, and stores their outcome. Call it while Run runs and the ODB is still open.
func (m *Manager) Leave(ctx context.Context) {
	m.leave()
	select {
	case <-m.stopped:
	case <-ctx.Done():
		signal(m.abort)
		<-m.stopped
	}
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (m *Manager) loop(ctx, sending context.Context) {
	select {
	case <-ctx.Done():
		return
	case <-m.cfg.Ready:
	}
	m.started, m.initial = m.now(), m.cfg.Nodes.Views()
	m.update(func() { m.ready = ctx.Err() == nil })
	tick := time.NewTicker(m.cfg.Interval)
	defer tick.Stop()
	for ctx.Err() == nil {
		m.round(ctx, sending)
		select {
		case <-ctx.Done():
		case <-tick.C:
		case <-m.wake:
		}
	}
}

// lock acquires the state and returns the function that releases it.
func (m *Manager) lock() (unlock func()) {
	m.restore()
	m.mu.Lock()
	return m.mu.Unlock
}

// update runs f with the lock held.
func (m *Manager) update(f func()) {
	defer m.lock()()
	f()
}

func (m *Manager) now() time.Time { return stamp(m.cfg.Now()) }
