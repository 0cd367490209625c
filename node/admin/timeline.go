package admin

import (
	"context"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

// Timelines is implemented by [Messages] that can be searched by business key.
type Timelines interface {
	// Timeline returns the messages with a business key, and their outgoing calls.
	Timeline(ctx context.Context, key string) (api.Timeline, error)
}

const keyHelp = "a business key: VALUE or NAME=VALUE, matched exactly"

func (a *API) timelineRoute() route {
	return route{
		method: http.MethodGet, path: "/messages/timeline", role: odb.Support, id: "messageTimeline", answer: api.Timeline{}, handle: a.messageTimeline,
		summary: "Get the timeline of a business key across all nodes: its newest 200 messages, attempts and resends, with their outgoing calls.",
		query:   []param{{"key", "string", keyHelp, true}},
	}
}

func (a *API) messageTimeline(c *endpoint.Call) (any, error) {
	timelines, ok := a.cfg.Messages.(Timelines)
	if !ok {
		return nil, endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "this node's message log cannot be searched by business key")
	}
	return timelines.Timeline(c.Context(), c.URL.Query().Get("key"))
}
