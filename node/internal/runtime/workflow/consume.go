package workflow

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/backoff"
)

const (
	defaultConcurrency = 64
	// maxSlotWait is how long a wake-up waits for its workflow's concurrency limit before it moves to the end
	// of the queue, so that one slow workflow cannot fill the read-ahead window.
	maxSlotWait = 10 * time.Second
)

// consume handles wake-ups until the node accepts no more work. It retains the leases until the outcomes
// of its steps are stored.
func (m *Runner) consume(ctx context.Context) {
	defer m.cfg.Work.Begin(&service.Task{Kind: base.WorkSource}).End()
	source, err := m.cfg.Queue.Receive(ctx)
	if err != nil { // the queue reports the ODB's outage
		return
	}
	defer source.Close() //nolint:errcheck // unacknowledged wake-ups are only repeated
	var handlers sync.WaitGroup
	defer handlers.Wait()
	accepting, stop := context.WithCancel(ctx)
	defer stop()
	defer context.AfterFunc(m.leaving, stop)() //nolint:contextcheck // a second reason to stop
	handlers.Go(func() {
		for m.cfg.AcceptsWork() && backoff.Sleep(accepting, time.Second) {
			continue
		}
		stop()
	})
	for m.cfg.AcceptsWork() {
		d, err := source.Next(accepting)
		if err != nil {
			return
		}
		handlers.Go(func() {
			verdict := connector.Returned
			if m.handle(ctx, accepting, d) {
				verdict = connector.Done
			}
			_ = d.Settle(ctx, verdict, nil) // otherwise it is repeated
		})
	}
}

// handle executes a run until it is idle, and reports whether its wake-up can be removed.
func (m *Runner) handle(ctx, accepting context.Context, d *connector.Delivery) bool {
	var w wakeUp
	if json.Unmarshal(d.Body, &w) != nil || d.Key == "" {
		m.log.WarnContext(ctx, "dropped a damaged wake-up; its run continues when it is overdue")
		return true
	}
	if w.Timer == postponedTimer {
		m.lines.forget(d.Key)
	}
	unlock, superseded := m.executing.lockWatched(d.Key)
	defer unlock()
	x := &execution{
		Runner: m, delivery: d, workflow: w.Workflow, timer: w.Timer, accepting: accepting, superseded: superseded,
		attempts: map[string]bool{}, finished: make(chan outcome),
	}
	slots := m.slotsOf(w.Workflow)
	select {
	case slots <- struct{}{}:
		x.occupy(slots)
	case <-time.After(maxSlotWait):
		return m.cfg.Queue.Publish(accepting, m.cfg.Queue.Publication(d.Key, d.Body, 0)) == nil
	case <-d.Revoked:
		return false
	case <-accepting.Done():
		return false
	}
	defer x.vacate()
	defer x.withdrawExcept(nil) //nolint:contextcheck // the places must be released even if ctx has ended
	return x.execute(ctx)
}

// occupy records that the execution has acquired one of the slots, and counts it as running work.
func (x *execution) occupy(slots chan struct{}) {
	x.slots = slots
	x.running.Add(1)
	x.task = x.cfg.Work.Begin(&service.Task{Kind: base.WorkWorkflowStep, Name: x.workflow})
}

// vacate reverses occupy. It does nothing if the execution has no slot.
func (x *execution) vacate() {
	if x.slots == nil {
		return
	}
	x.task.End()
	x.running.Add(-1)
	<-x.slots
	x.slots = nil
}

// slotsOf returns the semaphore of a workflow. The deployed version's limit applies to all its runs.
func (m *Runner) slotsOf(workflow string) chan struct{} {
	limit := defaultConcurrency
	if info, _ := m.cfg.Services.Get(workflow); info.Workflow != nil && info.Workflow.Concurrency > 0 {
		limit = info.Workflow.Concurrency
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if cap(m.slots[workflow]) != limit {
		m.slots[workflow] = make(chan struct{}, limit)
	}
	return m.slots[workflow]
}
