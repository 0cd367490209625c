package todo

import (
	"cmp"
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// addApprovals adds one item for each workflow and set of signals.
func (l *listing) addApprovals(ctx context.Context) error {
	counts, err := l.CountRuns(ctx, odb.WorkflowWaiting)
	if err != nil {
		return err
	}
	counts = slices.DeleteFunc(counts, func(c odb.WorkflowCount) bool { return c.Reason != workflow.ReasonApproval })
	for _, group := range l.groupRuns(counts) {
		var found []workflow.Approval
		for _, q := range approvalQueries(group, counts) {
			some, err := l.Approvals(ctx, q, l.permission)
			if err != nil {
				return err
			}
			found = append(found, some...)
		}
		l.add(l.itemOfApprovals(group, found), "")
	}
	return nil
}

// approvalQueries returns the queries for a group's runs. counts has the versions of their code.
func approvalQueries(group odb.WorkflowCount, counts []odb.WorkflowCount) (queries []odb.WorkflowQuery) {
	q := odb.WorkflowQuery{Workflow: group.Workflow, Step: group.Step, Limit: int(min(group.Runs, maxRunsRead))}
	if group.Runs > maxRunsRead {
		// The ODB cannot list in ascending order, so the oldest are those that had started when the first wait began.
		oldest := q
		oldest.AfterStarted = group.Oldest.Add(time.Microsecond)
		return []odb.WorkflowQuery{q, oldest}
	}
	for _, c := range counts {
		if c.Workflow == group.Workflow && c.Step == group.Step {
			q.Hash = c.Hash // with it, the ODB reads no other waiting runs
			queries = append(queries, q)
		}
	}
	return queries
}

// itemOfApprovals lists the most urgent of found, which can have a run twice.
func (l *listing) itemOfApprovals(group odb.WorkflowCount, found []workflow.Approval) todoapi.TodoItem {
	slices.SortFunc(found, func(a, b workflow.Approval) int {
		return cmp.Or(compareDeadlines(a.Due, b.Due), a.Since.Compare(b.Since), cmp.Compare(a.Run.ID, b.Run.ID))
	})
	found = slices.CompactFunc(found, func(a, b workflow.Approval) bool { return a.Run.ID == b.Run.ID })
	item := itemOfRuns(group, todoapi.KindApproval, todoapi.ActionApprove)
	for _, a := range found {
		item.Since = instant.Earliest(item.Since, a.Since)
		item.Due = instant.Earliest(item.Due, a.Due)
		if len(item.Runs) < todoapi.MaxEntries {
			item.Runs = append(item.Runs, todoapi.TodoRun{
				ID:       a.Run.ID,
				Version:  a.Run.Version,
				Since:    a.Since,
				Due:      a.Due,
				Signals:  a.Signals,
				NeedData: a.NeedData,
				Ask:      l.Mask(a.Text),
			})
		}
	}
	return item
}
