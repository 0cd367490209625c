package admin

import (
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
