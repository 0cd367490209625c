package workflow

import (
	"context"
	"maps"
	"slices"
	"time"

	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

const (
	// tallyPage limits the runs of one state that a tally reads. Beyond it, the change in their number counts.
	tallyPage = 200
	// tallyKeyLength is the number of digits by which a [TallyMark] identifies a run.
	tallyKeyLength = 10
)

// TallyMark is the state of a workflow's runs at the start of a period. Its JSON is valid on every node.
type TallyMark struct {
	At     time.Time                   `json:"at,omitzero"` // by the ODB's clock; zero if there were no runs
	Counts map[odb.WorkflowState]int64 `json:"counts,omitempty"`
	// Ignored has the runs that were parked, or that an earlier version of the workflow was executing.
	Ignored []string `json:"ignored,omitempty"`
}

// Tally counts the runs that changed in a period, by their current state.
type Tally struct {
	Done, Failed, Parked, Waiting int64

	Running  int64 // includes Retrying
	Retrying int64 // a step has failed and will be repeated, or the run's steps are being undone

	// Examples has the newest run that is parked for each reason, and the newest failed one under the reason "failed".
	Examples map[string]string
}

// MarkTally starts a period for each workflow.
func (m *Runner) MarkTally(ctx context.Context, workflows []string) (map[string]TallyMark, error) {
	counts, err := m.countStates(ctx)
	if err != nil {
		return nil, err
	}
	marks := map[string]TallyMark{}
	for _, name := range workflows {
		if marks[name], err = m.markTally(ctx, name, counts[name]); err != nil {
			return nil, err
		}
	}
	return marks, nil
}

func (m *Runner) markTally(ctx context.Context, workflow string, counts map[odb.WorkflowState]int64) (TallyMark, error) {
	mark := TallyMark{Counts: counts}
	newest, err := m.cfg.Store.ListWorkflowRuns(ctx, odb.WorkflowQuery{Workflow: workflow, States: storedStates(counts), Limit: 1})
	if err != nil || len(newest) == 0 {
		return mark, err
	}
	stored, err := m.cfg.Store.ReadWorkflowRun(ctx, newest[0].Key) // only this returns the ODB's time
	if err != nil {
		return mark, err
	}
	mark.At = stored.Now
	for _, state := range []odb.WorkflowState{odb.WorkflowRunning, odb.WorkflowParked} { // the order in which a run moves
		rows, err := m.tallyRows(ctx, workflow, state, counts[state])
		if err != nil {
			return mark, err
		}
		for _, row := range rows {
			if state == odb.WorkflowParked || row.Hash != m.deployed(workflow) && !isRecovering(row) {
				mark.Ignored = append(mark.Ignored, row.Key[:tallyKeyLength])
			}
		}
	}
	return mark, nil
}

// storedStates returns the states that the counted runs can have in the ODB; see [talliedState].
func storedStates(counts map[odb.WorkflowState]int64) []odb.WorkflowState {
	states := slices.Collect(maps.Keys(counts))
	if counts[odb.WorkflowDone] > 0 && counts[odb.WorkflowFailed] == 0 {
		states = append(states, odb.WorkflowFailed)
	}
	return states
}

// TallySince counts the runs of each workflow since its mark.
func (m *Runner) TallySince(ctx context.Context, marks map[string]TallyMark) (map[string]Tally, error) {
	counts, err := m.countStates(ctx)
	if err != nil {
		return nil, err
	}
	tallies := map[string]Tally{}
	for name, mark := range marks {
		if tallies[name], err = m.tallySince(ctx, name, mark, counts[name]); err != nil {
			return nil, err
		}
	}
	return tallies, nil
}

func (m *Runner) tallySince(ctx context.Context, workflow string, mark TallyMark, counts map[odb.WorkflowState]int64) (Tally, error) {
	t, found := Tally{Examples: map[string]string{}}, map[odb.WorkflowState]int64{}
	for _, state := range tallyStates() {
		rows, err := m.tallyRows(ctx, workflow, state, counts[state])
		if err != nil {
			return t, err
		}
		for _, row := range rows {
			if mark.includes(row) {
				row.State = talliedState(row.WorkflowStatus)
				found[row.State]++
				t.note(row)
			}
		}
		if len(rows) == tallyPage {
			found[state] = max(found[state], counts[state]-mark.Counts[state])
		}
	}
	t.Done, t.Failed, t.Parked = found[odb.WorkflowDone], found[odb.WorkflowFailed], found[odb.WorkflowParked]
	t.Waiting, t.Running = found[odb.WorkflowWaiting], found[odb.WorkflowRunning]
	return t, nil
}

// TallyBefore counts the latest runs that started after start, and were done or had failed before end. Parked runs
// count only if they were parked within recent, because they accumulate until an operator repairs them.
func (m *Runner) TallyBefore(ctx context.Context, workflow string, start, end time.Time, recent time.Duration) (Tally, error) {
	states := []odb.WorkflowState{odb.WorkflowDone, odb.WorkflowFailed, odb.WorkflowParked}
	rows, err := m.cfg.Store.ListWorkflowRuns(ctx, odb.WorkflowQuery{Workflow: workflow, States: states, AfterStarted: end, Limit: tallyPage})
	var t Tally
	for _, row := range rows {
		switch {
		case row.Started.Before(start):
		case row.Reason == ReasonClosed: // its last update is the operator's
			t.Failed++
		case row.Updated.After(end):
		case talliedState(row.WorkflowStatus) == odb.WorkflowDone:
			t.Done++
		case row.State == odb.WorkflowFailed:
			t.Failed++
		case end.Sub(row.Updated) <= recent:
			t.Parked++
		}
	}
	return t, err
}

// talliedState counts a run whose approval was declined as done, because its workflow has worked as intended.
func talliedState(s odb.WorkflowStatus) odb.WorkflowState {
	if s.Reason == workflowapi.ReasonDeclined {
		return odb.WorkflowDone
	}
	return s.State
}

// tallyStates lists the states in the order in which a run moves, so that one that moves during a tally is not missed.
func tallyStates() []odb.WorkflowState {
	return []odb.WorkflowState{odb.WorkflowWaiting, odb.WorkflowRunning, odb.WorkflowParked, odb.WorkflowFailed, odb.WorkflowDone}
}

// countStates returns the number of runs by workflow and state. It omits closed runs.
func (m *Runner) countStates(ctx context.Context) (map[string]map[odb.WorkflowState]int64, error) {
	counts, err := m.cfg.Store.CountWorkflowRuns(ctx, odb.WorkflowQuery{States: tallyStates()})
	all := map[string]map[odb.WorkflowState]int64{}
	for _, c := range counts {
		if all[c.Workflow] == nil {
			all[c.Workflow] = map[odb.WorkflowState]int64{}
		}
		if c.Reason != ReasonClosed {
			all[c.Workflow][talliedState(c.WorkflowStatus)] += c.Runs
		}
	}
	return all, err
}

// tallyRows returns the newest runs in a state. count is their number a moment ago; without any, it avoids
// a scan of the many waiting or done runs of other workflows.
func (m *Runner) tallyRows(ctx context.Context, workflow string, state odb.WorkflowState, count int64) ([]odb.WorkflowRun, error) {
	if count == 0 && (state == odb.WorkflowWaiting || state == odb.WorkflowDone) {
		return nil, nil
	}
	return m.cfg.Store.ListWorkflowRuns(ctx, odb.WorkflowQuery{Workflow: workflow, States: []odb.WorkflowState{state}, Limit: tallyPage})
}

// includes reports whether a run reached its state in the period, and not by an operator's repair of an earlier failure.
func (mark TallyMark) includes(row odb.WorkflowRun) bool {
	if row.Started.After(mark.At) {
		return true
	}
	return row.Updated.After(mark.At) && row.Reason != ReasonClosed && !slices.Contains(mark.Ignored, row.Key[:tallyKeyLength])
}

// note records the details of a run that counts.
func (t *Tally) note(row odb.WorkflowRun) {
	if row.State == odb.WorkflowRunning && isRecovering(row) {
		t.Retrying++
	}
	reason := row.Reason
	if row.State == odb.WorkflowFailed {
		reason = string(row.State)
	}
	if (row.State == odb.WorkflowParked || row.State == odb.WorkflowFailed) && t.Examples[reason] == "" {
		t.Examples[reason] = row.ID
	}
}

// isRecovering reports whether a run repeats a failed step, or undoes its steps after a failure.
func isRecovering(row odb.WorkflowRun) bool {
	r := decodeHead(row, time.Time{})
	return r.Ending == odb.WorkflowFailed && !r.Declined || slices.ContainsFunc(r.Steps, func(s *step) bool { return s.Failures+s.Outages > 0 })
}
