package admin

import (
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

func (a *API) supportRoutes() []route {
	return []route{
		{method: http.MethodGet, path: "/support/parts", role: odb.Admin, id: "listSupportParts", summary: "List the parts of the support bundle.", answer: api.List[api.SupportPart]{}, handle: a.supportParts},
		{
			method: http.MethodGet, path: "/support", role: odb.Admin, id: "support", audited: true, timeout: 2 * time.Minute, media: "application/zip", handle: a.support,
			summary: "Download a support bundle with diagnostics from all responding nodes. It contains no secrets or message content.",
			query:   []param{{"without", "array", "exclude this part; may be repeated", false}},
		},
		{
			method: http.MethodGet, path: "/nodes/{name}/settings", role: odb.Admin, id: "listNodeSettings", answer: api.List[api.NodeSetting]{}, handle: a.nodeSettings,
			summary: "List the settings that a node was started with, and the source of each. Credentials are hidden.",
		},
		{
			method: http.MethodGet, path: "/nodes/{name}/profile", role: odb.Admin, id: "profile", audited: true, timeout: 2 * time.Minute, media: "application/octet-stream", handle: a.profile,
			summary: "Download a profile of a node's process for go tool pprof.",
			query: []param{
				{"kind", "string", "cpu (default), heap, allocs or goroutine", false},
				{"seconds", "integer", "CPU profile duration; default 10, at most 60", false},
			},
		},
	}
}

func (a *API) nodeSettings(c *endpoint.Call) (any, error) {
	settings, err := a.cfg.NodeSettings(c.Context(), c.Param("name"))
	return api.List[api.NodeSetting]{Items: settings}, err
}

func (a *API) supportParts(*endpoint.Call) (any, error) {
	out := api.List[api.SupportPart]{}
	for _, p := range a.bundle() {
		out.Items = append(out.Items, p.SupportPart)
	}
	return out, nil
}

// support writes the bundle. Nothing of it is kept on the node.
func (a *API) support(c *endpoint.Call) (any, error) {
	parts := a.bundle()
	for _, name := range c.URL.Query()["without"] {
		i := slices.IndexFunc(parts, func(p bundled) bool { return p.Name == name })
		if i < 0 {
			return nil, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "unknown or duplicate support bundle part %.50q; GET %s/support/parts lists the parts", name, api.Prefix)
		}
		parts = slices.Delete(parts, i, i+1)
	}
	text, err := a.zipped(c, parts)
	return wire.Raw{ContentType: "application/zip", Body: text}, err
}

func (a *API) profile(c *endpoint.Call) (any, error) {
	seconds, err := c.QueryInt("seconds")
	if err != nil {
		return nil, err
	}
	if seconds > 60 {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "seconds %d exceeds the maximum of 60", seconds)
	}
	if seconds == 0 {
		seconds = 10
	}
	kind := c.URL.Query().Get("kind")
	if kind == "" {
		kind = "cpu"
	}
	if !slices.Contains([]string{"cpu", "heap", "allocs", "goroutine"}, kind) {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid query parameter kind %.50q; expected cpu, heap, allocs or goroutine", kind)
	}
	text, err := a.cfg.Diagnosis.Profile(c.Context(), c.Param("name"), kind, time.Duration(seconds)*time.Second)
	return wire.Raw{ContentType: "application/octet-stream", Body: text}, err
}
