package client

import (
	"context"
	"encoding/json"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire/logapi"
)

// LogLine is an alias for [api.LogLine].
type LogLine = api.LogLine

// LogQuery is an alias for [api.LogQuery].
type LogQuery = api.LogQuery

// LogLines is an alias for [api.LogLines].
type LogLines = api.LogLines

// Logs returns lines of the logs of all nodes that answer, as one log.
func (c *Client) Logs(ctx context.Context, q LogQuery) (LogLines, error) {
	return Call(ctx, c, logapi.Logs, logapi.Input{
		Node:      q.Node,
		CID:       q.CID,
		Level:     q.Level,
		Component: q.Component,
		Service:   q.Service,
		Search:    q.Search,
		From:      q.From,
		To:        q.To,
		Limit:     int64(q.Limit),
		Oldest:    q.Oldest,
		Before:    q.Before,
		After:     q.After,
		Wait:      q.Wait,
	})
}

// LogFields calls [api.LogFields].
func LogFields(fields json.RawMessage) string { return api.LogFields(fields) }
