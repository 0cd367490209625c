package scheduler

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/lease"
	"signalbox.internal/odb/timetable"
	"signalbox.internal/scheduler/crew"
)

// LeaseName is the name of the ODB lease that the leader holds.
const LeaseName = "scheduler"

// Store is the part of the ODB that the scheduler uses: the lease, the run table (one row per job run)
// and the configuration history.
type Store interface {
	odb.Leases
	odb.Runs
	// History returns the configuration revisions that match q, with their changes.
	History(ctx context.Context, q odb.HistoryQuery) ([]odb.Revision, error)
}

// ErrNotSent marks an error of [Crew.Ask] after which the worker has certainly received no part of the request.
var ErrNotSent = errors.New("the request was not sent")

// Crew is the worker pool: it carries the scheduler leader's requests to the job workers of all nodes,
// including this node.
type Crew interface {
	// Nodes returns the names of the nodes that accept runs. It is called often and must not block.
	Nodes() []string
	// Ask sends a request to a node's worker. Nodes that no longer accept runs are still polled for their
	// unfinished runs. Implementations must preserve req.Number, even if they split the request; see [crew.Ask]
	// for how the leader relies on it to detect runs that will never start.
	Ask(ctx context.Context, node string, req crew.Ask) (crew.Answer, error)
}

// Roster is an optional interface of the worker pool ([Crew]) that lists every live job worker. Without it, a
// new leader contacts only the nodes that accept runs or have a run in the run table. A stopping node may then
// never receive the confirmation of its last run reports.
type Roster interface {
	// Workers returns the names of all live nodes that can hold reports, including those
	// that accept no runs. It does not block.
	Workers() []string
}

// Own is a built-in job: one of the server's own tasks, as opposed to a job that a user defines. It runs
// in the leader's process.
type Own struct {
	Name string // unique; also the Job of its rows in the run table
	Does string // one-sentence description
	Rule timetable.Rule
	// Timeout limits one run. Zero means one hour.
	Timeout time.Duration
	// Do runs the job and returns a one-line summary. It must return soon after ctx is canceled.
	Do func(ctx context.Context) (string, error)
}

// Config configures a [Scheduler]. Candidate, IsIntegration, OnEvent, OnRun and Clock may be nil.
type Config struct {
	Node  string // name of this node
	Store Store
	Crew  Crew  // the worker pool
	Own   []Own // built-in jobs
	Log   *slog.Logger
	// Candidate reports whether this node may be the leader now.
	Candidate func() bool
	// Alone reports whether this is a single-node cluster, in which the lease lasts longer.
	Alone func() bool
	// Succeeds is true if every earlier process of this node is known to have exited. The scheduler then does
	// not wait for the lease of such a process to expire.
	Succeeds bool
	// IsIntegration reports whether a service is an integration, whose lost runs are repeated under lost=auto.
	IsIntegration func(ctx context.Context, snap *odb.Snapshot, service string) (bool, error)
	// OnEvent receives the scheduler's events. It must not block.
	OnEvent func(Event)
	// OnRun receives each skipped or finished run once it is in the run table. It must not block.
	OnRun func(odb.Run)
	// Clock is the host's clock, used only to measure skew against the ODB. Nil means time.Now.
	Clock func() time.Time
}

// Scheduler is one node's job scheduler. It competes for leadership and schedules jobs only while
// it is the leader. It is safe for concurrent use.
type Scheduler struct {
	cfg     Config
	log     *slog.Logger
	elector *lease.Keeper
	wake    chan struct{} // signals a new jobSet or a user request

	mu          sync.Mutex
	latest      *jobSet
	activeStats *leaderStats // of active; nil unless this node is the leader
	active      *leader      // nil unless this node is the leader
	clockSkewed bool         // it has already stepped down for the current clock skew
}

// New returns a scheduler with no user jobs. It fails if a built-in job is invalid.
func New(cfg Config) (*Scheduler, error) {
	if cfg.Clock == nil {
		cfg.Clock = time.Now
	}
	if cfg.Candidate == nil {
		cfg.Candidate = func() bool { return true }
	}
	if cfg.OnEvent == nil {
		cfg.OnEvent = func(Event) {}
	}
	if cfg.OnRun == nil {
		cfg.OnRun = func(odb.Run) {}
	}
	first, err := builtinJobSet(cfg.Own)
	if err != nil {
		return nil, err
	}
	s := &Scheduler{cfg: cfg, log: cfg.Log.With("component", "scheduler"), wake: make(chan struct{}, 1), latest: first}
	s.elector = lease.New(lease.Config{
		Store: cfg.Store, Name: LeaseName, Holder: cfg.Node, Log: cfg.Log, Work: s.runAsLeader, Wants: s.wantsLease,
		Alone: cfg.Alone, Succeeds: cfg.Succeeds,
	})
	return s, nil
}

// Run competes for the lease and schedules jobs while this node holds the lease. When ctx is
// canceled, Run returns and another node can take over immediately. This node does not become the
// leader before the first Apply.
func (s *Scheduler) Run(ctx context.Context) error { return s.elector.Run(ctx) }

// Apply replaces the scheduled jobs with those in snap.
func (s *Scheduler) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	s.mu.Lock()
	before := s.latest
	s.mu.Unlock()
	next, problems := before.withSnapshot(snap)
	s.mu.Lock()
	s.latest = next
	s.mu.Unlock()
	s.Nudge()
	return problems
}

// Nudge wakes the scheduler, so that it checks for job changes and user requests immediately. It has no
// effect unless this node is the leader.
func (s *Scheduler) Nudge() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// wantsLease reports whether this node should acquire the leader's lease, given how long the lease
// has been free.
func (s *Scheduler) wantsLease(freeFor time.Duration) bool {
	s.mu.Lock()
	ready := s.latest.snap != nil // otherwise it would advance past firings of jobs it has not loaded
	s.mu.Unlock()
	if !ready || !s.cfg.Candidate() {
		return false
	}
	skew, known := s.clockSkew()
	return !known || skew.Abs() <= maxClockSkew || freeFor >= skewedLeaseDelay
}
