package channel

import (
	"net/http"
	"strings"
)

// zatoV3Services starts the names of the built-in services for clients of Zato 3, whose topics start with a slash.
const zatoV3Services = "zato.pubsub.v3."

// EscapeTopic rewrites a path such as /zato/pubsub/topic//orders/new to /zato/pubsub/topic/%2Forders/new, and
// reports whether it did. It does so only if the result is routed to one of Zato 3's pub/sub services, and the
// escaped slash starts that channel's last parameter. The caller must validate the new path.
func (m *Manager) EscapeTopic(r *http.Request) bool {
	raw := r.URL.RawPath
	if raw == "" {
		raw = r.URL.EscapedPath()
	}
	prefix, topic, found := strings.Cut(raw, "//")
	if !found {
		return false
	}
	u := *r.URL
	u.RawPath = prefix + "/%2F" + topic
	parts, ok := segments(nil, &u)
	if !ok {
		return false
	}
	e := m.routes.Load().root.find(parts, r.Method)
	if e == nil || !strings.HasPrefix(e.spec.Service, zatoV3Services) {
		return false
	}
	// The escape would hide an empty or dot segment from the caller's validation.
	last := len(e.pattern.Segments) - 1
	if last != strings.Count(prefix, "/") || !e.pattern.Segments[last].Rest || strings.Trim(parts[last], "/.") == "" {
		return false
	}
	r.URL.RawPath = u.RawPath
	return true
}
