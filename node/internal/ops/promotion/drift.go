package promotion

import (
	"slices"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// Drift compares the configuration with its origins.
func (m *Manager) Drift(c *endpoint.Call) (promotionapi.DriftReport, error) {
	snap, err := c.Env.Newest(c.Context())
	if err != nil {
		return promotionapi.DriftReport{}, err
	}
	journal, err := project.ReadJournal(c.Context(), m.Changes.Origins)
	if err != nil {
		return promotionapi.DriftReport{}, err
	}
	out := localChanges(snap, journal.At(snap.Revision()))
	project.History(c.Env.Store.History).AttributeDrift(c.Context(), journal, out.Items)
	reverted, reapplied := journal.Undone()
	return promotionapi.DriftReport{Drift: out, Reverted: reverted, Reapplied: reapplied}, nil
}

// localChanges omits what was retained when a source's only promotion was reverted. Its origin
// remains only so that the next promotion recognizes it.
func localChanges(snap *odb.Snapshot, origins merge.Origins) promotionapi.Drift {
	out := merge.Drift(snap, origins)
	out.Items = slices.DeleteFunc(out.Items, func(item promotionapi.DriftItem) bool { return origins.Latest(item.Source).ID == "" })
	return out
}
