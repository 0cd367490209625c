package workflow

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/admission"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// The queue of wake-ups. Neither value can change, because the lease of a run's partition is what keeps
// other nodes from treating its running steps as interrupted.
const (
	QueueName  = "workflows"
	Partitions = 8
)

const (
	// overdueAfter is how late a run must be to count as overdue.
	overdueAfter = 5 * time.Minute
	// storeGrace is how long a stopping node tries to store the outcomes of canceled steps.
	storeGrace = 5 * time.Second
)

// Store holds the runs, and encrypts their content.
type Store interface {
	odb.Workflows
	odb.DiskGuard
}

// Queue delivers each run's wake-ups to one node at a time.
type Queue interface {
	Publication(key string, body []byte, delay time.Duration) odb.Publication
	Stored(p []odb.Publication)
	Publish(ctx context.Context, p odb.Publication) error
	Receive(ctx context.Context) (connector.Source, error)
	Backlog() (messages int64, used bool)
}

// Outcomes reads the records of ctx.once and of device writes; *outcomes.Store implements it.
type Outcomes interface {
	HasResult(ctx context.Context, key string) (bool, error)
	UnknownByCall(ctx context.Context) (map[string]string, error)
}

// Config configures a [Runner]. Only Marks, Outcomes, ContentRule, Work, Limits, Tracer and Uses are optional.
type Config struct {
	Node     string
	Store    Store
	Queue    Queue
	Services *service.Registry
	Marks    odb.Marks
	RescueID func() string // identifies the ODB's latest rescue; required with Marks
	Outcomes Outcomes
	// Invoke runs a step as a root call.
	Invoke func(ctx context.Context, c *service.Call) ([]byte, error)
	// Code loads a version of a package. A temporary error is Unavailable.
	Code func(ctx context.Context, hash string) (*service.Registry, error)
	// ContentRule returns the current rule of a channel or job.
	ContentRule func(startedBy string) api.ContentRule
	AcceptsWork func() bool
	Limits      admission.Limits
	Work        *service.Work
	Now         func() time.Time // the cluster's clock
	Tracer      *trace.Tracer
	Uses        service.UseObserver
	Log         *slog.Logger
}

// Runner starts, executes and changes runs on one node. It is safe for concurrent use.
type Runner struct {
	cfg       Config
	log       *slog.Logger
	code      *codeCache
	writer    *writer
	executing keyLocks
	updating  keyLocks
	lines     lines
	snapshot  atomic.Pointer[odb.Snapshot]
	confirmed sync.Map // the *service.Call of each step that needed a confirmation
	running   atomic.Int64

	formerNames sync.Map // cachedNames by workflow

	early   earlyCounts
	reports childReports

	leaving, aborted context.Context // end when no step may start, and when running steps are canceled
	leave, abort     context.CancelFunc
	left             chan struct{}

	mu       sync.Mutex
	slots    map[string]chan struct{}         // by workflow
	ordinals map[*service.Call]map[string]int // see deriveID
}

// New returns a runner that executes nothing before [Runner.Run].
func New(cfg Config) *Runner {
	m := &Runner{
		cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "workflows"), code: newCodeCache(cfg), left: make(chan struct{}),
		writer: &writer{store: cfg.Store, queue: cfg.Queue}, slots: map[string]chan struct{}{}, ordinals: map[*service.Call]map[string]int{},
	}
	m.aborted, m.abort = context.WithCancel(context.Background())
	m.leaving, m.leave = context.WithCancel(m.aborted)
	return m
}

// Run executes runs while the node accepts work, until ctx ends.
func (m *Runner) Run(ctx context.Context) error {
	defer context.AfterFunc(ctx, m.abort)()
	var consumer sync.WaitGroup
	consumer.Go(func() {
		defer close(m.left)
		for m.leaving.Err() == nil {
			if m.cfg.AcceptsWork() {
				m.consume(ctx)
			}
			backoff.SleepOr(ctx, 250*time.Millisecond, m.leaving.Done())
		}
	})
	for backoff.Sleep(ctx, time.Minute) {
		m.code.evict(codeIdle)
		m.lines.prune()
		m.wakeOverdue(ctx)
	}
	consumer.Wait()
	m.writer.flusher.Wait()
	m.code.evict(0)
	return nil
}

// Leave starts no further step, and waits until the running ones have finished and are stored. They are
// canceled when ctx ends. A node calls it while it can still reach the ODB.
func (m *Runner) Leave(ctx context.Context) {
	m.leave()
	select {
	case <-m.left:
	case <-ctx.Done():
		m.abort()
		backoff.SleepOr(context.WithoutCancel(ctx), storeGrace, m.left)
	}
}

// Running returns the number of runs that this node is executing.
func (m *Runner) Running() int64 { return m.running.Load() }

// wakeOverdue replaces wake-ups that were lost to damage. It does not add to a backlog.
func (m *Runner) wakeOverdue(ctx context.Context) {
	const batch = 200
	if backlog, used := m.cfg.Queue.Backlog(); !used || backlog > batch {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, odbTimeout)
	defer cancel()
	overdue := odb.WorkflowQuery{OverdueBy: overdueAfter, Limit: batch}
	// The count uses the index of due times, whereas the list scans all waiting runs.
	if counts, err := m.cfg.Store.CountWorkflowRuns(ctx, overdue); err == nil && len(counts) == 0 {
		return
	}
	rows, err := m.cfg.Store.ListWorkflowRuns(ctx, overdue)
	for i := 0; err == nil && i < len(rows); i++ {
		err = m.cfg.Queue.Publish(ctx, m.wakeUp(&run{WorkflowRun: rows[i]}, "", 0))
	}
	if err != nil {
		m.log.DebugContext(ctx, "cannot wake overdue runs", "error", err)
	}
}
