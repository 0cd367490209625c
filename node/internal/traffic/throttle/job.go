package throttle

import (
	"context"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/backoff"
)

// RunJob admits an attempt at a job's run, calls invoke, and reports [admission.Outcome.Final]. Unlike a message,
// a run has a deadline, so it does not queue behind a backlog, and waits only as long as that allows.
func (m *Manager) RunJob(ctx context.Context, c *service.Call, invoke func(context.Context) error) (final bool, err error) {
	if !m.Applies("", c.Service) {
		return false, invoke(ctx)
	}
	t := &Ticket{m: m, usage: m.usageOf(m.active.Load(), consumer{service: c.Service})}
	if err := t.admitJob(ctx, c); err != nil {
		t.Close(ctx)
		return false, err
	}
	err = invoke(t.Bind(ctx, c))
	o := t.Close(ctx)
	if l := m.limiter(o.Connection); l != nil && l.hold.remaining() > 0 { // the retry can run on another node
		held := l.hold.sync(ctx)
		m.eval(ctx, holdScript, jobKey(c.Job, o.Connection), (held + time.Hour).Milliseconds(), 0)
	}
	return o.Final, err
}

func (t *Ticket) admitJob(ctx context.Context, c *service.Call) error {
	run := resumable.Of(ctx, c)
	j := &jobAdmission{Ticket: t, job: c.Job, run: run, repeats: c.Job.Attempt > 1 || run.Resumes()}
	if deadline, ok := ctx.Deadline(); ok {
		j.latestTurn = time.Now().Add(time.Until(deadline) / 3)
	}
	held := c.Job.Attempt > 1 && t.m.anyHold(ctx) // the hold that has rejected it can be too recent for this node to know
	for name, l := range t.m.active.Load().limiters {
		if held {
			l.hold.sync(ctx)
		}
		if l.hold.remaining() > 0 {
			if err := j.awaitHold(ctx, name); err != nil {
				return err
			}
		}
		if err := j.awaitTurn(ctx, name); err != nil {
			return err
		}
	}
	return nil
}

// jobAdmission is the wait of one attempt at a job's run.
type jobAdmission struct {
	*Ticket
	job        *service.Job
	run        *resumable.Run // can be nil
	repeats    bool           // an earlier attempt has run the service
	latestTurn time.Time      // the run starts then, even if a rate limit has no free slot
}

// awaitHold waits for the end of a hold. If that is too late, a first attempt starts, because it may not need
// the connection. A retry fails, because it would only repeat the service's earlier requests.
func (j *jobAdmission) awaitHold(ctx context.Context, name string) error {
	p := &pacer{}
	for {
		if p.limiter = j.m.limiter(name); p.limiter == nil {
			return nil
		}
		left := p.hold.check()
		tooLong := left > p.patience(ctx)
		switch {
		case left == 0, tooLong && !j.repeats, !j.jobUses(ctx, j.job, name):
			return nil
		case tooLong:
			return p.throttledError()
		}
		if err := j.sleep(ctx, left); err != nil {
			return err
		}
	}
}

// awaitTurn waits until a rate limit has room for background work.
func (j *jobAdmission) awaitTurn(ctx context.Context, name string) error {
	if !slices.Contains(j.usage.connections(), name) {
		return nil
	}
	for l := j.m.limiter(name); l != nil && l.rate != nil; l = j.m.limiter(name) {
		wait := l.rate.take(ctx, opAdmit, 0)
		if wait == 0 {
			j.admitted = append(j.admitted, l)
			return nil
		}
		if wait > time.Until(j.latestTurn) {
			return nil
		}
		if err := j.sleep(ctx, wait); err != nil {
			return err
		}
	}
	return nil
}

// sleep waits for d, or until it is time to look for changes. It fails if the run is canceled, or must move
// to another node.
func (j *jobAdmission) sleep(ctx context.Context, d time.Duration) error {
	if !backoff.Sleep(ctx, min(d, pollEvery)) {
		return service.AsError(ctx.Err())
	}
	if j.run != nil && j.run.NoteCheckpoint() {
		return service.Errorf(http.StatusServiceUnavailable, CodeThrottled, "the node stopped accepting work while the run waited for an outgoing connection")
	}
	return nil
}

func jobKey(job *service.Job, connection string) string {
	return "throttle:job:" + job.Name + ":" + connection
}

// jobUses reports whether a job is known to use a connection, or was recently rejected by its hold.
func (t *Ticket) jobUses(ctx context.Context, job *service.Job, name string) bool {
	if known := slices.Contains(t.usage.connections(), name); known || t.usage.complete {
		return known
	}
	left, _ := t.m.eval(ctx, holdScript, jobKey(job, name), 0, 0)
	return left > 0
}
