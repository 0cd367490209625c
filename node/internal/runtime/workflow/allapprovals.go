package workflow

import (
	"context"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/odb"
)

// maxAllApprovals is the limit of [Runner.AllApprovals].
const maxAllApprovals = 10_000

// AllApprovals returns the approvals of the newest 10,000 runs that have one, without their questions.
func (m *Runner) AllApprovals(ctx context.Context) ([]Approval, error) {
	// Counting is much cheaper than searching the waiting runs for one that does not exist.
	counts, err := m.cfg.Store.CountWorkflowRuns(ctx, odb.WorkflowQuery{States: []odb.WorkflowState{odb.WorkflowWaiting}, Reason: ReasonApproval})
	if err != nil || len(counts) == 0 {
		return nil, err
	}
	var all []Approval
	q := odb.WorkflowQuery{Limit: maxPage}
	for len(all) < maxAllApprovals {
		page, err := m.Approvals(ctx, q, content.Permission{})
		if err != nil {
			return nil, err
		}
		if len(page) == 0 {
			break
		}
		all = append(all, page...)
		last := page[len(page)-1]
		q.AfterStarted = last.started
		q.AfterKey = digest(last.Run.Workflow, last.Run.ID)
	}
	return all, nil
}
