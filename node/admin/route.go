package admin

import (
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
)

// route is one line of the API: what the router, the authentication and the
// OpenAPI document are made from.
type route struct {
	method  string
	path    string // chi pattern, whole
	role    odb.Role
	id      string // operationId, unique
	summary string
	query   []param
	headers []param
	body    any    // zero value of what the body is decoded to; nil: there is none
	takes   string // media type of the body when it is not JSON
	answer  any    // zero value of what is answered; nil: nothing, or media
	media   string // media type of the answer when it is not JSON of ours
	status  int
	limit   int64 // of the body, in bytes
	timeout time.Duration
	times   timetable.Direction // of relative times in the request; the default is the past
	audited bool                // a look that is in the audit log; every write is
	quiet   bool                // a POST that only asks, many times over: not in the audit log unless it is refused
	handle  handler

	// The desktop app's rules are generated from these fields; run make docs after changing them.
	effect     effect // required for POST and PUT
	dryRun     bool   // "dry_run": true in the body makes the request read-only
	readOnlyAt string // a special case of path that is read-only
}

// effect is what a request can do to a cluster. The values name constants of package app.
type effect string

const (
	readOnly    effect = "reads"
	mutating    effect = "changesIt"
	destructive effect = "destructive" // can delete data, roll back, interrupt work or revoke access
)

// param is a query parameter or a header of a request.
type param struct {
	name     string
	kind     string // JSON Schema type; "array" is a list of texts
	help     string
	required bool
}

func (rt route) repeats(name string) bool {
	return slices.ContainsFunc(rt.query, func(p param) bool { return p.name == name && p.kind == "array" })
}

// Sizes of bodies.
const (
	smallBody = 1 << 20
	largeBody = 64 << 20
	inputBody = 16 << 20
)

// table lists every route. The role nobody ("") is only for what has no secrets
// and for signing in.
func (a *API) table() []route {
	all := slices.Concat(
		a.statusRoutes(), a.healthRoutes(), a.logRoutes(), a.supportRoutes(), a.figureRoutes(), a.definitionRoutes(), a.changeRoutes(), a.serviceRoutes(), a.channelAPIRoutes(), a.integrationEditorRoutes(), a.accountRoutes(), a.accountAccessRoutes(), a.secondFactorRoutes(), a.auditRoutes(), a.secretRoutes(),
		a.inventoryRoutes(), a.starterRoutes(), a.odbRoutes(), a.storageRoutes(), a.joinRoutes(), a.nodeRoutes(), a.balancerRoutes(), a.consumerRoutes(), a.channelFileRoutes(), a.connectionTestRoutes(), a.restartRoutes(), a.replacementRoutes(), a.upgradeRoutes(), a.certificateRoutes(),
		a.hostRoutes(), a.scheduleRoutes(), a.jobRoutes(), a.runRoutes(), a.keyValueRoutes(), a.dictionaryRoutes(), a.messageRoutes(), a.topicRoutes(), a.alertRoutes(), a.flowRoutes(),
		a.backupScheduleRoutes(), a.registerRoutes(), a.pauseRoutes(), a.identityRoutes(), a.browseRoutes(),
		a.mapperRoutes(), a.onceRoutes(), a.mergeRoutes(), a.workflowRoutes(),
	)
	for i := range all {
		rt := &all[i]
		if rt.path != "/metrics" {
			rt.path = api.Prefix + rt.path
		}
		if rt.status == 0 {
			rt.status = http.StatusOK
			if rt.answer == nil && rt.media == "" {
				rt.status = http.StatusNoContent
			}
		}
		if rt.limit == 0 {
			rt.limit = smallBody
		}
		if rt.timeout == 0 {
			rt.timeout = time.Minute
		}
	}
	return all
}

func (a *API) statusRoutes() []route {
	get, post := http.MethodGet, http.MethodPost
	return []route{
		{method: get, path: "/health", id: "health", summary: "Check whether this node is serving. Returns 503 if it is not. No authentication required.", answer: api.Health{}, handle: a.health},
		{method: get, path: "/openapi.json", role: odb.Viewer, id: "openapi", summary: "Get the OpenAPI document for this API.", media: "application/json", handle: a.describe},
		{method: get, path: "/me", role: odb.Viewer, id: "me", summary: "Get the caller's identity and role.", answer: api.Me{}, handle: a.me},
		{method: get, path: "/status", role: odb.Viewer, id: "status", summary: "Get a summary of the cluster's status.", answer: api.Status{}, handle: a.status},
		{method: get, path: "/nodes", role: odb.Viewer, id: "listNodes", summary: "List the cluster's nodes.", answer: api.List[api.Node]{}, handle: a.nodes},
		{
			method: get, path: "/stats", role: odb.Viewer, id: "stats", answer: api.Stats{}, handle: a.stats,
			summary: "Get live service and channel metrics, since startup and for the last minute, for this node or all nodes.",
			query:   []param{{"all", "boolean", "aggregate the metrics of all nodes; nodes that do not respond within one second are listed as missing", false}},
		},
		{
			method: get, path: "/connections", role: odb.Viewer, id: "listConnections", answer: api.List[api.Connection]{}, handle: a.connections,
			summary: "Get the health of outgoing connections, for this node or all nodes.",
			query:   []param{{"all", "boolean", "combine all responding nodes; a connection is down if it is down on any of them", false}},
		},
		{method: get, path: "/problems", role: odb.Viewer, id: "listProblems", summary: "List definitions that could not be activated, with the reasons, for all responding nodes.", answer: api.List[api.NodeProblem]{}, handle: a.problems},
		{
			method: get, path: "/events", role: odb.Viewer, id: "events", answer: api.Events{}, handle: a.events,
			summary: "Long-poll for events after a cursor, waiting up to 25 s. Without a cursor, returns the current cursor immediately.",
			query:   []param{{"after", "string", "cursor from the previous response", false}},
		},
		{method: get, path: "/metrics", role: odb.Viewer, id: "metrics", summary: "Get this node's metrics in Prometheus text format.", media: "text/plain", handle: a.metrics},
		{
			method: post, path: "/session", id: "signIn", status: http.StatusCreated, timeout: 15 * time.Second, body: api.SignIn{}, answer: api.Me{}, handle: a.signIn,
			summary: "Sign in with a password or bearer token. Returns a session cookie and a CSRF token to send as X-CSRF-Token with every write, or a bearer token if the token field is set. No prior authentication required.",
		},
		a.renewalRoute(),
		{
			method: post, path: "/odb/accept", effect: destructive, role: odb.Admin, id: "acceptODB", answer: api.AcceptedODB{}, handle: a.acceptODB,
			summary: "Accept an ODB that is behind this node, for example after it was restored from an older backup or emptied. The node discards its last known good configuration. Returns a conflict if the ODB is not behind.",
		},
		{
			method: http.MethodDelete, path: "/session", role: odb.Viewer, id: "signOut",
			summary: "Sign out: end the cookie session, or revoke the request's bearer token.",
			handle:  a.signOut,
			query:   []param{{"revoke", "boolean", "for a session opened with a bearer token, also revoke the token", false}},
		},
	}
}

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
		{method: post, path: one + "/ping", effect: mutating, readOnlyAt: "/definitions/outgoing/{name}/ping", role: odb.Operator, id: "ping", summary: "Ping the remote system of an outgoing connection.", answer: api.Ping{}, handle: a.ping},
	}
}

// pages are the query parameters of lists of revisions.
func pages(more ...param) []param {
	return append([]param{
		{"before", "integer", "return revisions before this one; use next from the previous page", false},
		{"limit", "integer", "maximum number of results; default 100, at most 1000", false},
	}, more...)
}

func (a *API) changeRoutes() []route {
	get, post := http.MethodGet, http.MethodPost
	return []route{
		{method: post, path: "/plan", effect: readOnly, role: odb.Developer, id: "plan", summary: "Compare definition files, and optionally packages, with the configuration without changing anything. Each validation error names a document and points into its spec.", limit: largeBody, timeout: 2 * time.Minute, body: api.PlanRequest{}, answer: api.Plan{}, handle: a.plan},
		{method: post, path: "/apply", effect: destructive, role: odb.Developer, id: "apply", summary: "Apply definition files, and optionally packages, atomically as one revision. Every node compiles the packages first. New Python code requires the admin role.", limit: largeBody, timeout: 5 * time.Minute, body: api.ApplyRequest{}, answer: api.Applied{}, handle: a.applyFiles},
		{method: get, path: "/export", role: odb.Viewer, id: "export", summary: "Export definitions as YAML documents. Identical configurations produce identical output.", query: []param{{"kind", "array", "filter by kind; may be repeated", false}, {"definition", "array", "include a definition as KIND/NAME, in addition to kind; may be repeated", false}}, media: "application/yaml", handle: a.export},
		{method: get, path: "/project", role: odb.Viewer, id: "exportProject", summary: "Export the definitions and package versions that can be applied to other clusters. Secrets are placeholders; variables and admin-only kinds are omitted.", query: []param{{"definition", "array", "export only this, as KIND/NAME or package/NAME, and what it needs; may be repeated", false}, {"revision", "integer", "defaults to the latest revision", false}}, answer: api.Project{}, handle: a.exportProject},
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

func (a *API) serviceRoutes() []route {
	get, post := http.MethodGet, http.MethodPost
	one := "/services/{name}"
	return []route{
		{method: get, path: "/services", role: odb.Viewer, id: "listServices", summary: "List services with their state and metrics on this node.", answer: api.List[api.Service]{}, handle: a.listServices},
		{method: get, path: one, role: odb.Viewer, id: "showService", summary: "Get a service.", answer: api.Service{}, handle: a.showService},
		{
			method: post, path: one + "/invoke", effect: mutating, role: odb.Operator, id: "invoke", limit: inputBody, timeout: 10 * time.Minute,
			body: json.RawMessage{}, media: "*/*", handle: a.invoke,
			summary: "Invoke a service with the request body as input. Returns the service's response unchanged, with X-Service-Status if the service set a status. Internal failure details are returned only to developers.",
			query:   []param{{"async", "boolean", "return 202 with the correlation ID immediately; poll GET /invocations/{id} for the result", false}},
			headers: []param{{"X-Correlation-ID", "string", "8 to 64 letters, digits and . _ -; echoed in the response", false}},
		},
		{method: get, path: "/invocations/{id}", role: odb.Operator, id: "showInvocation", summary: "Get the result of an asynchronous call by correlation ID. The node that ran the call retains the result for 15 minutes, for the caller and for developers.", answer: api.Invocation{}, handle: a.showInvocation},
		{method: get, path: one + "/versions", role: odb.Viewer, id: "listVersions", summary: "List the versions of a service's package, newest first.", answer: api.List[api.Version]{}, handle: a.listVersions},
		{method: get, path: one + "/source", role: odb.Viewer, id: "showSource", summary: "Get the files of a version of a service's package.", query: []param{{"hash", "string", "defaults to the current version", false}}, answer: api.Source{}, handle: a.showSource},
		{method: post, path: one + "/rollback", effect: destructive, role: odb.Developer, id: "rollbackService", summary: "Activate an earlier version of a service's package. Python requires the admin role.", timeout: 5 * time.Minute, body: api.RollbackService{}, answer: api.Deployed{}, handle: a.rollbackService},
		{
			method: get, path: one + "/calls", role: odb.Viewer, id: "listCalls", answer: api.Calls{}, handle: a.listCalls,
			summary: "Get a service's dependencies and callers, based on the code active on this node, and the definitions that call it.",
		},
		{
			method: post, path: "/services/check", effect: readOnly, role: odb.Developer, id: "checkPackages", limit: largeBody, timeout: 2 * time.Minute, body: api.CheckRequest{}, answer: api.List[api.CheckedPackage]{}, handle: a.checkPackages, quiet: true,
			summary: "Compile and load packages as a deployment would, and report the resulting changes and the location of every error. Changes nothing. Python requires the admin role.",
		},
		{
			method: post, path: "/services/test", effect: readOnly, role: odb.Developer, id: "testPackage", limit: largeBody, timeout: 2 * time.Minute, body: api.TestRequest{}, answer: api.TestReport{}, handle: a.testPackage,
			summary: "Run a package's tests without deploying it. Tests cannot reach services or connections. Changes nothing. Python requires the admin role.",
		},
		{method: post, path: "/deploy", effect: mutating, role: odb.Developer, id: "deploy", summary: "Deploy service packages atomically as one revision. Returns once this node is running them. Python requires the admin role.", limit: largeBody, timeout: 5 * time.Minute, body: api.DeployRequest{}, answer: api.Deployed{}, handle: a.deploy},
	}
}

func (a *API) accountRoutes() []route {
	get, post := http.MethodGet, http.MethodPost
	return []route{
		{method: get, path: "/accounts", role: odb.Admin, id: "listAccounts", summary: "List accounts.", answer: api.List[api.Account]{}, handle: a.listAccounts},
		{method: post, path: "/accounts", effect: mutating, role: odb.Admin, id: "createAccount", summary: "Create an account.", status: http.StatusCreated, body: api.CreateAccount{}, answer: api.Account{}, handle: a.createAccount},
		{method: http.MethodPut, path: "/accounts/{name}", effect: destructive, role: odb.Admin, id: "updateAccount", summary: "Update an account's role, password or disabled flag. The last administrator cannot be demoted or disabled.", body: api.UpdateAccount{}, answer: api.Account{}, handle: a.updateAccount},
		{method: post, path: "/accounts/{name}/unlock", effect: mutating, role: odb.Admin, id: "unlockAccount", summary: "Unlock an account that was locked after failed sign-in attempts.", answer: api.Account{}, handle: a.unlockAccount},
		{method: http.MethodDelete, path: "/accounts/{name}", role: odb.Admin, id: "deleteAccount", summary: "Delete an account, its tokens and its join tokens. The last administrator cannot be deleted.", handle: a.deleteAccount},
		{
			method: post, path: "/me/password", effect: mutating, role: odb.Viewer, id: "changePassword", timeout: 15 * time.Second, body: api.ChangePassword{}, handle: a.changePassword,
			summary: "Change the caller's password. Requires the current password, and a code if the account has a second factor. Other browser sessions are signed out; tokens remain valid.",
		},
		{
			method: post, path: "/claim", id: "claim", status: http.StatusCreated, timeout: 15 * time.Second, body: api.Claim{}, answer: api.Claimed{}, handle: a.claimCluster,
			summary: "Create the first administrator with the one-time code from this node's console. Available only while no account has a password. No authentication required.",
		},
		{method: post, path: "/claim-code", effect: mutating, role: odb.Admin, id: "newClaimCode", summary: "Generate a new one-time claim code on this node, invalidating the previous one.", status: http.StatusCreated, answer: api.ClaimCode{}, handle: a.newClaimCode},
		{method: get, path: "/access-tokens", role: odb.Admin, id: "listTokens", summary: "List bearer tokens, without their secrets.", answer: api.List[api.Token]{}, handle: a.listTokens},
		{method: post, path: "/access-tokens", effect: mutating, role: odb.Admin, id: "createToken", summary: "Create a bearer token. The secret is returned only in this response.", status: http.StatusCreated, body: api.CreateToken{}, answer: api.NewToken{}, handle: a.createToken},
		{
			method: post, path: "/backup", effect: readOnly, role: odb.Admin, id: "backup", timeout: backupTime, body: api.BackupRequest{}, media: "application/octet-stream", handle: a.backup,
			summary: "Download a backup of the whole cluster (the ODB with its history, keys and settings), encrypted with the passphrase using age. The X-Backup trailer confirms that it is complete and describes its contents; X-Backup-Error reports a failure.",
		},
		{
			method: post, path: "/backup/inspect", effect: readOnly, role: odb.Admin, id: "inspectBackup", timeout: backupTime, limit: maxBackup, takes: "application/octet-stream", answer: api.InspectedBackup{}, handle: a.inspectBackup,
			summary: "Verify the backup in the request body and describe its contents. Nothing is stored.",
			headers: []param{{api.PassphraseHeader, "string", "the passphrase, percent-encoded", true}},
		},
		{method: http.MethodDelete, path: "/access-tokens/{id}", role: odb.Admin, id: "deleteToken", summary: "Revoke a bearer token.", handle: a.deleteToken},
	}
}
