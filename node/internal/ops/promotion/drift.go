package promotion

import (
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/project"
)

// Drift compares the configuration with its origins.
func (m *Manager) Drift(c *endpoint.Call) (api.Drift, error) {
	snap, err := c.Env.Newest(c.Context())
	if err != nil {
		return api.Drift{}, err
	}
	journal, err := project.ReadJournal(c.Context(), m.Changes.Origins)
	if err != nil {
		return api.Drift{}, err
	}
	out := merge.Drift(snap, journal.At(snap.Revision()))
	project.History(c.Env.Store.History).AttributeDrift(c.Context(), journal, out.Items)
	return out, nil
}
