package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func (a *API) balancerRoutes() []route {
	one := []param{{"cid", "string", "filter by correlation ID", false}}
	return []route{
		{method: http.MethodGet, path: "/balancer", role: odb.Viewer, id: "balancer", summary: "Get load balancing status: each node's state, its request metrics and why it receives less than its share, both cluster-wide and as seen by each node.", answer: api.Balancer{}, handle: a.balancer},
		{method: http.MethodGet, path: "/balancer/running", role: odb.Support, id: "runningRequests", summary: "List in-flight requests on all responding nodes, oldest first.", query: one, answer: api.RequestRecords{}, handle: a.running},
		{method: http.MethodGet, path: "/balancer/failed", role: odb.Support, id: "failedRequests", summary: "List recent requests that were rejected, failed, aborted or retried on another node, or that waited a second or more for a response. Covers all responding nodes, newest first.", query: one, answer: api.RequestRecords{}, handle: a.failed},
	}
}

func (a *API) balancer(c *endpoint.Call) (any, error) {
	return a.cfg.Cluster.Balancer(c.Context()), nil
}

func (a *API) running(c *endpoint.Call) (any, error) {
	return a.cfg.Cluster.Running(c.Context(), c.URL.Query().Get("cid")), nil
}

func (a *API) failed(c *endpoint.Call) (any, error) {
	return a.cfg.Cluster.Failed(c.Context(), c.URL.Query().Get("cid")), nil
}
