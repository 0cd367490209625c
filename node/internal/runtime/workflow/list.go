package workflow

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

const (
	defaultPage = 100
	maxPage     = 500
)

func openStates() []odb.WorkflowState {
	return []odb.WorkflowState{odb.WorkflowRunning, odb.WorkflowWaiting, odb.WorkflowParked, odb.WorkflowPaused}
}

// List returns one page of runs, without their content.
func (m *Runner) List(ctx context.Context, q workflowapi.ListWorkflowRunsInput) (api.List[workflowapi.WorkflowRun], error) {
	out := api.List[workflowapi.WorkflowRun]{Items: []workflowapi.WorkflowRun{}}
	limit := min(cmp.Or(max(int(q.Limit), 0), defaultPage), maxPage)
	query := odb.WorkflowQuery{Workflow: q.Workflow, Step: q.Step, Reason: q.Reason, Search: q.Q, Limit: limit + 1}
	switch state := odb.WorkflowState(q.State); {
	case state == "open":
		query.States = openStates()
	case state == "overdue":
		query.OverdueBy = overdueAfter
	case state.Finished() || slices.Contains(openStates(), state):
		query.States = []odb.WorkflowState{state}
	case state != "":
		return out, odb.Errorf(odb.Invalid, "list runs", "", "the state %.50q is not running, waiting, parked, paused, done, failed, %s, open or overdue", state, odb.WorkflowCancelled)
	}
	if q.After != "" {
		var micros int64
		if _, err := fmt.Sscanf(q.After, "%d-%32s", &micros, &query.AfterKey); err != nil {
			return out, odb.Errorf(odb.Invalid, "list runs", "", "after must be the value of next from the previous page")
		}
		query.AfterStarted = time.UnixMicro(micros)
	}
	rows, err := m.cfg.Store.ListWorkflowRuns(ctx, query)
	if len(rows) > limit {
		rows = rows[:limit]
		out.Next = fmt.Sprintf("%d-%s", rows[limit-1].Started.UnixMicro(), rows[limit-1].Key)
	}
	for _, row := range rows {
		run := workflowapi.WorkflowRunDetail{WorkflowRun: m.describe(decodeHead(row, m.cfg.Now()))}
		removeContent(&run)
		out.Items = append(out.Items, run.WorkflowRun)
	}
	return out, err
}

// Workflows returns the workflows that are deployed or have runs, by name.
func (m *Runner) Workflows(ctx context.Context) ([]workflowapi.Workflow, error) {
	counts, err := m.cfg.Store.CountWorkflowRuns(ctx, odb.WorkflowQuery{})
	if err != nil {
		return nil, err
	}
	overdue, err := m.cfg.Store.CountWorkflowRuns(ctx, odb.WorkflowQuery{OverdueBy: overdueAfter})
	all := map[string]*workflowapi.Workflow{}
	named := func(name string) *workflowapi.Workflow {
		all[name] = cmp.Or(all[name], &workflowapi.Workflow{Name: name, Counts: []workflowapi.WorkflowCount{}})
		return all[name]
	}
	for _, info := range m.cfg.Services.List() {
		if info.Workflow != nil {
			w := named(info.Name)
			w.Doc, w.Hash = info.Doc, info.Hash
		}
	}
	slices.SortFunc(counts, func(a, b odb.WorkflowCount) int {
		return cmp.Or(cmp.Compare(a.State, b.State), cmp.Compare(a.Step, b.Step))
	})
	for _, c := range counts {
		w := named(c.Workflow)
		if n := len(w.Counts); n == 0 || w.Counts[n-1].State != string(c.State) || w.Counts[n-1].Step != c.Step {
			w.Counts = append(w.Counts, workflowapi.WorkflowCount{State: string(c.State), Step: c.Step})
		}
		w.Counts[len(w.Counts)-1].Runs += c.Runs
		if c.Reason == workflowapi.ReasonDeclined {
			w.Counts[len(w.Counts)-1].Declined += c.Runs
		}
		if c.Hash != w.Hash && !c.State.Finished() && c.Reason != ReasonNotStarted {
			w.Older += c.Runs
		}
	}
	for _, c := range overdue {
		named(c.Workflow).Overdue += c.Runs
	}
	out := []workflowapi.Workflow{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		out = append(out, *all[name])
	}
	return out, err
}

// Attention counts the runs that are parked or paused, and those that are overdue. Its cost does not
// depend on the number of other runs.
func (m *Runner) Attention(ctx context.Context) (stopped, overdue []odb.WorkflowCount, err error) {
	stopped, err = m.cfg.Store.CountWorkflowRuns(ctx, odb.WorkflowQuery{States: []odb.WorkflowState{odb.WorkflowParked, odb.WorkflowPaused}})
	if err == nil {
		overdue, err = m.cfg.Store.CountWorkflowRuns(ctx, odb.WorkflowQuery{OverdueBy: overdueAfter})
	}
	return stopped, overdue, err
}

// Needed counts, by service and workflow, the open runs that may call the service or that belong to it. It knows the
// names in their code and those that the newest runs at each step have used. A computed name stands for its whole package.
func (m *Runner) Needed(ctx context.Context) (map[string]map[string]int64, error) {
	ctx, cancel := context.WithTimeout(ctx, sampleTime)
	defer cancel()
	counts, err := m.openCounts(ctx)
	if err != nil {
		return nil, err
	}
	needed := map[string]map[string]int64{}
	for _, c := range counts {
		names, err := m.servicesOf(ctx, c.WorkflowStatus)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if needed[name] == nil {
				needed[name] = map[string]int64{}
			}
			needed[name][c.Workflow] += c.Runs
		}
	}
	return needed, nil
}

// openCounts returns the groups of open runs, the largest first.
func (m *Runner) openCounts(ctx context.Context) ([]odb.WorkflowCount, error) {
	counts, err := m.cfg.Store.CountWorkflowRuns(ctx, odb.WorkflowQuery{States: openStates()})
	counts = slices.DeleteFunc(counts, func(c odb.WorkflowCount) bool { return c.Reason == ReasonNotStarted })
	slices.SortStableFunc(counts, func(a, b odb.WorkflowCount) int { return cmp.Compare(b.Runs, a.Runs) })
	return counts, err
}

// queryOf selects the newest runs of a group.
func queryOf(s odb.WorkflowStatus, limit int) odb.WorkflowQuery {
	return odb.WorkflowQuery{Workflow: s.Workflow, Hash: s.Hash, Step: s.Step, Reason: s.Reason, States: []odb.WorkflowState{s.State}, Limit: limit}
}

// servicesOf returns the sorted names of a group's workflow and of the services that it may call.
func (m *Runner) servicesOf(ctx context.Context, s odb.WorkflowStatus) (names []string, err error) {
	if registry, err := m.code.get(ctx, s.Hash); err == nil { // code that cannot be loaded requests no steps
		uses, _ := registry.Uses(s.Workflow)
		for _, use := range uses {
			if use.Kind == service.UseService {
				names = append(names, use.Name)
			}
		}
		if slices.Contains(names, "") { // a computed name
			for _, info := range registry.List() {
				names = append(names, info.Name)
			}
		}
	}
	rows, err := m.cfg.Store.ListWorkflowRuns(ctx, queryOf(s, maxPage))
	for _, row := range rows {
		r := decodeHead(row, time.Time{})
		names = append(names, r.Undos...)
		for _, pending := range r.Steps {
			names = append(names, pending.Service)
		}
	}
	names = slices.DeleteFunc(append(names, s.Workflow), func(name string) bool { return name == "" })
	return slices.Compact(slices.Sorted(slices.Values(names))), err
}
