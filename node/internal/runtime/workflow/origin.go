package workflow

import (
	"cmp"
	"context"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// origin is the channel or job that started a run. Its rules for messages apply to the run's content, also
// after a rename.
type origin struct {
	Kind string `json:"kind"`
	ID   string `json:"id"`
	Name string `json:"name"`
}

// Apply activates the names of channels and jobs.
func (m *Runner) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	m.snapshot.Store(snap)
	return nil
}

func (m *Runner) originOf(c *service.Call) (o origin) {
	kinds := []string{"channel", "job"}
	if job := c.Root().Job; job != nil {
		o.Name, kinds = job.Name, kinds[1:]
	} else if c.Exchange != nil {
		o.Name = cmp.Or(c.Exchange.Channel, c.Exchange.StartedBy)
	}
	if snap := m.snapshot.Load(); snap != nil {
		for _, kind := range kinds {
			if d, ok := snap.Get(kind, o.Name); ok {
				return origin{kind, d.ID, d.Name}
			}
		}
	}
	return o
}

// currentName returns the name that an origin has now. A deleted one retains its name, so that an
// administrator can recreate it.
func (m *Runner) currentName(o origin) string {
	snap := m.snapshot.Load()
	if snap == nil || o.ID == "" {
		return o.Name
	}
	if d, _ := snap.Get(o.Kind, o.Name); d.ID != o.ID {
		for _, other := range snap.List(o.Kind) {
			if other.ID == o.ID {
				return other.Name
			}
		}
	}
	return o.Name
}

// addRule permanently hides in a run what an origin of its content hides now.
func (m *Runner) addRule(r *run, o origin) {
	if m.cfg.ContentRule != nil {
		r.mergeRule(m.cfg.ContentRule(o.Name))
	}
}

func (r *run) mergeRule(rule api.ContentRule) {
	r.Rule.Redact = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.Rule.Redact, rule.Redact))))
	r.Rule.Hidden = r.Rule.Hidden || rule.Hidden
}
