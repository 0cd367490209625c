package workflow

import (
	"context"

	"signalbox.internal/odb"
)

// CountRuns counts the runs in the given states. Its cost does not depend on the runs in other states.
func (m *Runner) CountRuns(ctx context.Context, states ...odb.WorkflowState) ([]odb.WorkflowCount, error) {
	return m.cfg.Store.CountWorkflowRuns(ctx, odb.WorkflowQuery{States: states})
}
