package health

import (
	"context"
	"fmt"
	"time"

	"signalbox.internal/node/wire/healthapi"
)

// outcomeFacts counts the unknown outcomes.
type outcomeFacts struct {
	byService  map[string]int64 // records of earlier releases have no service
	unreadable bool
}

// reusePerOutcome is how long each unknown outcome delays the next count.
const reusePerOutcome = 3 * time.Millisecond

func (l *ledger) readOutcomes(ctx context.Context, cfg *Config, readable bool) outcomeFacts {
	if !readable || cfg.Outcomes == nil {
		return outcomeFacts{unreadable: !readable}
	}
	byService, err := l.outcomeCount.get(func() (map[string]int64, time.Duration, error) {
		counts, err := cfg.Outcomes.CountUnknown(ctx)
		var reuse time.Duration
		for _, n := range counts {
			reuse += time.Duration(n) * reusePerOutcome
		}
		return counts, reuse, err
	})
	return outcomeFacts{byService: byService, unreadable: err != nil}
}

// observeOutcomes reports the operations that wait for an operator's decision.
func (e *evaluation) observeOutcomes() {
	if e.ledger.outcomes.unreadable {
		e.skip(odbUnreadable, healthapi.ConditionUnknownOutcome)
		return
	}
	for name, n := range e.ledger.outcomes.byService {
		kind, subject := "service", "Service"
		if name == "" {
			kind, subject, name = kindCluster, "Cluster", e.cluster
		}
		o := observe(healthapi.ConditionUnknownOutcome, kind, name, fmt.Sprintf("%s %s has %s.", subject, name, plural(n, "unknown outcome")))
		o.Value, o.Detail = float64(n), "check in the remote system whether each operation happened, then record the decision; signalbox once list --lost lists them"
		e.add(o)
	}
}
