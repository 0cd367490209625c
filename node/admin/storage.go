package admin

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func (a *API) storageRoutes() []route {
	return []route{
		{method: http.MethodGet, path: "/odb/storage", role: odb.Admin, id: "showStorage", timeout: 5 * time.Minute, answer: odb.Storage{}, handle: a.showStorage, summary: "Get the ODB's retained history, its approximate size, and the unused data that the retention policy allows to be removed."},
		{method: http.MethodPut, path: "/odb/storage", effect: destructive, role: odb.Admin, id: "setRetention", body: api.RetentionChange{}, answer: odb.Retention{}, handle: a.setRetention, summary: "Set the ODB's retention policy. Nodes remove expired data automatically every hour."},
		{method: http.MethodPost, path: "/odb/storage/free", effect: destructive, role: odb.Admin, id: "freeStorage", timeout: time.Hour, answer: odb.Storage{}, handle: a.freeStorage, summary: "Remove expired data now. The response's spare fields report what was removed. Packages needed by a definition, a retained revision or a node are kept."},
	}
}

// heardLately is how long ago a node that does not answer may have been heard and
// still count as running.
const heardLately = 24 * time.Hour

// Running returns the lowest revision that a node runs; 0 when none is known.
func Running(nodes []api.Node, now time.Time) int64 {
	var least int64
	for _, n := range nodes {
		runs := n.State == "up" || now.Sub(n.Heard) < heardLately
		if runs && n.Revision > 0 && (least == 0 || n.Revision < least) {
			least = n.Revision
		}
	}
	return least
}

func (a *API) showStorage(c *endpoint.Call) (any, error) {
	keep, err := odb.ReadRetention(c.Context(), a.cfg.Store)
	if err != nil {
		return nil, err
	}
	return a.cfg.Store.Storage(c.Context(), keep, Running(a.cfg.Cluster.Nodes(c.Context()), a.cfg.Now()))
}

func (a *API) setRetention(c *endpoint.Call) (any, error) {
	in, err := decode[api.RetentionChange](c)
	if err != nil {
		return nil, err
	}
	keep, err := odb.ReadRetention(c.Context(), a.cfg.Store)
	if err != nil {
		return nil, err
	}
	keep.HistoryDays, keep.HistoryRevisions, keep.AuditDays, keep.PackageVersions = in.HistoryDays, in.HistoryRevisions, in.AuditDays, in.PackageVersions
	if in.RunDays != nil {
		keep.RunDays = *in.RunDays
	}
	if err := odb.SetRetention(c.Context(), a.cfg.Store, keep); err != nil {
		return nil, err
	}
	c.Audit("retention set", "history_days", keep.HistoryDays, "history_revisions", keep.HistoryRevisions, "audit_days", keep.AuditDays, "package_versions", keep.PackageVersions, "run_days", keep.RunDays)
	return keep, nil
}

func (a *API) freeStorage(c *endpoint.Call) (any, error) {
	keep, err := odb.ReadRetention(c.Context(), a.cfg.Store)
	if err != nil {
		return nil, err
	}
	running := Running(a.cfg.Cluster.Nodes(c.Context()), a.cfg.Now())
	expired, err := a.pruneMessages(c.Context(), keep, running)
	if err != nil {
		return nil, err
	}
	done, err := a.cfg.Store.Free(c.Context(), keep, running)
	if err != nil {
		return nil, err
	}
	for i, x := range done.Messages {
		done.Messages[i].Spare = max(0, expired[x.What]-x.Spare)
	}
	c.Audit("storage freed", "removed", done.Removed())
	return done, nil
}

// pruneMessages removes expired deduplication IDs and workflow runs. It returns how many items of each kind were
// removable before.
func (a *API) pruneMessages(ctx context.Context, keep odb.Retention, running int64) (map[string]int64, error) {
	expired := map[string]int64{}
	pruner, ok := a.cfg.Encrypted.(interface {
		Prune(ctx context.Context) (int, error)
	})
	if !ok {
		return expired, nil
	}
	before, err := a.cfg.Store.Storage(ctx, keep, running)
	if err != nil {
		return nil, err
	}
	for _, x := range before.Messages {
		expired[x.What] = x.Spare
	}
	_, err = pruner.Prune(ctx)
	return expired, err
}
