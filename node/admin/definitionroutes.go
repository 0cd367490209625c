package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

func (a *API) definitionRoutes() []route {
	get, post := http.MethodGet, http.MethodPost
	one := "/definitions/{kind}/{name}"
	match := param{"If-Match", "string", "ETag of the definition that the change is based on; a stale ETag causes a conflict", true}
	return []route{
		{method: get, path: "/kinds", role: odb.Viewer, id: "listKinds", summary: "List the definition kinds with their fields and schemas.", answer: api.List[api.Kind]{}, handle: a.listKinds},
		{method: get, path: "/kinds/{kind}", role: odb.Viewer, id: "showKind", summary: "Get a definition kind.", answer: api.Kind{}, handle: a.showKind},
		{
			method: get, path: "/definitions/{kind}", role: odb.Viewer, id: "listDefinitions", answer: api.List[odb.Definition]{}, handle: a.listDefinitions,
			summary: "List the definitions of a kind. Paginated. Secrets are returned as references, never in plaintext.",
			query: []param{
				{"q", "string", "case-insensitive substring of the name or of a value in the spec", false},
				{"sort", "string", "name, version or updated; prefix with - for descending order", false},
				{"limit", "integer", "maximum number of results; default 100, at most 1000", false},
				{"after", "string", "next from the previous page", false},
			},
		},
		{method: post, path: "/definitions/{kind}", effect: mutating, role: odb.Developer, id: "createDefinition", summary: "Create a definition.", limit: 4 * smallBody, status: http.StatusCreated, body: api.CreateDefinition{}, answer: api.Written{}, handle: a.createDefinition},
		{method: get, path: one, role: odb.Viewer, id: "showDefinition", summary: "Get a definition. The ETag is its version. Secrets are returned as references, never in plaintext.", answer: odb.Definition{}, handle: a.showDefinition},
		{
			method: http.MethodPut, path: one, effect: mutating, role: odb.Developer, id: "putDefinition", limit: 4 * smallBody, body: api.UpdateDefinition{}, answer: api.Written{}, handle: a.putDefinition,
			summary: "Replace a definition with If-Match, or create it (201) with If-None-Match: *. One of the two headers is required.",
			headers: []param{
				{"If-Match", "string", "ETag of the definition that the change is based on; a stale ETag causes a conflict", false},
				{"If-None-Match", "string", "* creates the definition only if it does not exist", false},
			},
		},
		{
			method: http.MethodDelete, path: one, role: odb.Developer, id: "deleteDefinition", summary: "Delete a definition that no other definition references.",
			answer: api.Applied{}, handle: a.deleteDefinition,
			headers: []param{match, {"X-Change-Reason", "string", "percent-encoded reason recorded in the change log", false}},
		},
		{method: post, path: one + "/rename", effect: mutating, role: odb.Developer, id: "renameDefinition", summary: "Rename a definition. References to it are updated in the same revision.", headers: []param{match}, body: api.RenameDefinition{}, answer: api.Written{}, handle: a.renameDefinition},
		{method: get, path: one + "/history", role: odb.Viewer, id: "definitionHistory", summary: "List the revisions that changed a definition, newest first, with their changes.", query: pages(), answer: api.List[api.Revision]{}, handle: a.definitionHistory},
		{method: get, path: one + "/references", role: odb.Viewer, id: "listReferences", summary: "List the references to a definition.", answer: api.List[api.Reference]{}, handle: a.showReferences},
	}
}
