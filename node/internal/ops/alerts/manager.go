package alerts

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/odb"
)

const (
	defaultInterval = 2 * time.Second
	handoverTimeout = 5 * time.Second
	// loadAttempts is how often a failed read of an available ODB postpones the evaluation.
	loadAttempts = 3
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
	ID       string // of this node
	Cluster  string // name of the cluster
	Health   func(context.Context) api.ClusterHealth
	Snapshot func() *odb.Snapshot
	Sender   Sender
	Nodes    Nodes
	ODB      ODB
	ODBDown  func() bool
	Dir      string                            // the data directory
	Keep     func(name string, content []byte) // writes a file of the data directory
	Ready    <-chan struct{}                   // closed when the node has started
	Interval time.Duration                     // between evaluations; 0 means 2 s
	Now      func() time.Time
	Log      *slog.Logger
}

// Manager runs on every node. It is safe for concurrent use.
type Manager struct {
	cfg           Config
	log           *slog.Logger
	instance      string // identifies this process
	notifications *prometheus.CounterVec
	restore       func() // reads the local copy of the state, once

	wake    chan struct{}
	leaving chan struct{}
	leave   func()
	abort   chan struct{} // signaled when Leave stops waiting for deliveries
	stopped chan struct{}
	senders sync.WaitGroup

	// Only Run uses these.
	evaluator    evaluator
	store        store
	started      time.Time
	uncontacted  map[string]bool // by ID: the members at the start that have not responded yet
	lease        odb.Lease
	renewed      time.Time
	members      string // the processes that responded to the last survey
	loadFailures int
	storeFailing bool

	keeping sync.Mutex // orders writes of the local copy
	kept    string     // its digest

	mu        sync.Mutex
	state     *state
	packed    *packed // nil after a change of state
	role      role
	evaluated time.Time // when some node was last known to evaluate
	peers     map[string]report
	lanes     map[string]*lane // by the notifier's definition ID
}

// New returns a manager that does nothing until Run is called.
func New(cfg Config) *Manager {
	cfg.Interval = cmp.Or(cfg.Interval, defaultInterval)
	m := &Manager{
		cfg: cfg, log: cfg.Log.With("component", "alerts"), instance: odb.NewID(), notifications: newNotificationCounter(),
		wake: make(chan struct{}, 1), leaving: make(chan struct{}), abort: make(chan struct{}, 1), stopped: make(chan struct{}),
		evaluator: evaluator{interval: cfg.Interval}, store: store{marks: cfg.ODB},
		state: newState(), peers: map[string]report{}, lanes: map[string]*lane{},
	}
	m.restore, m.leave = sync.OnceFunc(m.readLocalCopy), sync.OnceFunc(func() { close(m.leaving) })
	return m
}

// Run evaluates and notifies while this node is the coordinator, and follows the coordinator
// otherwise. It returns nil when ctx ends or after Leave.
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
	m.setRole(func(r *role) { r.Candidate, r.sending = false, false })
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
	m.stepDown(last)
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
	m.started, m.uncontacted = m.now(), map[string]bool{}
	for _, v := range m.cfg.Nodes.Views() {
		if !v.Local {
			m.uncontacted[v.ID] = true
		}
	}
	m.setRole(func(r *role) { r.Candidate = ctx.Err() == nil })
	tick := time.NewTicker(m.cfg.Interval)
	defer tick.Stop()
	for ctx.Err() == nil {
		m.step(ctx, sending)
		select {
		case <-ctx.Done():
		case <-tick.C:
		case <-m.wake:
		}
	}
}

// step runs one round. Deliveries outlive it and end with sending.
func (m *Manager) step(ctx, sending context.Context) {
	defer m.keepLocalCopy()
	if !m.elect(ctx) {
		return
	}
	loaded := m.load(ctx)
	if !loaded && !m.cfg.ODBDown() && m.loadFailures < loadAttempts {
		m.loadFailures++ // the ODB may know of notifications that this node does not
		return
	}
	health := m.cfg.Health(ctx)
	if ctx.Err() != nil {
		return
	}
	notifiers := odb.Each[*odb.NotifierSpec](m.cfg.Snapshot())
	m.evaluate(health, notifiers)
	// Incidents are stored first, so that a notification repeated after a crash has the same ID.
	m.publish(ctx, loaded)
	if ctx.Err() == nil {
		m.dispatch(sending, notifiers)
	}
}

func (m *Manager) evaluate(health api.ClusterHealth, notifiers []notifier) {
	defer m.lock()()
	now := m.now()
	m.evaluated = now
	changed := m.evaluator.observe(m.state, health, now)
	planned, pruned := m.state.plan(notifiers, now), m.state.prune(now)
	if len(changed) > 0 || planned || pruned {
		m.packed = nil
	}
	for _, in := range changed {
		attributes := []any{"incident", in.ID, "rule", in.Rule, "object", in.Object, "severity", in.Severity}
		if in.open() {
			m.log.Info("alert fired", attributes...)
		} else {
			m.log.Info("alert resolved", attributes...)
		}
	}
}

// load merges the ODB's copy of the state, and reports whether that copy may be overwritten.
func (m *Manager) load(ctx context.Context) bool {
	if m.cfg.ODBDown() {
		return false
	}
	stored, err := m.store.load(ctx)
	switch {
	case errors.Is(err, errDamaged):
		m.log.WarnContext(ctx, "ignoring the alert state in the ODB; using the nodes' copies", "error", err)
	case err != nil:
		m.log.DebugContext(ctx, "cannot read the alert state from the ODB", "error", err)
		return false
	case stored != nil:
		m.merge(stored)
	}
	m.loadFailures = 0
	return true
}

// publish writes a changed state to the data directory, the other nodes and, if toODB, the ODB.
func (m *Manager) publish(ctx context.Context, toODB bool) {
	m.keepLocalCopy()
	m.share(ctx)
	if !toODB {
		return
	}
	err := m.store.save(ctx, m.pack())
	if err != nil && !m.storeFailing && ctx.Err() == nil {
		m.log.WarnContext(ctx, "cannot store the alert state in the ODB; retrying", "error", err)
	}
	m.storeFailing = err != nil
}

func (m *Manager) readLocalCopy() {
	data, err := os.ReadFile(filepath.Join(m.cfg.Dir, datadir.Alerts))
	var local *state
	if err == nil {
		local, err = unpack(data)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		m.log.Warn("ignoring this node's copy of the alert state", "error", err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.evaluated = m.now(); local != nil {
		m.state = local
		m.kept = local.pack().digest
	}
}

func (m *Manager) keepLocalCopy() {
	m.keeping.Lock()
	defer m.keeping.Unlock()
	if p := m.pack(); p.digest != m.kept {
		m.cfg.Keep(datadir.Alerts, p.data)
		m.kept = p.digest
	}
}

// lock acquires the state and returns the function that releases it.
func (m *Manager) lock() (unlock func()) {
	m.restore()
	m.mu.Lock()
	return m.mu.Unlock
}

func (m *Manager) merge(other *state) {
	defer m.lock()()
	m.state.merge(other)
	m.packed = nil
}

func (m *Manager) pack() packed {
	defer m.lock()()
	if m.packed == nil {
		m.packed = new(m.state.pack())
	}
	return *m.packed
}

func (m *Manager) now() time.Time { return stamp(m.cfg.Now()) }
