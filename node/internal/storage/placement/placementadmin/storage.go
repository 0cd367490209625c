package placementadmin

import (
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/storage/retention"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

func (h Handlers) oldestRevision(c *endpoint.Call) int64 {
	return retention.OldestRevision(h.Cluster.Nodes(c.Context()), c.Env.Now())
}

func (h Handlers) showStorage(c *endpoint.Call, _ wire.None) (odb.Storage, error) {
	keep, err := odb.ReadRetention(c.Context(), c.Env.Store)
	if err != nil {
		return odb.Storage{}, err
	}
	return c.Env.Store.Storage(c.Context(), keep, h.oldestRevision(c))
}

func setRetention(c *endpoint.Call, in wire.Body[placementapi.RetentionChange]) (odb.Retention, error) {
	keep, err := odb.ReadRetention(c.Context(), c.Env.Store)
	if err != nil {
		return odb.Retention{}, err
	}
	keep.HistoryDays = in.Body.HistoryDays
	keep.HistoryRevisions = in.Body.HistoryRevisions
	keep.AuditDays = in.Body.AuditDays
	keep.PackageVersions = in.Body.PackageVersions
	if in.Body.RunDays != nil {
		keep.RunDays = *in.Body.RunDays
	}
	if err := odb.SetRetention(c.Context(), c.Env.Store, keep); err != nil {
		return odb.Retention{}, err
	}
	c.Audit("retention set", "history_days", keep.HistoryDays, "history_revisions", keep.HistoryRevisions, "audit_days", keep.AuditDays, "package_versions", keep.PackageVersions, "run_days", keep.RunDays)
	return keep, nil
}

func (h Handlers) freeStorage(c *endpoint.Call, _ wire.None) (odb.Storage, error) {
	keep, err := odb.ReadRetention(c.Context(), c.Env.Store)
	if err != nil {
		return odb.Storage{}, err
	}
	running := h.oldestRevision(c)
	expired, err := h.pruneMessages(c, keep, running)
	if err != nil {
		return odb.Storage{}, err
	}
	done, err := c.Env.Store.Free(c.Context(), keep, running)
	if err != nil {
		return odb.Storage{}, err
	}
	for i, x := range done.Messages {
		done.Messages[i].Spare = max(0, expired[x.What]-x.Spare)
	}
	c.Audit("storage freed", "removed", done.Removed())
	return done, nil
}

// pruneMessages removes expired deduplication IDs and workflow runs. It returns how many items of each kind were
// removable before.
func (h Handlers) pruneMessages(c *endpoint.Call, keep odb.Retention, running int64) (map[string]int64, error) {
	before, err := c.Env.Store.Storage(c.Context(), keep, running)
	if err != nil {
		return nil, err
	}
	expired := map[string]int64{}
	for _, x := range before.Messages {
		expired[x.What] = x.Spare
	}
	_, err = h.Messages.Prune(c.Context())
	return expired, err
}
