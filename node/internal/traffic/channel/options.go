package channel

import (
	"net/http"

	"signalbox.internal/odb"
)

// optionsHandler returns the channel whose service receives an OPTIONS request, or nil if the node
// responds itself. CORS settings take precedence over services.
func (m *Manager) optionsHandler(r *http.Request, routes *routes, parts []string) *endpoint {
	var requested *endpoint
	if method := r.Header.Get("Access-Control-Request-Method"); method != "" && r.Header.Get("Origin") != "" {
		if requested = routes.root.find(parts, method); requested != nil && requested.cors != nil {
			return nil
		}
	}
	candidates := []*endpoint{routes.root.find(parts, http.MethodOptions), requested}
	if requested == nil {
		routes.root.each(parts, func(e *endpoint) { candidates = append(candidates, e) })
	}
	for _, e := range candidates {
		if e != nil && m.handlesOptions(e) {
			return e
		}
	}
	return nil
}

func (m *Manager) handlesOptions(e *endpoint) bool {
	if e.cors != nil || e.soap != nil || e.spec.Async || e.spec.Upgrade == odb.UpgradeWebSocket {
		return false
	}
	info, _ := m.services.Get(e.spec.Service)
	return e.method == http.MethodOptions || info.Options
}
