package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func (a *API) consumerRoutes() []route {
	return []route{{
		method: http.MethodGet, path: "/consumers", role: odb.Viewer, id: "listConsumers", answer: api.Consumers{}, handle: a.consumers,
		summary: "List the channels that consume messages, with their state, messages in flight and backlog, for the cluster and for each responding node.",
	}}
}

func (a *API) consumers(c *endpoint.Call) (any, error) {
	if a.cfg.Consumers == nil {
		return api.Consumers{Channels: []api.ChannelSummary{}, Coverage: api.Coverage{Missing: []string{}}}, nil
	}
	return a.cfg.Consumers(c.Context()), nil
}
