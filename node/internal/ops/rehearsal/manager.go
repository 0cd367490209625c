// Package rehearsal compares a planned change with the current configuration on the retained samples of all
// nodes. It determines what the change affects, distributes the work and merges the results. Package samples
// provides the inputs, and package rehearse runs them.
package rehearsal

import (
	"context"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/rehearse"
	"signalbox.internal/node/internal/traffic/samples"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb"
)

// Config configures a [Manager].
type Config struct {
	Node     string // this node's name
	ID       string // this node's ID
	Nodes    *peer.Nodes
	Samples  *samples.Source
	Trials   *rehearse.Runner
	Services Services
	Packages Packages

	Running     func() *odb.Snapshot                            // the active configuration
	Await       func(ctx context.Context, revision int64) error // returns when a revision or a later one is active
	AcceptsWork func() bool                                     // false while the node drains or is out of rotation
	Busy        func() bool                                     // whether the node is handling production work
	Mask        func(text string) string                        // hides the values of secrets
	Redact      func(source, field string, value []byte) []byte // applies the message log's rule to JSON
	Audit       func(odb.AuditEntry)
	Now         func() time.Time
}

// User is who starts a rehearsal.
type User struct {
	ID    string    `json:"id"` // differs between accounts that had the same name
	Role  odb.Role  `json:"role"`
	Actor odb.Actor `json:"actor"`
}

// header describes a rehearsal. Every node has the same, and it never changes.
type header struct {
	Summary rehearsalapi.Summary `json:"summary"` // without state and counts
	User    User                 `json:"user"`
	Scope   scope                `json:"scope"`
	Nodes   []participant        `json:"nodes"` // the first one also rehearses jobs and shared files
}

// participant is a node that can have samples.
type participant struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

// order starts a node's part. The node retains only its header after the part is done.
type order struct {
	Header  *header         `json:"header"`
	Changes []odb.Change    `json:"changes"`
	Sources []deploy.Source `json:"sources"`
}

// entry is what a node retains of a rehearsal.
type entry struct {
	header   *header
	received time.Time
	canceled chan struct{} // closed to cancel the part
	cancel   func()        // closes canceled once
	done     chan struct{} // closed when the part is done

	mu    sync.Mutex
	part  part
	peers map[string]part // the latest parts that other nodes reported, by ID
}

func (e *entry) update(change func(*part)) {
	e.mu.Lock()
	defer e.mu.Unlock()
	change(&e.part)
}

func (e *entry) isDone() bool {
	select {
	case <-e.done:
		return true
	default:
		return false
	}
}

// Manager runs this node's part of each rehearsal, and retains its result in memory. It is safe for concurrent use.
type Manager struct {
	cfg     Config
	pending chan *worker  // accepted, and not yet started by Run
	turn    chan struct{} // held while a sample is compared

	mu      sync.Mutex
	entries []*entry // oldest first
}

// New returns a Manager. Rehearsals progress only while [Manager.Run] runs.
func New(cfg Config) *Manager {
	return &Manager{cfg: cfg, pending: make(chan *worker, maxRunning), turn: make(chan struct{}, 1)}
}

// Run works on rehearsals and drops expired results until ctx ends.
func (m *Manager) Run(ctx context.Context) error {
	var workers sync.WaitGroup
	defer workers.Wait()
	tick := time.NewTicker(time.Minute)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case w := <-m.pending:
			workers.Go(func() { w.run(ctx) })
		case <-tick.C:
			m.dropExpired()
		}
	}
}

func (m *Manager) dropExpired() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.entries = slices.DeleteFunc(m.entries, func(e *entry) bool { return e.isDone() && time.Since(e.received) > retention })
}

// find returns the entry of a rehearsal, or nil.
func (m *Manager) find(id string) *entry {
	m.mu.Lock()
	defer m.mu.Unlock()
	if i := slices.IndexFunc(m.entries, func(e *entry) bool { return e.header.Summary.ID == id }); i >= 0 {
		return m.entries[i]
	}
	return nil
}

// accept queues this node's part of a rehearsal. It does not block.
func (m *Manager) accept(o order) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	running := 0
	for _, e := range m.entries {
		if !e.isDone() {
			running++
		}
	}
	if running >= maxRunning {
		return odb.Errorf(odb.Conflict, "start rehearsal", "", "%d rehearsals are already running, which is the limit; wait until one has finished, or cancel one", running)
	}
	if len(m.entries) >= maxRetained {
		oldest := slices.IndexFunc(m.entries, (*entry).isDone)
		m.entries = slices.Delete(m.entries, oldest, oldest+1)
	}
	e := &entry{
		header: o.Header, received: time.Now(), canceled: make(chan struct{}), done: make(chan struct{}),
		part: newPart(o.Header.Scope.Sources), peers: map[string]part{},
	}
	e.cancel = sync.OnceFunc(func() { close(e.canceled) })
	m.entries = append(m.entries, e)
	if len(o.Header.Scope.Sources) == 0 || !slices.ContainsFunc(o.Header.Nodes, func(p participant) bool { return p.ID == m.cfg.ID }) {
		e.part.Done = true
		close(e.done)
		return nil
	}
	m.pending <- &worker{cfg: m.cfg, turn: m.turn, entry: e, order: o}
	return nil
}
