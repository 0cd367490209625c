package todo

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/internal/runtime/workflow"
	todowire "signalbox.internal/node/wire/todo"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// addApprovals adds one item for each workflow and set of signals.
func (l *listing) addApprovals(ctx context.Context) error {
	counts, err := l.CountRuns(ctx, odb.WorkflowWaiting)
	if err != nil {
		return err
	}
	counts = slices.DeleteFunc(counts, func(c odb.WorkflowCount) bool { return c.Reason != workflow.ReasonApproval })
	var total int64
	for _, c := range counts {
		total += c.Runs
	}
	if total == 0 {
		return nil
	}
	// A query scans the waiting runs until it has reached its limit, so all groups share one.
	newest, err := l.Approvals(ctx, odb.WorkflowQuery{Limit: int(min(total, maxRunsRead))}, l.permission)
	if err != nil {
		return err
	}
	for _, group := range l.groupRuns(counts) {
		found := slices.DeleteFunc(slices.Clone(newest), func(a workflow.Approval) bool { return !belongsTo(a, group) })
		if int64(len(found)) < group.Runs {
			oldest, err := l.oldestApprovals(ctx, group)
			if err != nil {
				return err
			}
			found = append(found, oldest...)
		}
		l.add(l.itemOfApprovals(group, found), "")
	}
	return nil
}

func belongsTo(a workflow.Approval, group odb.WorkflowCount) bool {
	return a.Run.Workflow == group.Workflow && textlimit.Prefix(strings.Join(a.Signals, ","), odb.MaxWorkflowName) == group.Step
}

// oldestApprovals reads runs that had started when the group's oldest wait began. The ODB cannot list runs
// in ascending order.
func (l *listing) oldestApprovals(ctx context.Context, group odb.WorkflowCount) ([]workflow.Approval, error) {
	return l.Approvals(ctx, odb.WorkflowQuery{
		Workflow:     group.Workflow,
		Step:         group.Step,
		AfterStarted: group.Oldest.Add(time.Microsecond),
		Limit:        maxRunsRead,
	}, l.permission)
}

// itemOfApprovals lists the most urgent of found, which can have a run twice.
func (l *listing) itemOfApprovals(group odb.WorkflowCount, found []workflow.Approval) todowire.TodoItem {
	slices.SortFunc(found, func(a, b workflow.Approval) int {
		return cmp.Or(compareDeadlines(a.Due, b.Due), a.Since.Compare(b.Since), cmp.Compare(a.Run.ID, b.Run.ID))
	})
	found = slices.CompactFunc(found, func(a, b workflow.Approval) bool { return a.Run.ID == b.Run.ID })
	item := itemOfRuns(group, todowire.KindApproval, todowire.ActionApprove)
	for _, a := range found {
		item.Since = instant.Earliest(item.Since, a.Since)
		item.Due = instant.Earliest(item.Due, a.Due)
		if len(item.Runs) < todowire.MaxEntries {
			item.Runs = append(item.Runs, todowire.TodoRun{
				ID:      a.Run.ID,
				Version: a.Run.Version,
				Since:   a.Since,
				Due:     a.Due,
				Signals: a.Signals,
				Ask:     l.Mask(a.Text),
			})
		}
	}
	return item
}
