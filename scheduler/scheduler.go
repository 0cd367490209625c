package scheduler

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/lease"
	"signalbox.internal/odb/timetable"
	"signalbox.internal/scheduler/crew"
)

// LeaseName is the lease of the ODB that the leader holds.
const LeaseName = "scheduler"

// Store is where the lease, the ledger and the jobs' past are.
type Store interface {
	odb.Leases
	odb.Runs
	// History returns revisions, see [odb.Definitions].
	History(ctx context.Context, q odb.HistoryQuery) ([]odb.Revision, error)
}

// Crew reaches the workers of the nodes, this one's too.
type Crew interface {
	// Nodes returns the names of the nodes that take runs now. It is called often and
	// does not block.
	Nodes() []string
	// Ask has a node's worker answer. A node that takes no more runs is asked, too, about
	// those that it has. The ask keeps its Number, also in parts: the leader concludes from
	// the answer to a later one which orders will never be obeyed.
	Ask(ctx context.Context, node string, a crew.Ask) (crew.Answer, error)
}

// Roster is an optional interface of a [Crew]. Without it, a new leader contacts only the
// nodes that accept runs or have one in the ledger, and a stopping node can wait in vain for
// the confirmation of its last reports.
type Roster interface {
	// Workers returns the names of all live nodes that can hold reports, including those
	// that accept no runs. It does not block.
	Workers() []string
}

// Own is one of the product's own jobs. It runs in the leader's process.
type Own struct {
	Name string // unique, also the ledger's Job
	Does string // what it is good for, in one sentence
	Rule timetable.Rule
	// Timeout is how long it may take; 0: an hour.
	Timeout time.Duration
	// Do does it, and returns what it has done in a line. It must end soon after ctx.
	Do func(ctx context.Context) (string, error)
}

// Config is what a scheduler needs. Candidate, OnEvent, OnRun and Clock may be nil.
type Config struct {
	Node  string // name of this node
	Store Store
	Crew  Crew
	Own   []Own
	Log   *slog.Logger
	// Candidate says whether this node may become leader now.
	Candidate func() bool
	// Alone says whether the cluster has no other node, and Succeeds that an earlier process of
	// this node has surely ended: see [lease.Config].
	Alone    func() bool
	Succeeds bool
	// OnEvent is told what people may want to know. It must not block.
	OnEvent func(Event)
	// OnRun is told of each run that was skipped or ended, once it is in the ledger. It must
	// not block.
	OnRun func(odb.Run)
	// Clock is the box's clock, which is only compared with that of the ODB; nil: time.Now.
	Clock func() time.Time
}

// Scheduler is one candidate for the schedule of the cluster. Any number of goroutines may
// use it.
type Scheduler struct {
	cfg    Config
	log    *slog.Logger
	keeper *lease.Keeper
	news   chan struct{} // there is a new book, or people want something

	mu    sync.Mutex
	book  *book
	leads *figures // of the leadership of this node; nil: it does not lead
	now   *leader  // that leadership
	shy   bool     // it gave the lease up because its clock is off; others come first
}

// New returns a scheduler that knows no jobs yet. It refuses own jobs whose rules are wrong.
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
	first, err := ownBook(cfg.Own)
	if err != nil {
		return nil, err
	}
	s := &Scheduler{cfg: cfg, log: cfg.Log.With("component", "scheduler"), news: make(chan struct{}, 1), book: first}
	s.keeper = lease.New(lease.Config{
		Store: cfg.Store, Name: LeaseName, Holder: cfg.Node, Log: cfg.Log, Work: s.lead, Wants: s.wants,
		Alone: cfg.Alone, Succeeds: cfg.Succeeds,
	})
	return s, nil
}

// Run schedules whenever this node leads, which it does not before the first Apply, until ctx
// ends. Another node can take over at once.
func (s *Scheduler) Run(ctx context.Context) error { return s.keeper.Run(ctx) }

// Apply makes the jobs of a configuration those that are scheduled.
func (s *Scheduler) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	s.mu.Lock()
	before := s.book
	s.mu.Unlock()
	next, problems := before.turn(snap)
	s.mu.Lock()
	s.book = next
	s.mu.Unlock()
	s.Nudge()
	return problems
}

// Nudge has the leader look at once for what people want. On other nodes it does nothing.
func (s *Scheduler) Nudge() {
	select {
	case s.news <- struct{}{}:
	default:
	}
}

// wants says whether to become leader when nobody has been it for some time.
func (s *Scheduler) wants(free time.Duration) bool {
	s.mu.Lock()
	ready := s.book.snap != nil // else it would take the time until then for one without jobs
	s.mu.Unlock()
	if !ready || !s.cfg.Candidate() {
		return false
	}
	off, known := s.clockOff()
	return !known || off.Abs() <= mostOff || free >= othersFirst
}
