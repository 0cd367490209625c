package health

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

func TestRememberedKeysWarnBeforeTheLimit(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		var facts keyFacts
		for i, step := range []struct {
			after time.Duration
			keys  int
			err   error
			want  string
		}{
			{keys: 1_499_999},
			{err: errors.New("a count that no rule reports was read again")},
			{after: keysEvery, keys: 1_500_000, want: "warning events.run"},
			{err: errors.New("no ODB"), want: ConditionRememberedKeys},
			{keys: 2_000_000, want: "critical events.run"},
			{keys: 0},
		} {
			time.Sleep(step.after)
			counts := func(context.Context) (map[string]int, error) {
				return map[string]int{"events.run": step.keys, "prices.run": 10}, step.err
			}
			e := newEvaluation("prod", new(odb.Snapshot))
			facts.read(t.Context(), &Config{KeyCounts: counts}, e.rules, true)
			e.ledger.keys = facts
			e.observeRememberedKeys()
			got := uncheckedConditions(e.gaps)
			for _, f := range e.findings {
				got = append(got, f.Severity, f.Name)
			}
			if strings.Join(got, " ") != step.want || facts.unreadable != (step.want == ConditionRememberedKeys) {
				t.Errorf("step %d: got %q from %+v; want %q", i, got, facts, step.want)
			}
		}
	})
}
