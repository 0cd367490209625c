package admin

import (
	"encoding/json"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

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
