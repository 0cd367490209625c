package client

import (
	"context"
	"encoding/json"
	"net/url"

	"signalbox.internal/node/api"
)

// LogLine is an alias for [api.LogLine].
type LogLine = api.LogLine

// LogQuery is an alias for [api.LogQuery].
type LogQuery = api.LogQuery

// LogLines is an alias for [api.LogLines].
type LogLines = api.LogLines

// Logs returns lines of the logs of all nodes that answer, as one log.
func (c *Client) Logs(ctx context.Context, q LogQuery) (LogLines, error) {
	v := url.Values{}
	for name, value := range map[string]string{
		"node": q.Node, "cid": q.CID, "level": q.Level, "component": q.Component, "service": q.Service, "q": q.Search, "before": q.Before, "after": q.After,
	} {
		set(v, name, value)
	}
	setTime(v, "from", q.From)
	setTime(v, "to", q.To)
	setInt(v, "limit", q.Limit)
	if q.Oldest {
		v.Set("oldest", "true")
	}
	if q.Wait {
		v.Set("wait", "true")
	}
	var out LogLines
	err := c.get(ctx, path("logs"), v, &out)
	return out, err
}

// LogFields calls [api.LogFields].
func LogFields(fields json.RawMessage) string { return api.LogFields(fields) }
