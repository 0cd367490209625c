package health

import (
	"context"
	"fmt"
	"strings"
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/todoapi"
)

// decisionReuse is how many times longer than their reading took the items are reused.
const decisionReuse = 100

// decisionDetails describes the kinds of items that [Config.Decisions] returns.
var decisionDetails = map[string]string{
	todoapi.KindNotRemoved:      "its mirror may have rows that its source lacks",
	todoapi.KindUnconfirmedKeys: "it skips records that its targets may not have",
	todoapi.KindAffectedInputs:  "its targets may have the values of another version",
}

type decisionFacts struct {
	items      []todoapi.TodoItem
	incomplete bool
}

// decisionReader reads the items of To do that say that an integration's targets may have wrong data.
type decisionReader struct {
	items  recount[[]todoapi.TodoItem]
	readAt time.Time
}

// read reuses no items from before the time changed.
func (r *decisionReader) read(ctx context.Context, cfg *Config, changed time.Time) decisionFacts {
	if !cfg.isODBReadable() {
		return decisionFacts{incomplete: true}
	}
	if cfg.Decisions == nil {
		return decisionFacts{}
	}
	if changed.After(r.readAt) {
		r.items.until = time.Time{}
	}
	items, err := r.items.get(func() ([]todoapi.TodoItem, time.Duration, error) {
		r.readAt = time.Now()
		items, err := cfg.Decisions(ctx)
		return items, decisionReuse * time.Since(r.readAt), err
	})
	return decisionFacts{items: items, incomplete: err != nil}
}

// observeDecisions reports each integration once, since its oldest item.
func (e *evaluation) observeDecisions() {
	if e.decisions.incomplete {
		e.skip(odbUnreadable, healthapi.ConditionDecisionNeeded)
	}
	byService := map[string][]todoapi.TodoItem{}
	for _, item := range e.decisions.items {
		byService[item.Service] = append(byService[item.Service], item)
	}
	for name, items := range byService {
		message := fmt.Sprintf("The targets of integration %s may have wrong data.", items[0].Subject)
		o := observe(healthapi.ConditionDecisionNeeded, "service", name, message)
		var details []string
		for _, item := range items {
			o.Since = instant.Earliest(o.Since, item.Since)
			details = append(details, decisionDetails[item.Kind])
		}
		o.Detail = strings.Join(details, "; ") + "; signalbox todo lists the choices"
		o.NoAlert = e.snap.IsUnmigrated() // a node of the previous release would announce a recovery
		e.add(o)
	}
}
