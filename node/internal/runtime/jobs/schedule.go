package jobs

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/odb"
	"signalbox.internal/scheduler"
	"signalbox.internal/scheduler/crew"
)

// Config is what a node's part of the schedule needs.
type Config struct {
	Node    string // name of this node
	Store   scheduler.Store
	Peers   *peer.Nodes
	Invoker Invoker
	Limits  Limits        // can be nil
	Takes   func() bool   // whether the node takes work now
	Work    *service.Work // lists each run until a leader has stored its result; can be nil
	// Leads says that the node has the role scheduler.
	Leads    bool
	Stops    func() bool  // whether the node is about to stop
	Revision func() int64 // of the configuration that the node runs
	Own      []scheduler.Own
	// IsIntegration is [scheduler.Config.IsIntegration].
	IsIntegration func(ctx context.Context, snap *odb.Snapshot, service string) (bool, error)
	// Redact returns what may be stored of a service's response; nil stores it unchanged.
	Redact func(output []byte) []byte
	// Payloads is how many bytes the payloads of runs in hand may have together; 0: any number.
	Payloads int64
	// OnNews is told, in a few words, of what happened to a node or to the schedule.
	OnNews func(node, what string)
	// Clock is the node's, which is only compared with that of the ODB; nil: time.Now.
	Clock func() time.Time
	Log   *slog.Logger // nil means slog.Default()
}

// Schedule is what a node has to do with the schedule of the cluster. Any number of
// goroutines may use it.
type Schedule struct {
	cfg       Config
	log       *slog.Logger
	nodes     *nodes
	worker    *crew.Worker
	scheduler *scheduler.Scheduler
	retired   chan struct{} // closed when this node shall lead no more
	retire    func()
	left      chan struct{} // closed when it has led for the last time, and another node can
	watch     watch
	figures   figures
}

var errNoWork = errors.New("the node is not accepting work")

// New returns a part that does nothing before its Run.
func New(cfg Config) (*Schedule, error) {
	if cfg.Clock == nil {
		cfg.Clock = time.Now
	}
	s := &Schedule{cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "schedule"), retired: make(chan struct{}), left: make(chan struct{})}
	s.retire = sync.OnceFunc(func() { close(s.retired) })
	takes := func() error {
		if !cfg.Takes() {
			return errNoWork
		}
		return nil
	}
	s.worker = crew.New(crew.Config{Do: s.call, Takes: takes, Track: s.track, Payloads: cfg.Payloads})
	s.nodes = &nodes{peers: cfg.Peers, own: s.worker, takes: takes, revision: cfg.Revision}
	s.figures = newFigures()
	var err error
	s.scheduler, err = scheduler.New(scheduler.Config{
		Node: cfg.Node, Store: cfg.Store, Crew: s.nodes, Own: cfg.Own, Clock: cfg.Clock, Log: cfg.Log,
		// Unless Leave finds a successor, a stopping node must record its own last runs, or they would repeat.
		Candidate: func() bool { return cfg.Leads && (!cfg.Stops() || s.InHand() > 0) }, OnEvent: s.onEvent, OnRun: s.figures.count,
		Alone:    func() bool { return len(cfg.Peers.Views()) <= 1 },
		Succeeds: true, // it has the node's folder

		IsIntegration: cfg.IsIntegration,
	})
	return s, err
}

// call makes one attempt at a run. It redacts the response while that is complete: only its end is stored.
func (s *Schedule) call(ctx context.Context, o crew.Order) crew.Outcome {
	out := callFor(s.cfg.Invoker, s.cfg.Limits, s.releasesRuns)(ctx, o)
	if s.cfg.Redact != nil && len(out.Output) > 0 {
		out.Output = s.cfg.Redact(out.Output)
	}
	return out
}

// track lists a run as running work until done is called.
func (s *Schedule) track(o crew.Order) (done func()) {
	return s.cfg.Work.Begin(&service.Task{Kind: base.WorkJob, Name: o.Job, Service: o.Service, Detail: o.Run}).End
}

// releasesRuns reports whether this node is stopping, or is drained while another one accepts runs.
func (s *Schedule) releasesRuns() bool {
	return s.cfg.Stops() || !s.cfg.Takes() && len(s.nodes.Nodes()) > 0
}

// Apply has the jobs of a configuration scheduled.
func (s *Schedule) Apply(ctx context.Context, snap *odb.Snapshot) []odb.Problem {
	return s.scheduler.Apply(ctx, snap)
}

// Run does runs, and schedules while this node leads, until ctx ends. Runs in hand end with it.
func (s *Schedule) Run(ctx context.Context) error {
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return s.worker.Run(ctx) })
	g.Go(func() error { return s.lead(ctx) })
	g.Go(func() error { return s.follow(ctx) })
	return g.Wait()
}

// lead schedules while this node is the leader, until it retires or ctx ends.
func (s *Schedule) lead(ctx context.Context) error {
	defer close(s.left)
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		select {
		case <-s.retired:
			stop()
		case <-ctx.Done():
		}
	}()
	return s.scheduler.Run(ctx)
}

// ODBTime returns the time by the clock of the ODB; false while that is not known.
func (s *Schedule) ODBTime() (time.Time, bool) { return s.scheduler.ODBTime() }

// InHand returns how many runs the node has not ended, or not told a leader of.
func (s *Schedule) InHand() int64 { return int64(s.worker.InHand()) }

// Leave ends what the node does for the schedule: another one leads, if one can, and this
// one takes no more runs. It returns when another one can lead, and the last run has ended and
// a leader knows, after so much time at most.
func (s *Schedule) Leave(ctx context.Context, within time.Duration) {
	over, givesUp := time.After(within), false
	if slices.ContainsFunc(s.cfg.Peers.Views(), func(v member.View) bool { return !v.Local && v.Meta.Ready && s.mayLead(v) }) {
		givesUp = s.scheduler.Status().Leads
		s.retire()
	}
	if err := s.worker.Leave(ctx, within); err != nil {
		s.log.WarnContext(ctx, "stopping with job runs in progress", "error", err)
	}
	if givesUp {
		select {
		case <-s.left:
		case <-over:
		}
	}
}

// Handle has this node answer leaders, and nodes that ask how the schedule stands.
func (s *Schedule) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST /crew", peer.TakeUpTo(mostQuestion, func(ctx context.Context, a crew.Ask) (crew.Answer, error) {
		return s.worker.Ask(ctx, a), nil
	}))
	mux.HandleFunc("POST /schedule/nudge", peer.Take(func(context.Context, struct{}) (struct{}, error) {
		s.scheduler.Nudge()
		return struct{}{}, nil
	}))
	mux.HandleFunc("POST /schedule/cancel", peer.Take(func(ctx context.Context, q cancelling) (bool, error) {
		return s.scheduler.Cancel(ctx, q.Run, q.By), nil
	}))
	mux.HandleFunc("POST "+repairPath, peer.Take(func(ctx context.Context, r scheduler.Repair) (bool, error) {
		return s.scheduler.Repair(ctx, r), nil
	}))
	mux.HandleFunc("POST "+decidePath, peer.Take(func(ctx context.Context, d scheduler.Decision) (bool, error) {
		return s.scheduler.Decide(ctx, d), nil
	}))
	mux.HandleFunc("GET /schedule", peer.Tell(func(context.Context) jobapi.Schedule { return s.own() }))
}

// Nudge has the leader look at once for what people want.
func (s *Schedule) Nudge(ctx context.Context) {
	s.scheduler.Nudge() // heeded when this node leads
	v, ok := s.cfg.Peers.View(s.scheduler.Status().Leader)
	if !ok || v.Local {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	if err := s.cfg.Peers.Ask(ctx, v, "/schedule/nudge", struct{}{}, nil); err != nil {
		s.log.DebugContext(ctx, "cannot notify scheduler leader; it polls every second", "name", v.Name, "error", err)
	}
}

// cancelling asks the leader to end a run.
type cancelling struct {
	Run string `json:"run"`
	By  string `json:"by"`
}

// Cancel has the leader end a run for a person. It reports false when nobody leads, or the
// leader does not know the run: it is over, or was asked for a moment ago.
func (s *Schedule) Cancel(ctx context.Context, run, by string) (bool, error) {
	if s.scheduler.Cancel(ctx, run, by) {
		return true, nil
	}
	v, ok := s.cfg.Peers.View(s.scheduler.Status().Leader)
	if !ok || v.Local {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	var ended bool
	err := s.cfg.Peers.Ask(ctx, v, "/schedule/cancel", cancelling{run, by}, &ended)
	return ended, err
}
