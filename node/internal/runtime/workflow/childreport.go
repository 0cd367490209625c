package workflow

import (
	"context"
	"sync"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// childReport is an outcome on its way to the parent.
type childReport struct {
	outcome childOutcome
	rule    api.ContentRule

	done     bool
	received bool
	err      error
}

// childReports groups the reports for one parent: those that arrive during a write form the next one. A parent
// is therefore read once per batch, not once per child.
type childReports struct {
	writing keyLocks

	mu      sync.Mutex
	waiting map[string][]*childReport // by the parent's key
}

func (c *childReports) add(key string, report *childReport) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.waiting == nil {
		c.waiting = map[string][]*childReport{}
	}
	c.waiting[key] = append(c.waiting[key], report)
}

func (c *childReports) take(key string) []*childReport {
	c.mu.Lock()
	defer c.mu.Unlock()
	batch := c.waiting[key]
	delete(c.waiting, key)
	return batch
}

// releaseOutcome gives a held outcome to the run's parent, and then finishes the run.
func (m *Runner) releaseOutcome(ctx context.Context, r *run) error {
	report := &childReport{outcome: r.childOutcome(r.Outcome), rule: r.Rule}
	m.reportTo(ctx, r.Parent, report)
	if report.err != nil {
		return odb.Errorf(odb.Unavailable, "report to the parent of run", r.ID, "%w", report.err)
	}
	r.Parent.Reported, r.Parent.Received = true, report.received
	r.State, r.Outcome, r.dirty = r.Outcome, "", true
	return nil
}

// reportTo returns when the report is stored or has failed.
func (m *Runner) reportTo(ctx context.Context, parent *parentLink, own *childReport) {
	key := digest(parent.Workflow, parent.ID)
	m.reports.add(key, own)
	defer m.reports.writing.lock(key)()
	if own.done {
		return
	}
	batch := m.reports.take(key)
	_, err := m.update(ctx, parent.Workflow, parent.ID, func(r *run) error {
		for _, report := range batch {
			r.mergeRule(report.rule) // the result can contain the data of the child's signals
			report.received = r.endChild(report.outcome)
		}
		return nil
	})
	if odb.KindOf(err) == odb.NotFound {
		err = nil
	}
	for _, report := range batch {
		report.done, report.err = true, err
	}
}
