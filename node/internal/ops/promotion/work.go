package promotion

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/runtime/pipeline/ledger"
	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	workflowPrefix    = promotionapi.KindWorkflow + "/"
	integrationPrefix = promotionapi.KindIntegration + "/"
)

// Workflows counts workflow runs; [workflow.Runner] implements it.
type Workflows interface {
	Needed(ctx context.Context) (map[string]map[string]int64, error)
	MarkTally(ctx context.Context, workflows []string) (map[string]workflow.TallyMark, error)
	TallySince(ctx context.Context, marks map[string]workflow.TallyMark) (map[string]workflow.Tally, error)
	TallyBefore(ctx context.Context, workflow string, start, end time.Time, recent time.Duration) (workflow.Tally, error)
}

// Records counts the records of integrations; [ledger.Ledger] implements it.
type Records interface {
	Tallies(ctx context.Context, names []string) (map[string]ledger.Tally, error)
}

// workMarks is the part of a [checkpoint] for workflows and integrations, by name.
type workMarks struct {
	Runs    map[string]workflow.TallyMark `json:"runs,omitempty"`
	Records map[string]ledger.TallyMark   `json:"records,omitempty"`
	Problem string                        `json:"problem,omitempty"` // why they are incomplete
}

// listWork returns the workflows and integrations. With an error, it returns those that it could read.
func (m *Manager) listWork(ctx context.Context, snap *odb.Snapshot) (project.Work, error) {
	work := project.Work{}
	for _, info := range m.Changes.Code.Services.List() {
		if info.Workflow != nil {
			work[workflowPrefix+info.Name] = []string{"service/" + info.Name}
		}
	}
	needed, errRuns := m.Workflows.Needed(ctx) // open runs can have code that is no longer deployed
	for service, workflows := range needed {
		for name := range workflows {
			work[workflowPrefix+name] = append(work[workflowPrefix+name], "service/"+service)
		}
	}
	all, errPackages := m.Inventory.List(ctx, snap, m.Changes.Code.Deployer)
	for _, in := range all {
		for _, service := range in.Services {
			work[integrationPrefix+in.Name] = append(work[integrationPrefix+in.Name], service.Key())
		}
	}
	return work, errors.Join(errRuns, errPackages)
}

// unreadableWork is the reason why a verification is incomplete after an error; empty without one.
func unreadableWork(err error) string {
	if err == nil {
		return ""
	}
	return fmt.Sprintf("cannot count workflow runs and integration records: %v; check signalbox status and verify again", err)
}

// namesOf returns the names in the keys that have a prefix.
func namesOf(keys []string, prefix string) (names []string) {
	for _, key := range keys {
		if name, found := strings.CutPrefix(key, prefix); found {
			names = append(names, name)
		}
	}
	return names
}

// markRuns adds the baselines and marks of the affected workflows to a checkpoint.
func (m *Manager) markRuns(ctx context.Context, s *project.Scope, first *checkpoint) (err error) {
	names := namesOf(s.Keys(), workflowPrefix)
	if len(names) == 0 {
		return nil
	}
	marks, err := m.Workflows.MarkTally(ctx, names)
	if err != nil {
		return err
	}
	for _, name := range names {
		first.Baseline[workflowPrefix+name], err = s.WorkBaseline(workflowPrefix+name, func(start, end time.Time) (promotionapi.CallOutcomes, error) {
			t, err := m.Workflows.TallyBefore(ctx, name, start, end, project.BaselinePeriod)
			return runOutcomes(t), err
		})
		if err != nil {
			return err
		}
	}
	first.Work.Runs = marks
	return nil
}

// markRecords adds the baselines and marks of the affected integrations to a checkpoint.
func (m *Manager) markRecords(ctx context.Context, s *project.Scope, first *checkpoint) error {
	names := namesOf(s.Keys(), integrationPrefix)
	if len(names) == 0 {
		return nil
	}
	tallies, err := m.Records.Tallies(ctx, names)
	if err != nil {
		return err
	}
	first.Work.Records = map[string]ledger.TallyMark{}
	for name, t := range tallies {
		key := integrationPrefix + name
		wasBusy := slices.ContainsFunc(s.Work[key], func(service string) bool { return first.Baseline[service].Succeeded > 0 })
		first.Baseline[key], err = s.WorkBaseline(key, func(start, end time.Time) (promotionapi.CallOutcomes, error) {
			counts := t.Between(start, end)
			if counts.Read == 0 && wasBusy && start.IsZero() { // later runs have displaced all earlier ones
				counts = t.Unlisted()
			}
			return recordOutcomes(counts), nil
		})
		if err != nil {
			return err
		}
		first.Work.Records[name] = t.Mark()
	}
	return nil
}

// countRuns adds the workflow runs since a checkpoint to the second reading.
func (m *Manager) countRuns(ctx context.Context, marks workMarks, r *project.Readings) error {
	if len(marks.Runs) == 0 {
		return nil
	}
	tallies, err := m.Workflows.TallySince(ctx, marks.Runs)
	r.Runs = map[string]project.Runs{}
	for name, t := range tallies {
		r.Second[workflowPrefix+name] = runOutcomes(t)
		r.Runs[workflowPrefix+name] = project.Runs{Running: t.Running, Retrying: t.Retrying, Examples: t.Examples}
	}
	return err
}

// countRecords adds the records since a checkpoint to the second reading. The final one waits until
// the other nodes have stored the records of the calls that it has counted.
func (m *Manager) countRecords(ctx context.Context, first checkpoint, final bool, r *project.Readings) error {
	if len(first.Work.Records) == 0 {
		return nil
	}
	if final && len(first.Started) > 1 && !backoff.Sleep(ctx, ledger.TallyDelay) {
		return ctx.Err()
	}
	tallies, err := m.Records.Tallies(ctx, slices.Collect(maps.Keys(first.Work.Records)))
	for name, t := range tallies {
		r.Second[integrationPrefix+name] = recordOutcomes(t.Since(first.Work.Records[name]))
	}
	return err
}

// unmarked names a workflow or an integration that a checkpoint does not count; empty if there is none.
func (w workMarks) unmarked(keys []string) string {
	for _, key := range keys {
		kind, name, _ := strings.Cut(key, "/")
		_, hasRuns := w.Runs[name]
		_, hasRecords := w.Records[name]
		if kind == promotionapi.KindWorkflow && !hasRuns || kind == promotionapi.KindIntegration && !hasRecords {
			return key + " was not counted from the start; verify again"
		}
	}
	return ""
}

// runOutcomes counts waiting runs as successes only if none has ended, because many would hide a few failures.
func runOutcomes(t workflow.Tally) promotionapi.CallOutcomes {
	if t.Done+t.Failed == 0 {
		return promotionapi.CallOutcomes{Succeeded: t.Waiting, Failed: t.Parked}
	}
	return promotionapi.CallOutcomes{Succeeded: t.Done, Failed: t.Parked, Rejected: t.Failed}
}

// recordOutcomes omits the records for which a check has asked for an approval.
func recordOutcomes(c integrationapi.Counts) promotionapi.CallOutcomes {
	return promotionapi.CallOutcomes{Succeeded: c.Written + c.Skipped, Rejected: c.Faulty()}
}
