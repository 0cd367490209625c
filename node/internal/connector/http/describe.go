package http

import (
	"cmp"
	"context"
	"strings"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/trace"
)

// describe returns a request's method and path for a trace. It omits the query and the connection's own URL,
// which can hold credentials. A redacted parameter stays {name}.
func (r request) describe(ctx context.Context, base baseURL, method string) string {
	path, _, hasQuery := strings.Cut(r.Path, "?")
	if link, err := base.linkPath(path, hasQuery, r.Params); err == nil && link != "" {
		path = base.prefix.ReplaceAllString(link, "")
	}
	for name, value := range r.Params {
		if !trace.Redacts(ctx, name) {
			path = strings.ReplaceAll(path, "{"+name+"}", strings.ReplaceAll(value, "{", "%7B"))
		}
	}
	return method + " /" + strings.TrimPrefix(path, "/")
}

// Describe implements [connector.Described].
func (a *soapCall) Describe(connector.Link) string {
	return cmp.Or(a.Operation, *cmp.Or(a.Action, new(string)))
}
