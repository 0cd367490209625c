package definitionadmin

import (
	"net/http"
	"strconv"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

// condition is what a write was based on.
type condition struct {
	version int64 // of If-Match
	create  bool  // If-None-Match: *
}

// conditionOf reads If-Match and If-None-Match; one of them is needed, so that
// nobody overwrites what he has not seen.
func conditionOf(c *endpoint.Call) (condition, error) {
	match, none := c.Header.Values("If-Match"), c.Header.Values("If-None-Match")
	switch {
	case len(match)+len(none) == 0:
		return condition{}, endpoint.Reject(http.StatusPreconditionRequired, api.CodePrecondition,
			"a precondition is required: send If-Match with the definition's ETag, or If-None-Match: * with PUT to create it")
	case len(match)+len(none) > 1:
		return condition{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "send exactly one If-Match or If-None-Match header")
	case len(none) == 1 && strings.TrimSpace(none[0]) != "*":
		return condition{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "If-None-Match accepts only *")
	case len(none) == 1:
		return condition{create: true}, nil
	}
	text := strings.TrimSpace(match[0])
	inner, quoted := strings.CutPrefix(text, `"`)
	inner, closed := strings.CutSuffix(inner, `"`)
	version, err := strconv.ParseInt(inner, 10, 64)
	if err != nil || !quoted || !closed || version < 1 {
		return condition{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid If-Match %.40q; expected one quoted version, such as \"3\"", text)
	}
	return condition{version: version}, nil
}

// holds checks the condition against the definition as it is; exists says
// whether there is one.
func (k condition) holds(kind, name string, def odb.Definition, exists bool) error {
	switch {
	case k.create && exists:
		return conflict(def, "%s %q already exists", kind, name)
	case !k.create && !exists:
		return endpoint.NotFound(kind, name)
	case exists && def.Version != k.version:
		return conflict(def, "%s %q is at version %d, but the change is based on version %d: another user changed it; review the current state and retry", kind, name, def.Version, k.version)
	}
	return nil
}

// conflict makes the problem that carries the current state.
func conflict(def odb.Definition, format string, args ...any) error {
	p := endpoint.Reject(http.StatusConflict, api.CodeConflict, format, args...)
	if current, err := endpoint.Marshal(def.Public()); err == nil {
		p.Current = current
	}
	return p
}

// requireCondition rejects a missing or invalid precondition before the body is read.
func requireCondition(c *endpoint.Call) error {
	_, err := conditionOf(c)
	return err
}
