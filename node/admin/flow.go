package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func (a *API) flowRoutes() []route {
	return []route{{
		method: http.MethodGet, path: "/flow", role: odb.Viewer, id: "flow", answer: api.Flow{}, handle: a.flow,
		summary: "Get the graph of channels, jobs, services, topics and connections, with the recent traffic and backlog of each edge, summed over all responding nodes.",
	}}
}

func (a *API) flow(c *endpoint.Call) (any, error) {
	if a.cfg.Flow == nil {
		return api.Flow{Nodes: []api.FlowNode{}, Edges: []api.FlowEdge{}, Coverage: api.Coverage{Missing: []string{}}}, nil
	}
	return a.cfg.Flow(c.Context()), nil
}
