package health

import (
	"context"
	"fmt"
	"time"

	keystore "signalbox.internal/node/internal/runtime/pipeline/memory"
)

// ConditionRememberedKeys is the condition of a service whose integration remembers many keys. Its value is a percentage
// of the limit.
const ConditionRememberedKeys = "remembered_keys"

// keysEvery is how often counts that no rule reports are read again.
const keysEvery = time.Minute

type keyFacts struct {
	byService  map[string]int
	readAt     time.Time
	unreadable bool
}

// read retains the last counts while the ODB is unavailable.
func (f *keyFacts) read(ctx context.Context, cfg *Config, rules ruleSet, readable bool) {
	f.unreadable = !readable
	if !readable || cfg.KeyCounts == nil || time.Since(f.readAt) < keysEvery && !f.areReported(rules) {
		return
	}
	counts, err := cfg.KeyCounts(ctx)
	f.unreadable = err != nil
	if err == nil {
		f.byService, f.readAt = counts, time.Now()
	}
}

func (f *keyFacts) areReported(rules ruleSet) bool {
	for name, keys := range f.byService {
		if rules.reports(rememberedKeys(name, keys)) {
			return true
		}
	}
	return false
}

func (e *evaluation) observeRememberedKeys() {
	if facts := e.ledger.keys; facts.unreadable && facts.areReported(e.rules) {
		e.skip(odbUnreadable, ConditionRememberedKeys)
		return
	}
	for name, keys := range e.ledger.keys.byService {
		e.add(rememberedKeys(name, keys))
	}
}

func rememberedKeys(service string, keys int) observation {
	o := observe(ConditionRememberedKeys, "service", service, fmt.Sprintf("Service %s remembers %d of at most %d keys.", service, keys, keystore.MaxKeys))
	o.Detail = "at the limit, records with new keys are rejected; set or shorten forget_after in the step changed, or run signalbox integrations forget"
	o.Value = float64(100*int64(keys)) / keystore.MaxKeys
	o.critical = keys >= keystore.MaxKeys
	return o
}
