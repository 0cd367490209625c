package health

import (
	"context"
	"errors"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

func TestDecisionsAreOneDelayedFinding(t *testing.T) {
	t.Parallel()
	oldest := time.Now().Add(-time.Minute)
	facts := decisionFacts{items: []todoapi.TodoItem{
		{Kind: todoapi.KindNotRemoved, Subject: "stock", Service: "stock.run", Since: time.Now()},
		{Kind: todoapi.KindUnconfirmedKeys, Subject: "stock", Service: "stock.run", Since: oldest},
	}}
	for snap, upgrading := range map[*odb.Snapshot]bool{new(odb.Snapshot): false, new(odb.Snapshot).Unmigrated(nil): true} {
		e := newEvaluation("prod", snap)
		e.decisions = facts
		e.observeDecisions()
		if len(e.findings) != 1 {
			t.Fatalf("got %+v, want one finding", e.findings)
		}
		if f := e.findings[0]; !f.Since.Equal(oldest) || f.ForSeconds != 300 || f.NoAlert != upgrading {
			t.Errorf("got %+v, want the oldest time, a delay, and no alert only during an upgrade (%t)", f, upgrading)
		}
	}
}

func TestDecisionsAreReusedUntilAChange(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		var reader decisionReader
		var changed time.Time
		for i, step := range []struct {
			after          time.Duration
			changes, reads bool
			err            error
		}{
			{reads: true},
			{after: 4 * time.Second},
			{after: 2 * time.Second, reads: true},
			{changes: true, reads: true, err: errors.New("no ODB")},
			{reads: true},
			{},
		} {
			time.Sleep(step.after)
			if step.changes {
				changed = time.Now()
			}
			wasRead := false
			cfg := &Config{ODB: func() statusapi.Part { return statusapi.Part{State: "up"} }}
			cfg.Decisions = func(context.Context) ([]todoapi.TodoItem, error) {
				wasRead = true
				time.Sleep(50 * time.Millisecond)
				return nil, step.err
			}
			e := newEvaluation("prod", new(odb.Snapshot))
			e.decisions = reader.read(t.Context(), cfg, changed)
			e.observeDecisions()
			why := WhyUnchecked(e.gaps, healthapi.ConditionDecisionNeeded, "service/stock.run")
			if wasRead != step.reads || (why != "") != (step.err != nil) {
				t.Errorf("step %d: read %t, unchecked %q; want %+v", i, wasRead, why, step)
			}
		}
	})
}
