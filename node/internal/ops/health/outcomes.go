package health

import (
	"context"
	"fmt"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/runtime/outcomes"
	outcomeswire "signalbox.internal/node/wire/outcomes"
)

// outcomeFacts counts the unknown outcomes.
type outcomeFacts struct {
	byService  map[string]int64 // records of earlier releases have no service
	unreadable bool
}

func readOutcomes(ctx context.Context, cfg *Config, readable bool) outcomeFacts {
	if !readable || cfg.Outcomes == nil {
		return outcomeFacts{unreadable: !readable}
	}
	lost, err := cfg.Outcomes.List(ctx, outcomeswire.ListOnceInput{Lost: true, Limit: outcomes.MaxLost})
	facts := outcomeFacts{byService: map[string]int64{}, unreadable: err != nil}
	for _, r := range lost.Items {
		facts.byService[r.Service]++
	}
	return facts
}

// observeOutcomes reports the operations that wait for an operator's decision.
func (e *evaluation) observeOutcomes() {
	if e.ledger.outcomes.unreadable {
		e.skip(odbUnreadable, api.ConditionUnknownOutcome)
		return
	}
	for name, n := range e.ledger.outcomes.byService {
		kind, subject := "service", "Service"
		if name == "" {
			kind, subject, name = kindCluster, "Cluster", e.cluster
		}
		o := observe(api.ConditionUnknownOutcome, kind, name, fmt.Sprintf("%s %s has %s.", subject, name, plural(n, "unknown outcome")))
		o.Value, o.Detail = float64(n), "check in the remote system whether each operation happened, then record the decision; signalbox once list --lost lists them"
		e.add(o)
	}
}
