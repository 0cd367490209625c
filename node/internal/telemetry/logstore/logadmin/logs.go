// Package logadmin handles the admin operations for the nodes' logs.
package logadmin

import (
	"context"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/logapi"
)

// maxLines limits the lines in one response.
const maxLines = 5000

// Logs reads the logs of all nodes.
type Logs interface {
	// Lines returns an Invalid error for a malformed cursor.
	Lines(ctx context.Context, q logapi.LogQuery) (logapi.LogLines, error)
}

// Handlers has what the operations need.
type Handlers struct {
	Logs Logs
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(logapi.Logs, h.lines),
	}
}

func (h Handlers) lines(c *endpoint.Call, in logapi.Input) (logapi.LogLines, error) {
	switch in.Level {
	case "", "debug", "info", "warn", "error":
	default:
		return logapi.LogLines{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid query parameter level %.50q; expected debug, info, warn or error", in.Level)
	}
	return h.Logs.Lines(c.Context(), logapi.LogQuery{
		Node:      in.Node,
		CID:       in.CID,
		Level:     in.Level,
		Component: in.Component,
		Service:   in.Service,
		Search:    in.Search,
		From:      in.From,
		To:        in.To,
		Limit:     min(in.Limit, maxLines),
		Oldest:    in.Oldest,
		Before:    in.Before,
		After:     in.After,
		Wait:      in.Wait,
	})
}
