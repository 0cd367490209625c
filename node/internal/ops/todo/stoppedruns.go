package todo

import (
	"cmp"
	"context"
	"slices"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// addStoppedRuns adds the runs that are parked, paused or failed.
func (l *listing) addStoppedRuns(ctx context.Context) error {
	counts, err := l.CountRuns(ctx, odb.WorkflowParked, odb.WorkflowPaused, odb.WorkflowFailed)
	if err != nil {
		return err
	}
	handled := map[string]int{} // failed runs that need no person, by workflow
	var open []odb.WorkflowCount
	for _, c := range counts {
		if c.State == odb.WorkflowFailed && c.Reason != "" {
			handled[c.Workflow] += int(c.Runs)
			continue
		}
		if c.State != odb.WorkflowParked { // their action depends on neither
			c.Step, c.Reason = "", ""
		}
		open = append(open, c)
	}
	for _, group := range l.groupRuns(open) {
		switch group.State {
		case odb.WorkflowParked:
			err = l.addParkedRuns(ctx, group)
		case odb.WorkflowFailed:
			err = l.addFailedRuns(ctx, group, handled[group.Workflow])
		default:
			err = l.addPausedRuns(ctx, group)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// addParkedRuns omits the runs whose step waits for an operation in the list of unknown outcomes. They
// appear once that is settled.
func (l *listing) addParkedRuns(ctx context.Context, group odb.WorkflowCount) error {
	unknown, _ := l.unknown() //nolint:errcheck // addOutcomes reports it
	waiting := unknown.Runs[group.Workflow]
	runs, err := l.readRuns(ctx, group, len(waiting))
	if err != nil {
		return err
	}
	own := slices.DeleteFunc(slices.Clone(runs), func(r workflowapi.WorkflowRun) bool { return waiting[r.ID] })
	if len(own) == 0 {
		return nil
	}
	item := itemOfRuns(group, todoapi.KindParkedRun, parkedAction(group))
	item.Count = max(item.Count-int64(len(runs)-len(own)), int64(len(own)))
	item.Reason = group.Reason
	item.Runs = listedRuns(own)
	item.NotDeployed = l.needsNewName(item)
	if item.Action == todoapi.ActionFix {
		item.Role = odb.Developer
	}
	l.add(item, "")
	return nil
}

func parkedAction(group odb.WorkflowCount) string {
	switch {
	case group.Step == "": // the workflow's function cannot continue
		return todoapi.ActionFix
	case group.Reason == workflowapi.ParkedUnknown, group.Reason == workflowapi.ParkedTooLarge:
		return todoapi.ActionSettle
	}
	return todoapi.ActionRetry
}

func (l *listing) addFailedRuns(ctx context.Context, group odb.WorkflowCount, handled int) error {
	runs, err := l.readFailedRuns(ctx, group, handled)
	if err != nil {
		return err
	}
	item := itemOfRuns(group, todoapi.KindFailedRuns, todoapi.ActionRerun)
	item.Runs = listedRuns(runs)
	item.NotDeployed = l.needsNewName(item)
	restored, restoreErr := l.RestoredAt(ctx)
	item.Restored = item.Since.Before(restored)
	if len(item.Runs) > 0 {
		item.Runs[0].Problem, err = l.errorOfRun(ctx, group.Workflow, item.Runs[0].ID)
	}
	l.add(item, "")
	return cmp.Or(restoreErr, err)
}

// readFailedRuns returns the newest failed runs of a group that need a person. handled others can precede them.
func (l *listing) readFailedRuns(ctx context.Context, group odb.WorkflowCount, handled int) (runs []workflowapi.WorkflowRun, _ error) {
	const maxPages = 20
	q := workflowapi.ListWorkflowRunsInput{Workflow: group.Workflow, State: string(group.State), Limit: wire.Limit(min(todoapi.MaxEntries+handled, maxRunsRead))}
	for range maxPages {
		page, err := l.ListRuns(ctx, q)
		if err != nil {
			return nil, err
		}
		runs = append(runs, slices.DeleteFunc(page.Items, func(r workflowapi.WorkflowRun) bool { return r.Reason != "" })...)
		if page.Next == "" || int64(len(runs)) >= min(group.Runs, todoapi.MaxEntries) {
			break
		}
		q.After = page.Next
	}
	return runs, nil
}

// errorOfRun returns why a run has failed, or "" if it was rerun or deleted meanwhile.
func (l *listing) errorOfRun(ctx context.Context, workflow, id string) (string, error) {
	run, err := l.ShowRun(ctx, workflow, id, content.Permission{})
	switch {
	case odb.KindOf(err) == odb.NotFound:
		return "", nil
	case err != nil || run.Error == nil:
		return "", err
	}
	return run.Error.Message, nil
}

// needsNewName reports whether an item's runs can continue only under another workflow's name.
func (l *listing) needsNewName(item todoapi.TodoItem) bool {
	_, deployed := l.Snapshot().Get("service", item.Service)
	return !deployed && slices.ContainsFunc(item.Runs, func(r todoapi.TodoRun) bool { return slices.Contains(r.Actions, workflowapi.RunMigrate) })
}

func (l *listing) addPausedRuns(ctx context.Context, group odb.WorkflowCount) error {
	runs, err := l.readRuns(ctx, group, 0)
	if err != nil {
		return err
	}
	item := itemOfRuns(group, todoapi.KindPaused, todoapi.ActionResume)
	item.Reason = todoapi.PausedRuns
	item.Runs = listedRuns(runs)
	l.add(item, "")
	return nil
}

// readRuns returns the newest runs of a group, with up to extra more than an item lists.
func (l *listing) readRuns(ctx context.Context, group odb.WorkflowCount, extra int) ([]workflowapi.WorkflowRun, error) {
	page, err := l.ListRuns(ctx, workflowapi.ListWorkflowRunsInput{
		Workflow: group.Workflow,
		State:    string(group.State),
		Step:     group.Step,
		Reason:   group.Reason,
		Limit:    wire.Limit(min(todoapi.MaxEntries+extra, maxRunsRead)),
	})
	if group.State == odb.WorkflowParked { // an empty step does not restrict the query
		page.Items = slices.DeleteFunc(page.Items, func(r workflowapi.WorkflowRun) bool { return r.Step != group.Step })
	}
	return page.Items, err
}

func listedRuns(runs []workflowapi.WorkflowRun) (out []todoapi.TodoRun) {
	for _, r := range runs[:min(len(runs), todoapi.MaxEntries)] {
		out = append(out, todoapi.TodoRun{
			ID:      r.ID,
			Version: r.Version,
			Since:   r.Updated,
			Problem: r.Problem,
			Actions: r.Actions,
		})
	}
	return out
}
