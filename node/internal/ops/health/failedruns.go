package health

import (
	"context"
	"fmt"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/shellword"
)

// ConditionWorkflowFailed is the condition of a workflow with failed runs that need a person. Its
// value is their number.
const ConditionWorkflowFailed = "workflow_failed"

// reusePerFailedRun is how long each failed run, including closed ones, delays the next count.
const reusePerFailedRun = 200 * time.Microsecond

// failedRunFacts counts the failed runs that are neither closed, declined nor reported to a parent.
type failedRunFacts struct {
	byWorkflow map[string]int64
	unreadable bool
}

func (l *ledger) readFailedRuns(ctx context.Context, cfg *Config, readable bool) failedRunFacts {
	if !readable || cfg.Workflows == nil {
		return failedRunFacts{unreadable: !readable}
	}
	byWorkflow, err := l.failedRunCount.get(func() (map[string]int64, time.Duration, error) {
		counts, err := cfg.Workflows.CountRuns(ctx, odb.WorkflowFailed)
		open := map[string]int64{}
		var all int64
		for _, c := range counts {
			all += c.Runs
			if c.Reason == "" {
				open[c.Workflow] += c.Runs
			}
		}
		return open, time.Duration(all) * reusePerFailedRun, err
	})
	return failedRunFacts{byWorkflow: byWorkflow, unreadable: err != nil}
}

func (e *evaluation) observeFailedRuns() {
	if e.ledger.failedRuns.unreadable {
		e.skip(odbUnreadable, ConditionWorkflowFailed)
		return
	}
	for name, n := range e.ledger.failedRuns.byWorkflow {
		o := observe(ConditionWorkflowFailed, "service", name, fmt.Sprintf("Workflow %s has %s.", name, plural(n, "failed run")))
		o.Value = float64(n)
		o.Detail = fmt.Sprintf("correct the cause and rerun them, or close them; signalbox workflows %s --state failed lists them", shellword.Quote(name))
		e.add(o)
	}
}
