package health

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// countedRuns is a [Workflows] with failed runs of the workflow "ship", by reason.
type countedRuns struct {
	Workflows
	byReason map[string]int64
	err      error
	reads    int
}

func (c *countedRuns) CountRuns(context.Context, ...odb.WorkflowState) (counts []odb.WorkflowCount, _ error) {
	c.reads++
	for reason, n := range c.byReason {
		counts = append(counts, odb.WorkflowCount{WorkflowStatus: odb.WorkflowStatus{Workflow: "ship", Reason: reason}, Runs: n})
	}
	return counts, c.err
}

func (c *countedRuns) evaluate(ctx context.Context, l *ledger) (findings, unchecked []string) {
	e := newEvaluation("prod", new(odb.Snapshot))
	e.ledger.failedRuns = l.readFailedRuns(ctx, &Config{Workflows: c}, true)
	e.observeFailedRuns()
	for _, f := range e.findings {
		findings = append(findings, f.Rule+": "+f.Message)
	}
	return findings, uncheckedConditions(e.gaps)
}

func TestOnlyFailedRunsThatNeedAPersonAreAFinding(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		runs                countedRuns
		findings, unchecked []string
	}{
		"open":       {runs: countedRuns{byReason: map[string]int64{"": 40, "closed": 2}}, findings: []string{"workflow-failed: Workflow ship has 40 failed runs."}},
		"handled":    {runs: countedRuns{byReason: map[string]int64{"closed": 40, "child": 3}}},
		"unreadable": {runs: countedRuns{err: errors.New("no ODB")}, unchecked: []string{ConditionWorkflowFailed}},
	} {
		findings, unchecked := c.runs.evaluate(t.Context(), new(ledger))
		if !slices.Equal(findings, c.findings) || !slices.Equal(unchecked, c.unchecked) {
			t.Errorf("%s: findings %q and unchecked %q, want %q and %q", name, findings, unchecked, c.findings, c.unchecked)
		}
	}
}

func TestLargeCountsAreReadLessOften(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		for runs, want := range map[int64]int{40: 30, 100_000: 3, 10_000_000: 2} {
			counted := countedRuns{byReason: map[string]int64{"": runs}}
			var l ledger
			for range 30 {
				counted.evaluate(t.Context(), &l)
				<-time.After(2 * time.Second) // on the simulated clock
			}
			if counted.reads != want {
				t.Errorf("%d runs were counted %d times in a minute, want %d", runs, counted.reads, want)
			}
		}
	})
}
