package admin

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/ops/promotion"
	"signalbox.internal/odb"
)

// history lists revisions, newest first.
func (a *API) history(c *endpoint.Call) (any, error) {
	query := c.URL.Query()
	q := odb.HistoryQuery{Kind: query.Get("kind"), Name: query.Get("name")}
	if q.Kind != "" {
		if _, ok := odb.KindNamed(q.Kind); !ok {
			return nil, odb.UnknownKind(q.Kind)
		}
	}
	if q.Name != "" && q.Kind == "" {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "name requires kind, because definitions of different kinds can share a name")
	}
	withDiff, err := c.QueryBool("diff")
	if err != nil {
		return nil, err
	}
	filter, err := historyFilterOf(c)
	if err != nil {
		return nil, err
	}
	revisions, next, err := a.revisions(c, q, filter)
	if err != nil {
		return nil, err
	}
	items := make([]api.Revision, len(revisions))
	for i, r := range revisions {
		items[i] = changeset.RevisionOf(r, withDiff, nil)
	}
	return api.List[api.Revision]{Items: items, Next: next}, nil
}

// definitionHistory lists the revisions that touched one definition, with what
// they changed in it, under whatever name it had then.
func (a *API) definitionHistory(c *endpoint.Call) (any, error) {
	kind, name := c.Param("kind"), odb.CleanName(c.Param("name"))
	if _, ok := odb.KindNamed(kind); !ok {
		return nil, odb.UnknownKind(kind)
	}
	revisions, next, err := a.revisions(c, odb.HistoryQuery{Kind: kind, Name: name}, nil)
	if err != nil {
		return nil, err
	}
	ids := map[string]bool{}
	if snap, err := c.Readable(); err == nil {
		if def, ok := snap.Get(kind, name); ok {
			ids[def.ID] = true
		}
	}
	if len(revisions) == 0 && len(ids) == 0 && c.URL.Query().Get("before") == "" {
		return nil, endpoint.NotFound(kind, name)
	}
	for _, r := range revisions {
		for _, e := range r.Changes {
			if e.Kind == kind && (e.Name == name || e.OldName == name) {
				ids[e.ID] = true
			}
		}
	}
	items := make([]api.Revision, len(revisions))
	for i, r := range revisions {
		items[i] = changeset.RevisionOf(r, true, func(e odb.LogEntry) bool { return ids[e.ID] })
	}
	return api.List[api.Revision]{Items: items, Next: next}, nil
}

// maxRevisions is one less than what the store answers at a time, so that it
// shows whether there are more.
const maxRevisions = 999

// revisions reads one page of what f wants (nil: all) and the ?before= of the next.
func (a *API) revisions(c *endpoint.Call, q odb.HistoryQuery, f *historyFilter) (page []odb.Revision, next string, err error) {
	limit, err := pageLimit(c)
	if err != nil {
		return nil, "", err
	}
	if q.Before, err = c.QueryInt("before"); err != nil {
		return nil, "", err
	}
	limit = min(limit, maxRevisions)
	if f != nil {
		return a.filtered(c, q, f, limit)
	}
	q.Limit = limit + 1
	page, err = a.cfg.Store.History(c.Context(), q)
	if err != nil || len(page) <= limit {
		return page, "", err
	}
	return page[:limit], strconv.FormatInt(page[limit-1].Revision, 10), nil
}

// compare tells what differs between two revisions.
func (a *API) compare(c *endpoint.Call) (any, error) {
	from, err := c.QueryInt("from")
	if err != nil {
		return nil, err
	}
	if c.URL.Query().Get("from") == "" {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "the query parameter from is required: the revision to compare with")
	}
	before, err := a.env.At(c.Context(), from)
	if err != nil {
		return nil, err
	}
	after, err := a.stateAt(c, "to")
	if err != nil {
		return nil, err
	}
	return api.Diff{From: from, To: after.Revision(), Changes: changeset.ChangesOf(odb.PlanTo(before, after))}, nil
}

// stateAt returns the state that a query parameter names; without it the newest.
func (a *API) stateAt(c *endpoint.Call, name string) (*odb.Snapshot, error) {
	revision, err := c.QueryInt(name)
	if err != nil {
		return nil, err
	}
	if c.URL.Query().Get(name) == "" {
		return c.Readable()
	}
	return a.env.At(c.Context(), revision)
}

// state lists every definition as of a revision.
func (a *API) state(c *endpoint.Call) (any, error) {
	snap, err := a.stateAt(c, "revision")
	if err != nil {
		return nil, err
	}
	out := api.State{Revision: snap.Revision(), Definitions: []odb.Definition{}}
	for d := range snap.All() {
		out.Definitions = append(out.Definitions, d.Public())
	}
	return out, nil
}

// rollback restores the state of an earlier revision in a new one.
func (a *API) rollback(c *endpoint.Call) (any, error) {
	in, err := decode[api.RollbackRequest](c)
	if err != nil {
		return nil, err
	}
	reason, err := c.Reason(in.Reason)
	if err != nil {
		return nil, err
	}
	if in.Revision < 1 {
		return nil, odb.Faults{{Pointer: "/revision", Message: "must be 1 or greater"}}.Err("roll back", "")
	}
	target, err := a.env.At(c.Context(), in.Revision)
	if err != nil {
		return nil, err
	}
	in.Reason = cmp.Or(reason, "roll back to revision "+strconv.FormatInt(in.Revision, 10))
	var out api.Applied
	err = a.cfg.Changes.OnNewest(c, func(now *odb.Snapshot, last bool) (err error) {
		out, err = a.rollBackTo(c, now, target, in, last)
		return err
	})
	return out, err
}

// rollBackTo restores the definitions and the origins of target.
func (a *API) rollBackTo(c *endpoint.Call, now, target *odb.Snapshot, in api.RollbackRequest, lastAttempt bool) (api.Applied, error) {
	planned, retained, err := project.History(a.cfg.Store.History).Rollback(c.Context(), now, target)
	if err != nil {
		return api.Applied{}, err
	}
	notes := slices.Concat(retained, changeset.NoticeTexts(a.cfg.Changes.Secrets(c).Restored(now, planned)), (&promotion.Manager{Changes: a.cfg.Changes}).ReactivatedFailures(c, now, planned, false))
	p := changeset.Promotion{Snap: now, Changes: odb.Changes(planned)}
	if len(planned) > 0 {
		notes = append(notes, a.cfg.Changes.WithOrigins(c, &p, lastAttempt, func(j project.Journal) merge.Origins { return j.At(target.Revision()) })...)
	}
	switch {
	case in.DryRun:
		if err := cmp.Or(odb.CheckGrowth(now, odb.Changes(planned)), a.cfg.Changes.CheckSupport(c, odb.Changes(planned))); err != nil {
			return api.Applied{}, err
		}
		warnings := slices.Concat(a.lostSecrets(target, planned), notes, a.cfg.Changes.Backlog.PlannedOrphans(c.Context(), now, planned), a.cfg.Changes.Warnings.Changes(planned, target))
		return api.Applied{Revision: now.Revision(), Changes: changeset.ChangesOf(planned), DryRun: true, Running: a.cfg.Changes.Runs(now.Revision()), Warnings: warnings}, nil
	case len(planned) == 0:
		out := a.cfg.Changes.Unchanged(now)
		out.Warnings = notes
		return out, nil
	}
	out, err := a.cfg.Changes.Promote(c, in.Reason, p)
	out.Warnings = slices.Concat(out.Warnings, notes)
	return out, err
}

// lostSecrets warns of definitions that a roll-back brings back with secrets whose
// key was taken away since: they have to be given again.
func (a *API) lostSecrets(target *odb.Snapshot, planned []odb.PlannedChange) []string {
	var out []string
	known := a.cfg.Keys.IDs()
	for _, p := range planned {
		def, ok := target.Get(p.Kind, cmp.Or(p.NewName, p.Name))
		if !ok || p.Op == odb.Delete {
			continue
		}
		if slices.ContainsFunc(keysIn(def.Spec), func(id string) bool { return !slices.Contains(known, id) }) {
			out = append(out, def.Key()+": its secret was encrypted with a key that has since been deleted and must be entered again")
		}
	}
	return out
}
