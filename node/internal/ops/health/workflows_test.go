package health

import (
	"slices"
	"testing"

	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

func TestOneFindingPerWorkflowAndCondition(t *testing.T) {
	t.Parallel()
	count := func(name string, state odb.WorkflowState, reason string) odb.WorkflowCount {
		return odb.WorkflowCount{WorkflowStatus: odb.WorkflowStatus{Workflow: name, State: state, Reason: reason}, Runs: 2}
	}
	e := newEvaluation("prod", new(odb.Snapshot))
	e.ledger.workflows = workflowFacts{
		stopped: []odb.WorkflowCount{count("a", odb.WorkflowParked, workflowapi.ParkedUnknown), count("a", odb.WorkflowParked, workflowapi.ParkedStepFailed), count("a", odb.WorkflowPaused, "")},
		overdue: []odb.WorkflowCount{count("b", odb.WorkflowRunning, ""), count("b", odb.WorkflowWaiting, "")},
	}
	e.observeWorkflows()
	var got []string
	for _, f := range e.findings {
		got = append(got, f.Rule+": "+f.Message)
	}
	want := []string{"workflow-parked: Workflow a has 4 parked runs.", "workflow-paused: Workflow a has 2 paused runs.", "workflow-overdue: Workflow b has 4 overdue runs."}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	e.ledger.workflows = readWorkflows(t.Context(), &Config{}, false)
	e.observeWorkflows()
	if got := uncheckedConditions(e.gaps); len(got) != 3 {
		t.Errorf("without the ODB, %v are unchecked; want all three conditions", got)
	}
}
