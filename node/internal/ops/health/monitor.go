package health

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/acmeapi"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

const (
	cacheFor     = time.Second             // how long callers share a result
	timeout      = 1500 * time.Millisecond // of the requests to nodes and the ODB
	maxFindings  = 200                     // in a summary
	maxDetailLen = 500                     // in bytes
)

// Config names the sources of observations. Its functions are first called by Run or a check.
type Config struct {
	Cluster string // its name
	Node    string // the name of this node
	Dir     string // the data directory
	Demo    bool   // the node runs the demo, which needs no backup

	Credentials odb.Cursors // holds the security events of accounts, and the backlogs of removed nodes
	Outcomes    *outcomes.Store
	Inputs      Inputs
	KeyCounts   func(context.Context) (map[string]int, error) // that integrations remember, by service
	Workflows   Workflows
	Decisions   func(context.Context) ([]todoapi.TodoItem, error) // as todo.Sources.Decisions

	Snapshot   func() *odb.Snapshot
	Nodes      *peer.Nodes
	Store      Store
	ODB        func() statusapi.Part                        // as this node sees it, without I/O
	Group      func(context.Context) *placementapi.ODBGroup // nil unless the nodes replicate the ODB
	Comparison func() *placementapi.ODBComparison           // of the ODB's replicas, without I/O; nil if there was none
	Redis      func() *statusapi.Part
	Now        func() time.Time // the node's clock
	Parts      func() []any     // of the node; those with a Problems method are read
	Recorder   *stats.Recorder
	Services   *service.Registry
	Outgoings  *outgoing.Manager
	Consumers  *consumer.Manager
	Topics     *topics.Manager
	Messages   *messagelog.Log
	Traffic    Certificates
	Renewals   func() []acmeapi.Renewal // of the automatic certificates, without I/O
	Control    func() *tls.Certificate
	Authority  func() *x509.Certificate
	Deliveries func() []Delivery                                    // the latest of each notifier on this node
	LastBackup func(context.Context) (*backupapi.LastBackup, error) // nil if there was none
}

func (c *Config) isODBReadable() bool {
	state := c.ODB().State
	return state == "up" || state == "read-only"
}

// Monitor evaluates the health of the cluster on demand. It is safe for concurrent use.
type Monitor struct {
	cfg   Config
	rates rates
	group groupWatcher
	wake  chan struct{} // holds a token when an evaluation is pending
	ended chan struct{}

	requests    requestWindows
	failedUsers failedUsers
	absences    absences
	started     time.Time

	// Only the evaluating goroutine uses these.
	peers     peerCache
	ledger    ledger
	decisions decisionReader
	drained   []string // see drainedForRestart

	mu      sync.Mutex
	last    *result
	changed time.Time     // see [Monitor.NoteChange]
	pending chan struct{} // closed when the requested evaluation has finished; nil if there is none
}

// result is one evaluation. It never changes.
type result struct {
	health    healthapi.ClusterHealth
	memory    memory
	reports   map[string]datedReport // the latest of each node, by ID
	witnesses map[string][]string
	revision  int64
	started   time.Time
	at        time.Time
}

// New returns a monitor. It evaluates nothing until it runs.
func New(cfg Config) *Monitor {
	return &Monitor{
		started: time.Now(),
		cfg:     cfg, group: groupWatcher{read: cfg.Group, requests: make(chan chan struct{})}, wake: make(chan struct{}, 1), ended: make(chan struct{}),
	}
}

// Handle serves this node's report to the other nodes.
func (m *Monitor) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST "+reportPath, peer.Take(m.ownReport))
	mux.HandleFunc("POST "+absencePath, peer.Take(m.absences.receive))
	mux.HandleFunc("POST "+shutdownPath, peer.Take(m.absences.receive))
}

// Run performs the requested evaluations and samples the call counters until ctx is canceled.
func (m *Monitor) Run(ctx context.Context) error {
	var watching sync.WaitGroup
	defer watching.Wait()
	defer close(m.ended)
	watching.Go(func() { m.group.run(ctx) })
	if a, ok := m.loadAbsence(); ok {
		watching.Go(func() { m.announceReturn(ctx, a) })
	}
	tick := time.NewTicker(bucketLength)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			m.sample(enabledRules(m.cfg.Snapshot()), m.cfg.Outgoings.Health())
		case <-m.wake:
			started := time.Now()
			r := m.evaluate(ctx)
			r.started = started
			m.mu.Lock()
			if ctx.Err() == nil { // otherwise the nodes only seem to be unreachable
				m.last = r
			}
			close(m.pending)
			m.pending = nil
			m.mu.Unlock()
		}
	}
}

// Check returns all findings, one per rule and object. Concurrent callers share one evaluation,
// and must not modify the result. If ctx ends first or the node stops, Check returns the previous
// findings with every condition unchecked.
func (m *Monitor) Check(ctx context.Context) healthapi.ClusterHealth { return m.check(ctx, cacheFor) }

// NoteChange prevents the reuse of earlier evaluations, so that the next check reflects a repair.
func (m *Monitor) NoteChange() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.changed = time.Now()
}

func (m *Monitor) lastChange() time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.changed
}

func (m *Monitor) check(ctx context.Context, maxAge time.Duration) healthapi.ClusterHealth {
	ctx, cancel := context.WithTimeout(ctx, 2*timeout+cacheFor) // an evaluation in progress may be of an earlier revision
	defer cancel()
	changed := m.lastChange()
	start, snap := time.Now(), m.cfg.Snapshot()
	if snap == nil {
		return unchecked(nil)
	}
	for {
		last, done := m.request(start.Add(-maxAge), changed, snap.Revision())
		if done == nil {
			return last.health
		}
		select {
		case <-done:
			continue
		case <-ctx.Done():
		case <-m.ended:
		}
		return unchecked(last)
	}
}

// unchecked returns the findings of an outdated result, which may be nil.
func unchecked(last *result) healthapi.ClusterHealth {
	h := healthapi.ClusterHealth{State: healthapi.HealthOK, Findings: []healthapi.Finding{}}
	if last != nil {
		h = last.health
	}
	gap := healthapi.HealthGap{Reason: "the health check did not finish in time"}
	for _, r := range builtIn() {
		gap.Conditions = append(gap.Conditions, r.Condition)
	}
	h.Unchecked, h.Gaps = gap.Conditions, []healthapi.HealthGap{gap}
	return h
}

// request returns the last result. If that ended before after, started before changed or predates a revision, it also requests an
// evaluation and returns a channel that is closed when it has finished.
func (m *Monitor) request(after, changed time.Time, revision int64) (*result, <-chan struct{}) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.last != nil && m.last.at.After(after) && !m.last.started.Before(changed) && m.last.revision >= revision {
		return m.last, nil
	}
	if m.pending == nil {
		m.pending = make(chan struct{})
		m.wake <- struct{}{}
	}
	return m.last, m.pending
}

func (m *Monitor) latest() *result {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.last
}

// Summary is [Monitor.Check] for display: if several rules report the same condition of an object,
// it has only the most severe finding, and it omits the findings beyond a size limit.
func (m *Monitor) Summary(ctx context.Context) healthapi.ClusterHealth {
	return summarize(m.Check(ctx))
}

func summarize(h healthapi.ClusterHealth) healthapi.ClusterHealth {
	seen := map[[3]string]bool{}
	h.Findings = slices.DeleteFunc(slices.Clone(h.Findings), func(f healthapi.Finding) bool {
		key := [3]string{f.Condition, f.Kind, f.Name}
		repeated := seen[key]
		seen[key] = true
		return repeated
	})
	if len(h.Findings) > maxFindings {
		h.Findings, h.Omitted = h.Findings[:maxFindings], len(h.Findings)-maxFindings
	}
	return h
}

// Rules returns the effective rules of the configuration that this node runs.
func (m *Monitor) Rules() []alertapi.AlertRule { return Rules(m.cfg.Snapshot()) }
