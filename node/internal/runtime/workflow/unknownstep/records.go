package unknownstep

import (
	"context"
	"fmt"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/shellword"
)

// Runs reads the runs of workflows.
type Runs interface {
	List(ctx context.Context, q workflowapi.ListWorkflowRunsInput) (api.List[workflowapi.WorkflowRun], error)
	Show(ctx context.Context, workflow, id string, p content.Permission) (workflowapi.WorkflowRunDetail, error)
}

// Steps implements [outcomes.Steps], for the records that the operations inside a step leave.
type Steps struct{}

// RunOf implements [outcomes.Steps].
func (Steps) RunOf(root *service.Call) string {
	if root.Channel != "workflow" || root.Message == nil {
		return ""
	}
	run, _ := root.Message.Meta["workflow"].(map[string]any)
	return fmt.Sprintf("%s/%s", run["name"], run["id"])
}

// RetryAdvice implements [outcomes.Steps].
func (Steps) RetryAdvice(run string) error {
	workflow, id, _ := strings.Cut(run, "/")
	const format = "a workflow step failed on it; if the run is parked, continue it with signalbox workflow retry %s %s"
	return &base.Notice{
		Text:  fmt.Sprintf(format, shellword.Quote(workflow), shellword.Quote(id)),
		Cause: base.NewCause(base.CauseStepFailed, "workflow", workflow, "run", id),
	}
}

// IsOpen returns the function with which [outcomes.Store.Prune] asks whether a run may repeat its steps.
func IsOpen(runs Runs) func(ctx context.Context, run string) bool {
	return func(ctx context.Context, run string) bool {
		workflow, id, _ := strings.Cut(run, "/")
		found, err := runs.Show(ctx, workflow, id, content.Permission{})
		return odb.KindOf(err) != odb.NotFound && !odb.WorkflowState(found.State).Finished()
	}
}
