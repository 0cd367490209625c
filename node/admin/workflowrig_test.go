package admin_test

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/outcomes/outcomeadmin"
	"signalbox.internal/node/internal/runtime/workflow/workflowadmin"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// noWorkflows is a cluster without workflows. The routes are tested on whole nodes.
type noWorkflows struct{ workflowadmin.Runner }

func (noWorkflows) Workflows(context.Context) ([]workflowapi.Workflow, error) { return nil, nil }

func (noWorkflows) List(context.Context, workflowapi.ListWorkflowRunsInput) (api.List[workflowapi.WorkflowRun], error) {
	return api.List[workflowapi.WorkflowRun]{Items: []workflowapi.WorkflowRun{}}, nil
}

func (noWorkflows) Show(_ context.Context, _, id string, _ content.Permission) (workflowapi.WorkflowRunDetail, error) {
	return workflowapi.WorkflowRunDetail{}, odb.Errorf(odb.NotFound, "show run", id, "there is no such run")
}

func (noWorkflows) Act(_ context.Context, action, _ string, _ workflowapi.WorkflowAction) ([]workflowapi.WorkflowOutcome, error) {
	return nil, odb.Errorf(odb.NotFound, action, "", "there is no such run")
}

// noOutcomes is a ledger without records.
type noOutcomes struct{ outcomeadmin.Store }

func (noOutcomes) List(context.Context, outcomeapi.ListOnceInput, content.Permission) (api.List[outcomeapi.OnceRecord], error) {
	return api.List[outcomeapi.OnceRecord]{Items: []outcomeapi.OnceRecord{}}, nil
}

func (noOutcomes) Settle(_ context.Context, in outcomeapi.OnceDecision) (outcomes.Decision, error) {
	return outcomes.Decision{}, odb.Errorf(odb.NotFound, "settle", in.Key, "there is no such key")
}

func (noOutcomes) Release(_ context.Context, in outcomeapi.OnceDecision) (outcomes.Decision, error) {
	return outcomes.Decision{}, odb.Errorf(odb.NotFound, "release", in.Key, "there is no such key")
}
