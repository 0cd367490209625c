package alerts

import (
	"maps"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/ops/health"
	"signalbox.internal/odb"
)

// results holds the latest attempt of each notifier on this node, including tests, for the health
// model. The zero value is ready for use. It is safe for concurrent use.
type results struct {
	mu  sync.Mutex
	all map[string]health.Delivery // by the notifier's definition ID
}

func (r *results) note(n notifier, err error, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	latest := health.Delivery{Notifier: n.ID, Version: n.Version, At: now}
	if err != nil {
		latest.Error, latest.Cause = truncate(err.Error()), failure.Classify(err)
	}
	if r.all == nil {
		r.all = map[string]health.Delivery{}
	}
	r.all[n.ID] = latest
}

// Deliveries returns this node's latest attempt for each notifier. It forgets the attempts of
// notifiers that were changed or deleted since.
func (m *Manager) Deliveries() []health.Delivery {
	versions := map[string]int64{}
	for _, n := range odb.Each[*odb.NotifierSpec](m.cfg.Snapshot()) {
		versions[n.ID] = n.Version
	}
	m.results.mu.Lock()
	defer m.results.mu.Unlock()
	maps.DeleteFunc(m.results.all, func(id string, d health.Delivery) bool { return versions[id] != d.Version })
	return slices.Collect(maps.Values(m.results.all))
}
