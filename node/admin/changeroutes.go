package admin

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

func (a *API) changeRoutes() []route {
	get, post := http.MethodGet, http.MethodPost
	return []route{
		{method: get, path: "/definitions/{kind}/{name}/history", role: odb.Viewer, id: "definitionHistory", summary: "List the revisions that changed a definition, newest first, with their changes.", query: pages(), answer: api.List[api.Revision]{}, handle: a.definitionHistory},
		{
			method: get, path: "/history", role: odb.Viewer, id: "history", summary: "List revisions, newest first.", answer: api.List[api.Revision]{}, handle: a.history,
			query: pages(
				param{"kind", "string", "only revisions that changed this kind", false},
				param{"name", "string", "with kind, only revisions that changed this definition", false},
				param{"diff", "boolean", "include the changes to each definition", false},
				param{"actor", "string", "filter by account", false},
				param{"q", "string", "case-insensitive substring of the actor, the reason or a changed kind/name", false},
				param{"from", "string", "start of the time range, inclusive (" + timeHelp + ")", false},
				param{"to", "string", "end of the time range, exclusive (" + timeHelp + ")", false},
			),
		},
		{method: get, path: "/diff", role: odb.Viewer, id: "diff", summary: "Compare two revisions.", query: []param{{"from", "integer", "base revision; 0 is the empty ODB", true}, {"to", "integer", "target revision; defaults to the latest", false}}, answer: api.Diff{}, handle: a.compare},
		{method: get, path: "/state", role: odb.Viewer, id: "state", summary: "Get all definitions as of a revision.", query: []param{{"revision", "integer", "defaults to the latest revision", false}}, answer: api.State{}, handle: a.state},
		{method: post, path: "/rollback", effect: destructive, dryRun: true, role: odb.Developer, id: "rollback", summary: "Restore an earlier revision as a new revision. A dry run reports the changes, including deletions.", timeout: 2 * time.Minute, body: api.RollbackRequest{}, answer: api.Applied{}, handle: a.rollback},
	}
}

// pages are the query parameters of lists of revisions.
func pages(more ...param) []param {
	return append([]param{
		{"before", "integer", "return revisions before this one; use next from the previous page", false},
		{"limit", "integer", "maximum number of results; default 100, at most 1000", false},
	}, more...)
}
