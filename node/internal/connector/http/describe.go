package http

import (
	"cmp"
	"context"
	"strings"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/trace"
)

// describe returns a request's method and path for a trace. It omits the query and the connection's own URL,
// which can hold credentials. A redacted parameter stays {name}, as all do in the template. A link has no
// template, because it can come from a response.
func (r request) describe(ctx context.Context, base baseURL, method string) (target, template string) {
	path, _, hasQuery := strings.Cut(r.Path, "?")
	template = method + " /" + strings.TrimPrefix(path, "/")
	if link, err := base.linkPath(path, hasQuery, r.Params); err == nil && link != "" {
		path = base.prefix.ReplaceAllString(link, "")
		template = ""
	}
	for name, value := range r.Params {
		if !trace.Redacts(ctx, name) {
			path = strings.ReplaceAll(path, "{"+name+"}", strings.ReplaceAll(value, "{", "%7B"))
		}
	}
	return method + " /" + strings.TrimPrefix(path, "/"), template
}

// Describe implements [connector.Described].
func (a *soapCall) Describe(connector.Link) string {
	return cmp.Or(a.Operation, *cmp.Or(a.Action, new(string)))
}
