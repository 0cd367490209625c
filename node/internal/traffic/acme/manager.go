package acme

import (
	"cmp"
	"context"
	"crypto/tls"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/certificates"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	defaultTick = time.Second
	// ticksPerRead is the interval of reading the ODB. Peers announce changes, so it covers only lost announcements.
	ticksPerRead = 5
	// ticksPerLease is the lease's TTL, and so the delay before another node takes over.
	ticksPerLease = 6
	// odbTimeout limits a request to the ODB that something else waits for.
	odbTimeout = 2 * time.Second
)

// Store is the part of the ODB that is not encrypted.
type Store interface {
	odb.Leases
	Revision(ctx context.Context) (int64, error)
}

// Keyring encrypts the node's copy of the certificates.
type Keyring interface {
	Primary() string
	Seal(plain, ad []byte) (string, error)
	Open(sealed string, ad []byte) ([]byte, error)
}

// Port is the part of [certificates.Manager] that serves automatic certificates.
type Port interface {
	SetIssued(byID map[string]certificates.Issued)
	Current(id string) *tls.Certificate
}

// Config configures a [Manager]. All fields except Peers and Tick are required.
type Config struct {
	Node      string
	Store     Store
	Cursors   odb.Cursors // must encrypt its values
	Secrets   certificates.Opener
	Keyring   Keyring
	CacheFile string
	Port      Port
	Peers     *peer.Nodes
	Now       func() time.Time
	Log       *slog.Logger
	Tick      time.Duration // how often due work is looked for; 0 means 1s
}

// Manager orders the certificates of definitions, and answers challenges. It is safe for concurrent use.
type Manager struct {
	cfg        Config
	wake       chan struct{}
	challenges atomic.Pointer[challengeTable]
	orders     *prometheus.CounterVec

	reading sync.Mutex // orders the reads of the ODB, and guards cache
	cache   cache

	mu      sync.Mutex
	snap    *odb.Snapshot
	states  map[string]*state // by definition ID; the values are immutable
	workers map[string]*worker
	loaded  bool // states is from the ODB
}

// worker is this node's own state for one definition. [Manager.mu] guards it.
type worker struct {
	settings  string
	cancel    context.CancelFunc // nil while it is idle
	offset    time.Duration      // of the CA's clock from the node's
	failures  int                // consecutive ones on this node
	notBefore time.Time          // by the monotonic clock, so it limits retries whatever other clocks show
}

// New returns a manager.
func New(cfg Config) *Manager {
	cfg.Tick = cmp.Or(cfg.Tick, defaultTick)
	cfg.Log = cfg.Log.With("component", "acme")
	return &Manager{
		cfg:     cfg,
		wake:    make(chan struct{}, 1),
		orders:  newOrderCounter(),
		cache:   cache{path: cfg.CacheFile, keyring: cfg.Keyring},
		workers: map[string]*worker{},
	}
}

// Apply follows the configuration. The first call loads the certificates, so that the port has them when it opens.
func (m *Manager) Apply(ctx context.Context, snap *odb.Snapshot) []odb.Problem {
	m.mu.Lock()
	isFirst := m.snap == nil
	m.snap = snap
	for id, w := range m.workers {
		if d, ok := m.orderable(id); w.cancel != nil && w.settings != "" && (!ok || settingsOf(d) != w.settings) {
			w.cancel()
		}
	}
	m.mu.Unlock()
	if isFirst {
		m.loadCache()
		m.refresh(ctx)
	}
	m.wakeUp()
	return nil
}

// Run orders and renews certificates until ctx ends.
func (m *Manager) Run(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	for tick := 1; backoff.SleepOr(ctx, m.cfg.Tick, m.wake); tick++ {
		if tick%ticksPerRead == 0 || !m.isLoaded() {
			m.refresh(ctx)
		}
		m.startDue(ctx, &running)
	}
	return nil
}

func (m *Manager) wakeUp() {
	select {
	case m.wake <- struct{}{}:
	default:
	}
}

func (m *Manager) isLoaded() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.loaded
}

// startDue starts a goroutine for each definition with work, so that a slow CA delays no other certificate.
func (m *Manager) startDue(ctx context.Context, running *sync.WaitGroup) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.loaded {
		return
	}
	start := func(id, settings string, work func(context.Context) error) {
		w := m.worker(id)
		if w.cancel != nil {
			return
		}
		ctx, cancel := context.WithCancel(ctx)
		w.cancel, w.settings = cancel, settings
		running.Go(func() {
			if err := work(ctx); err != nil && ctx.Err() == nil && odb.KindOf(err) != odb.Conflict {
				m.cfg.Log.DebugContext(ctx, "cannot update an automatic certificate", "id", id, "error", err)
			}
			cancel()
			m.mu.Lock()
			defer m.mu.Unlock()
			w.cancel = nil
		})
	}
	for _, d := range definitions(m.snap) {
		if m.hasWork(d) {
			start(d.ID, settingsOf(d), func(ctx context.Context) error { return m.maintain(ctx, d) })
		}
	}
	for id := range m.states {
		if isOrphan(m.snap, id) {
			start(id, "", func(ctx context.Context) error { return m.remove(ctx, id) })
		}
	}
}

// hasWork reports whether this node should try to obtain a definition's lease. The caller holds mu.
func (m *Manager) hasWork(d definition) bool {
	if !mayOrder(m.snap, d) {
		return false
	}
	s, w := m.stateOf(d.ID), m.worker(d.ID)
	if w.settings != settingsOf(d) || s.Requested {
		w.notBefore, w.failures = time.Time{}, 0
	}
	now := m.cfg.Now().Add(w.offset)
	isDue := s.isOrderDue(d, now) || s.isCheckDue(d, now)
	return s.hasObsoleteOrder(d, now) || isDue && time.Now().After(w.notBefore)
}

// worker returns the worker of a definition. The caller holds mu.
func (m *Manager) worker(id string) *worker {
	if m.workers[id] == nil {
		m.workers[id] = &worker{}
	}
	return m.workers[id]
}

// stateOf never returns nil. The caller holds mu.
func (m *Manager) stateOf(id string) *state { return cmp.Or(m.states[id], &state{}) }

// orderable returns the definition with an ID, if it may contact its CA. The caller holds mu.
func (m *Manager) orderable(id string) (definition, bool) {
	for _, d := range definitions(m.snap) {
		if d.ID == id {
			return d, mayOrder(m.snap, d)
		}
	}
	return definition{}, false
}

// now returns the time of a definition's CA, as far as this node knows it.
func (m *Manager) now(id string) time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.cfg.Now().Add(m.worker(id).offset)
}

// definitions returns those with ACME settings, including disabled ones. snap can be nil.
func definitions(snap *odb.Snapshot) (all []definition) {
	if snap == nil {
		return nil
	}
	for _, d := range odb.Each[*odb.CertificateSpec](snap) {
		if d.S.ACME.Active() {
			all = append(all, d)
		}
	}
	return all
}

func mayOrder(snap *odb.Snapshot, d definition) bool {
	return d.S.Enabled && d.S.ACME.AcceptTerms && !snap.Pause().Holds(d.ID)
}

// isOrphan reports whether a definition is deleted or no longer uses ACME. One that this release cannot read may still use it.
func isOrphan(snap *odb.Snapshot, id string) bool {
	for d := range snap.All() {
		if d.ID == id {
			spec, readable := odb.Find[*odb.CertificateSpec](snap, d.Kind, d.Name)
			return readable && !spec.ACME.Active()
		}
	}
	return true
}
