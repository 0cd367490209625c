package messageadmin

import (
	"strings"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/messageapi"
)

// restrictTargets removes the values of messages and responses from the targets of spans, unless the caller may
// read content. Otherwise the read is audited.
func restrictTargets(c *endpoint.Call, spans []messageapi.Span) {
	granted := c.Content().Granted()
	for i, s := range spans {
		switch public := targetWithoutValues(s); {
		case public == s.Target:
		case granted:
			c.Notes.Looked = true
		default:
			spans[i].Target = public
		}
	}
}

// targetWithoutValues returns as much of a target as cannot have come from a message or a response.
func targetWithoutValues(s messageapi.Span) string {
	switch protocol, _, _ := strings.Cut(s.Operation, "."); {
	case s.Template != "":
		return s.Template
	case protocol == "http":
		method, _, _ := strings.Cut(s.Target, " ")
		return method
	case protocol == "sql", protocol == "soap", protocol == "redis", protocol == "modbus":
		return s.Target
	}
	return ""
}
