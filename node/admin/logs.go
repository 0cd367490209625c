package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func (a *API) logRoutes() []route {
	return []route{
		{
			method: http.MethodGet, path: "/logs", role: odb.Support, id: "logs", answer: api.LogLines{}, handle: a.logs,
			summary: "Get the most recent log lines from all responding nodes, merged in chronological order.",
			query: []param{
				{"node", "string", "filter by node name or ID", false},
				{"cid", "string", "filter by correlation ID", false},
				{"level", "string", "minimum level: debug, info, warn or error", false},
				{"component", "string", "filter by component", false},
				{"service", "string", "filter by service", false},
				{"q", "string", "case-insensitive text to find anywhere in the line", false},
				{"from", "string", "start of the time range, inclusive (" + timeHelp + ")", false},
				{"to", "string", "end of the time range, exclusive (" + timeHelp + ")", false},
				{"limit", "integer", "maximum number of lines; default 500, at most 5000", false},
				{"oldest", "boolean", "return the oldest lines instead of the newest", false},
				{"before", "string", "older from a previous response; returns the lines that precede it", false},
				{"after", "string", "cursor from a previous response; returns the lines that follow it", false},
				{"wait", "boolean", "with after, wait up to 20 s for a new line", false},
			},
		},
	}
}

func (a *API) logs(c *endpoint.Call) (any, error) {
	query := c.URL.Query()
	q := api.LogQuery{
		Node: query.Get("node"), CID: query.Get("cid"), Level: query.Get("level"), Component: query.Get("component"), Search: query.Get("q"),
		Service: query.Get("service"), Before: query.Get("before"), After: query.Get("after"),
	}
	switch q.Level {
	case "", "debug", "info", "warn", "error":
	default:
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid query parameter level %.50q; expected debug, info, warn or error", q.Level)
	}
	var err error
	if q.From, err = c.QueryTime("from"); err != nil {
		return nil, err
	}
	if q.To, err = c.QueryTime("to"); err != nil {
		return nil, err
	}
	if q.Oldest, err = c.QueryBool("oldest"); err != nil {
		return nil, err
	}
	if q.Wait, err = c.QueryBool("wait"); err != nil {
		return nil, err
	}
	limit, err := c.QueryInt("limit")
	if err != nil {
		return nil, err
	}
	q.Limit = int(min(limit, 5000))
	return a.cfg.Logs.Lines(c.Context(), q)
}
