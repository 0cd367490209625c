package promotion

import (
	"context"
	"errors"
	"strings"
	"testing"

	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/runtime/pipeline/ledger"
	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/wire/promotionapi"
)

var errUnreadable = errors.New("no quorum")

type unreadableStores struct{ Workflows }

func (unreadableStores) TallySince(context.Context, map[string]workflow.TallyMark) (map[string]workflow.Tally, error) {
	return nil, errUnreadable
}

func (unreadableStores) Tallies(context.Context, []string) (map[string]ledger.Tally, error) {
	return nil, errUnreadable
}

func TestUnreadableWorkIsIncomplete(t *testing.T) {
	t.Parallel()
	m := &Manager{Workflows: unreadableStores{}, Records: unreadableStores{}}
	first := checkpoint{Work: workMarks{Runs: map[string]workflow.TallyMark{"w": {}}, Records: map[string]ledger.TallyMark{"i": {}}}}
	r := project.Readings{Second: map[string]promotionapi.CallOutcomes{}}
	for _, err := range []error{m.countRuns(t.Context(), first.Work, &r), m.countRecords(t.Context(), first, true, &r)} {
		if got := unreadableWork(err); !strings.Contains(got, "no quorum") {
			t.Errorf("got %q, want the store's error", got)
		}
	}
	keys := []string{"service/s", "workflow/w", "integration/i"}
	if got := first.Work.unmarked(keys); got != "" {
		t.Errorf("a complete checkpoint: got %q", got)
	}
	if got := (workMarks{}).unmarked(keys); !strings.Contains(got, "workflow/w") {
		t.Errorf("a checkpoint without marks: got %q, want it to name the workflow", got)
	}
}

func TestWaitingRunsHideNoFailures(t *testing.T) {
	t.Parallel()
	if got := runOutcomes(workflow.Tally{Waiting: 100, Failed: 5}); got != (promotionapi.CallOutcomes{Rejected: 5}) {
		t.Errorf("with failed runs: got %+v", got)
	}
	if got := runOutcomes(workflow.Tally{Waiting: 100}); got != (promotionapi.CallOutcomes{Succeeded: 100}) {
		t.Errorf("with only waiting runs: got %+v", got)
	}
}
