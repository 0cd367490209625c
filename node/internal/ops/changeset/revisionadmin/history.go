package revisionadmin

import (
	"net/http"
	"strconv"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
)

// history lists revisions, newest first.
func (h Handlers) history(c *endpoint.Call, in revisionapi.HistoryInput) (api.List[revisionapi.Revision], error) {
	q := odb.HistoryQuery{Kind: in.Kind, Name: in.Name}
	if q.Kind != "" {
		if _, ok := odb.KindNamed(q.Kind); !ok {
			return api.List[revisionapi.Revision]{}, odb.UnknownKind(q.Kind)
		}
	}
	if q.Name != "" && q.Kind == "" {
		return api.List[revisionapi.Revision]{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "name requires kind, because definitions of different kinds can share a name")
	}
	found, next, err := readPage(c, q, in.Page, historyFilterOf(in))
	if err != nil {
		return api.List[revisionapi.Revision]{}, err
	}
	items := make([]revisionapi.Revision, len(found))
	for i, r := range found {
		items[i] = changeset.RevisionOf(r, in.Diff, nil)
	}
	return api.List[revisionapi.Revision]{Items: items, Next: next}, nil
}

// definitionHistory lists the revisions that touched one definition, with what
// they changed in it, under whatever name it had then.
func (h Handlers) definitionHistory(c *endpoint.Call, in revisionapi.DefinitionHistoryInput) (api.List[revisionapi.Revision], error) {
	kind, name := in.Kind, odb.CleanName(in.Name)
	found, next, err := readPage(c, odb.HistoryQuery{Kind: kind, Name: name}, in.Page, nil)
	if err != nil {
		return api.List[revisionapi.Revision]{}, err
	}
	ids := map[string]bool{}
	if snap, err := c.Readable(); err == nil {
		if def, ok := snap.Get(kind, name); ok {
			ids[def.ID] = true
		}
	}
	if len(found) == 0 && len(ids) == 0 && in.Before == nil {
		return api.List[revisionapi.Revision]{}, endpoint.NotFound(kind, name)
	}
	for _, r := range found {
		for _, e := range r.Changes {
			if e.Kind == kind && (e.Name == name || e.OldName == name) {
				ids[e.ID] = true
			}
		}
	}
	items := make([]revisionapi.Revision, len(found))
	for i, r := range found {
		items[i] = changeset.RevisionOf(r, true, func(e odb.LogEntry) bool { return ids[e.ID] })
	}
	return api.List[revisionapi.Revision]{Items: items, Next: next}, nil
}

// maxRevisions is one less than what the store answers at a time, so that it
// shows whether there are more.
const maxRevisions = 999

// readPage returns one page of the revisions that f selects (nil selects all), and the parameter before of the next page.
func readPage(c *endpoint.Call, q odb.HistoryQuery, p revisionapi.Page, f *historyFilter) (page []odb.Revision, next string, err error) {
	if p.Before != nil {
		q.Before = *p.Before
	}
	limit := min(int(p.Limit), maxRevisions)
	if f != nil {
		return filtered(c, q, f, limit)
	}
	q.Limit = limit + 1
	page, err = c.Env.Store.History(c.Context(), q)
	if err != nil || len(page) <= limit {
		return page, "", err
	}
	return page[:limit], strconv.FormatInt(page[limit-1].Revision, 10), nil
}

// compare tells what differs between two revisions.
func (h Handlers) compare(c *endpoint.Call, in revisionapi.DiffInput) (revisionapi.Diff, error) {
	if in.From == nil {
		return revisionapi.Diff{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "the query parameter from is required: the revision to compare with")
	}
	before, err := c.Env.At(c.Context(), *in.From)
	if err != nil {
		return revisionapi.Diff{}, err
	}
	after, err := stateAt(c, in.To)
	if err != nil {
		return revisionapi.Diff{}, err
	}
	return revisionapi.Diff{From: *in.From, To: after.Revision(), Changes: changeset.ChangesOf(odb.PlanTo(before, after))}, nil
}

// stateAt returns the configuration as of a revision, or the newest if that is nil.
func stateAt(c *endpoint.Call, revision *int64) (*odb.Snapshot, error) {
	if revision == nil {
		return c.Readable()
	}
	return c.Env.At(c.Context(), *revision)
}

// state lists every definition as of a revision.
func (h Handlers) state(c *endpoint.Call, in revisionapi.StateInput) (revisionapi.State, error) {
	snap, err := stateAt(c, in.Revision)
	if err != nil {
		return revisionapi.State{}, err
	}
	out := revisionapi.State{Revision: snap.Revision(), Definitions: []odb.Definition{}}
	for d := range snap.All() {
		out.Definitions = append(out.Definitions, d.Public())
	}
	return out, nil
}
