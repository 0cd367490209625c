package health

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/shellword"
)

// Workflows counts the runs that need an operator.
type Workflows interface {
	// Attention returns the runs that are parked or paused, and those that are overdue.
	Attention(ctx context.Context) (stopped, overdue []odb.WorkflowCount, err error)
	// CountRuns counts the runs in the given states.
	CountRuns(ctx context.Context, states ...odb.WorkflowState) ([]odb.WorkflowCount, error)
}

type workflowFacts struct {
	stopped, overdue []odb.WorkflowCount
	unreadable       bool
}

func readWorkflows(ctx context.Context, cfg *Config, readable bool) workflowFacts {
	if !readable || cfg.Workflows == nil {
		return workflowFacts{unreadable: !readable}
	}
	stopped, overdue, err := cfg.Workflows.Attention(ctx)
	return workflowFacts{stopped, overdue, err != nil}
}

// observeWorkflows reports one finding per workflow and condition.
func (e *evaluation) observeWorkflows() {
	facts := e.ledger.workflows
	if facts.unreadable {
		e.skip(odbUnreadable, healthapi.ConditionWorkflowParked, healthapi.ConditionWorkflowPaused, healthapi.ConditionWorkflowOverdue)
		return
	}
	byState := map[odb.WorkflowState][]odb.WorkflowCount{}
	for _, c := range facts.stopped {
		byState[c.State] = append(byState[c.State], c)
	}
	e.observeRuns(healthapi.ConditionWorkflowParked, "parked", "retry, settle or cancel them", byState[odb.WorkflowParked])
	e.observeRuns(healthapi.ConditionWorkflowPaused, "paused", "check what has happened since the backup, then resume them", byState[odb.WorkflowPaused])
	e.observeRuns(healthapi.ConditionWorkflowOverdue, "overdue", "check the nodes, the workflow's concurrency and the limits of its connections", facts.overdue)
}

func (e *evaluation) observeRuns(condition, state, advice string, counts []odb.WorkflowCount) {
	byReason := map[string]map[string]int64{} // by workflow
	for _, c := range counts {
		if byReason[c.Workflow] == nil {
			byReason[c.Workflow] = map[string]int64{}
		}
		byReason[c.Workflow][c.Reason] += c.Runs
	}
	for name, reasons := range byReason {
		var total int64
		var parts []string
		for _, reason := range slices.Sorted(maps.Keys(reasons)) {
			total += reasons[reason]
			if reason != "" {
				parts = append(parts, fmt.Sprintf("%s: %d", reason, reasons[reason]))
			}
		}
		parts = append(parts, advice, fmt.Sprintf("signalbox workflows %s --state %s lists them", shellword.Quote(name), state))
		o := observe(condition, "service", name, fmt.Sprintf("Workflow %s has %s.", name, plural(total, state+" run")))
		o.Value, o.Detail = float64(total), strings.Join(parts, "; ")
		o.Cause = causeOfRuns(condition, reasons)
		o.explained = condition != healthapi.ConditionWorkflowParked && (e.snap.Pause().Active() || e.odbDown)
		e.add(o)
	}
}

// causeOfRuns returns the cause of a finding about runs, given their numbers by reason.
func causeOfRuns(condition string, byReason map[string]int64) *base.Cause {
	switch condition {
	case healthapi.ConditionWorkflowPaused:
		return base.NewCause(base.CauseRestoredRun)
	case healthapi.ConditionWorkflowParked:
		counts := map[string]string{}
		for reason, runs := range byReason {
			if reason != "" {
				counts[reason] = strconv.FormatInt(runs, 10)
			}
		}
		return &base.Cause{Code: base.CauseRunsParked, Params: counts}
	}
	return nil
}
