package outcomes

import (
	"context"
	"fmt"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/workflows"
	"signalbox.internal/odb"
	"signalbox.internal/odb/shellword"
)

// Runs reads the runs of workflows.
type Runs interface {
	List(ctx context.Context, q workflows.ListWorkflowRunsInput) (api.List[api.WorkflowRun], error)
	Show(ctx context.Context, workflow, id string, p content.Permission) (api.WorkflowRunDetail, error)
}

// runOf returns WORKFLOW/ID if root is a step, and otherwise "".
func runOf(root *service.Call) string {
	if root.Channel != "workflow" || root.Message == nil {
		return ""
	}
	run, _ := root.Message.Meta["workflow"].(map[string]any)
	return fmt.Sprintf("%s/%s", run["name"], run["id"])
}

// inOpenRun reports whether r is a step that its run may repeat.
func (r messageRef) inOpenRun(ctx context.Context, runs Runs) bool {
	workflow, id, isStep := strings.Cut(r.Run, "/")
	if !isStep || runs == nil {
		return isStep
	}
	run, err := runs.Show(ctx, workflow, id, content.Permission{})
	return odb.KindOf(err) != odb.NotFound && !odb.WorkflowState(run.State).Finished()
}

// retryAdvice says how to continue a step after a decision about one of its operations.
func (r messageRef) retryAdvice() error {
	workflow, id, _ := strings.Cut(r.Run, "/")
	return notice(base.NewCause(base.CauseStepFailed, "workflow", workflow, "run", id),
		"a workflow step failed on it; if the run is parked, continue it with signalbox workflow retry %s %s", shellword.Quote(workflow), shellword.Quote(id))
}
