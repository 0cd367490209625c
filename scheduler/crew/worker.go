package crew

import (
	"cmp"
	"context"
	"sync"
	"time"

	"signalbox.internal/odb"
)

const (
	// defaultMaxAttempts is how many run attempts a worker executes at once if [Config.Most] is zero.
	defaultMaxAttempts = 4000
	// maxReportsPerResponse bounds the size of a worker's response, since reports include output.
	maxReportsPerResponse = 500
	// cancelGrace is how long a canceled call may continue before it is abandoned.
	cancelGrace = 5 * time.Second
	// drainingPollWait caps how long a draining worker holds the leader's long poll ([Ask.Wait]).
	drainingPollWait = 100 * time.Millisecond
)

// Outcome is the result of a service call.
type Outcome struct {
	State   odb.RunState // done, failed or timed_out
	Reason  string
	Version string // hash of the service's package
	Output  []byte // the service's complete response
	Refused bool   // the service was not called or has stopped at a checkpoint, so another node may run it
	Final   bool   // the failed run must not be repeated, even if it was interrupted
}

// Config configures a [Worker].
type Config struct {
	// Do calls the job's service for one attempt of a run. It must return soon after ctx is canceled.
	Do func(ctx context.Context, cmd Order) Outcome
	// Takes is the admission check: it returns nil if the node accepts new job runs, or the reason why it
	// does not.
	Takes func() error
	// Track, if set, is called before the admission check of each attempt. done is called when the attempt is
	// rejected, or when a leader has confirmed its report. Neither may block.
	Track func(cmd Order) (done func())
	// Most limits the number of attempts that are running, or whose report the leader has not confirmed yet.
	// Zero means 4,000.
	Most int
	// Payloads limits the total payload bytes of running attempts. Zero means no limit.
	Payloads int64
}

// Worker executes the job runs that the scheduler leader assigns to this node, while [Worker.Run] is
// active. It is safe for concurrent use.
type Worker struct {
	cfg         Config
	incarnation string // random ID of this worker process
	created     time.Time
	calls       sync.WaitGroup

	mu           sync.Mutex
	runCtx       context.Context // nil before Run
	firstTerm    int64
	term         int64
	lastRequest  int64 // highest Ask.Number in the term
	running      map[string]*task
	payloadBytes int64
	reports      []numberedReport
	lastReport   int64
	changed      chan struct{} // closed by broadcast
	draining     bool          // Leave was called
}

// task is a running attempt of a job run. It embeds the [Order], the leader's command that started the attempt.
type task struct {
	Order
	cancel context.CancelCauseFunc
	done   func() // from Config.Track
}

// numberedReport is a report with its sequence number.
type numberedReport struct {
	Report
	number int64
	done   func() // from Config.Track
}

// New returns an idle worker.
func New(cfg Config) *Worker {
	cfg.Most = cmp.Or(cfg.Most, defaultMaxAttempts)
	if cfg.Track == nil {
		cfg.Track = func(Order) func() { return func() {} }
	}
	return &Worker{cfg: cfg, incarnation: odb.NewID(), created: time.Now(), running: map[string]*task{}, changed: make(chan struct{})}
}

// Ask handles a request from the scheduler leader and responds with the worker's unfinished attempts and new
// reports. If the request starts no runs and req.Wait is set, it long-polls: it waits up to req.Wait for a new
// report, or until ctx is canceled.
func (w *Worker) Ask(ctx context.Context, req Ask) Answer {
	w.mu.Lock()
	defer w.mu.Unlock()
	if req.Term < w.term {
		return Answer{Term: w.term, Since: w.incarnation}
	}
	w.firstTerm = cmp.Or(w.firstTerm, req.Term)
	stale := req.Term == w.term && req.Number < w.lastRequest
	if !stale {
		w.term, w.lastRequest = req.Term, req.Number
	}
	w.discardConfirmed(req.Written)
	for _, run := range req.Cancel {
		if t := w.running[run]; t != nil {
			t.cancel(errCanceled)
		}
	}
	var rejected []Report
	for _, cmd := range req.Orders {
		if err := w.start(cmd, stale); err != nil { //nolint:contextcheck // the call outlives the request
			rejected = append(rejected, Report{Attempt: cmd.Attempt, State: odb.RunFailed, Reason: err.Error(), Refused: true})
		}
	}
	if len(req.Orders) == 0 && req.Wait > 0 {
		w.waitForReport(ctx, req)
	}
	return w.buildResponse(req.Heard, rejected)
}

// waitForReport waits up to req.Wait for a report that the leader has not received yet. A draining
// worker waits only briefly. The caller holds mu.
func (w *Worker) waitForReport(ctx context.Context, req Ask) {
	draining := w.draining
	if draining {
		req.Wait = min(req.Wait, drainingPollWait)
	}
	w.waitUntil(ctx, req.Wait, func() bool { return w.hasReportAfter(req.Heard) || w.term > req.Term || w.draining != draining })
}

// hasReportAfter reports whether the worker retains a report whose sequence number is greater than seq.
func (w *Worker) hasReportAfter(seq int64) bool {
	return len(w.reports) > 0 && w.reports[len(w.reports)-1].number > seq
}

// waitUntil waits until cond is true or timeout elapses. The caller holds mu, which is released
// during the wait.
func (w *Worker) waitUntil(ctx context.Context, timeout time.Duration, cond func() bool) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for ctx.Err() == nil && !cond() {
		changed := w.changed
		w.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		w.mu.Lock()
	}
}

// broadcast wakes all goroutines in waitUntil. The caller holds mu.
func (w *Worker) broadcast() {
	close(w.changed)
	w.changed = make(chan struct{})
}

// buildResponse returns the response to a leader's request: all running or unconfirmed attempts, the
// reports of rejected start commands, and the reports whose sequence number is greater than
// lastReceived. The caller holds mu.
func (w *Worker) buildResponse(lastReceived int64, rejected []Report) Answer {
	resp := Answer{Term: w.term, Since: w.incarnation, Holds: make([]Attempt, 0, len(w.running)+len(w.reports)), Ended: rejected, Last: lastReceived}
	resp.FirstTerm, resp.Uptime = w.firstTerm, time.Since(w.created)
	for _, t := range w.running {
		resp.Holds = append(resp.Holds, t.Attempt)
	}
	for _, r := range w.reports {
		resp.Holds = append(resp.Holds, r.Attempt)
		if r.number > lastReceived && len(resp.Ended) < maxReportsPerResponse+len(rejected) {
			resp.Ended, resp.Last = append(resp.Ended, r.Report), r.number
		}
	}
	return resp
}

// discardConfirmed discards reports that a leader has recorded. The caller holds mu.
func (w *Worker) discardConfirmed(written []Attempt) {
	if len(written) == 0 || len(w.reports) == 0 {
		return
	}
	confirmed := make(map[Attempt]bool, len(written))
	for _, one := range written {
		confirmed[one] = true
	}
	var remaining []numberedReport
	for _, r := range w.reports {
		if confirmed[r.Attempt] {
			r.done()
		} else {
			remaining = append(remaining, r)
		}
	}
	w.reports = remaining
	w.broadcast()
}

// start launches the attempt of a job run that cmd describes, or returns why it cannot. A duplicate
// command is ignored. stale means that a later request from the leader overtook the one that carried
// cmd. The caller holds mu.
func (w *Worker) start(cmd Order, stale bool) error {
	if t := w.running[cmd.Run]; t != nil {
		if t.Attempt == cmd.Attempt {
			return nil
		}
		return errAttemptRunning
	}
	for _, r := range w.reports {
		if r.Attempt == cmd.Attempt {
			return nil
		}
	}
	done := w.cfg.Track(cmd)
	if err := w.checkAdmission(int64(len(cmd.Payload)), stale); err != nil {
		done()
		return err
	}
	ctx, cancel := context.WithCancelCause(w.runCtx)
	t := &task{Order: cmd, cancel: cancel, done: done}
	w.running[cmd.Run] = t
	w.payloadBytes += int64(len(cmd.Payload))
	receivedAt := time.Now()
	w.calls.Go(func() { w.execute(ctx, t, receivedAt) })
	return nil
}

// checkAdmission returns why the worker cannot start another job run, or nil if it can. stale means that
// the leader's request to start the run was overtaken by a later request. The caller holds mu.
func (w *Worker) checkAdmission(payloadSize int64, stale bool) error {
	switch {
	case stale:
		return errStale
	case w.runCtx == nil || w.runCtx.Err() != nil || w.draining:
		return errShuttingDown
	case len(w.running)+len(w.reports) >= w.cfg.Most:
		return errFull
	case payloadSize > 0 && w.payloadBytes > 0 && w.cfg.Payloads > 0 && w.payloadBytes+payloadSize > w.cfg.Payloads:
		return errFull
	case w.cfg.Takes != nil:
		return w.cfg.Takes()
	}
	return nil
}
