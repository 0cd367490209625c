package mcp

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/textlimit"
)

// This file calls a service with a [service.API], which expects an HTTP request, as a tool.

// checkArguments describes the arguments that violate the tool's schema, or returns "". The service would take a
// missing parameter for an empty one.
func (t *Tool) checkArguments(arguments []byte) string {
	if t.input == nil {
		return ""
	}
	var lines []string
	for _, v := range t.input.Violations(arguments) {
		lines = append(lines, t.aliases.describeFault(v.Pointer(), v.Message))
	}
	return textlimit.Bytes(strings.Join(lines, "; "), maxErrorText)
}

// moveParameters turns the arguments that are path or query parameters into those of the call's request.
func moveParameters(c *service.Call, api *service.API) {
	c.HTTP.Params, c.HTTP.Query = map[string]string{}, map[string][]string{}
	body := []byte("{")
	ordered.Members(c.Input, func(name string, value json.RawMessage) {
		inPath, inQuery := slices.Contains(api.Params, name), slices.Contains(api.Query, name)
		if inPath {
			c.HTTP.Params[name] = parameterText(value)
		}
		if inQuery && string(value) != "null" {
			c.HTTP.Query[name] = []string{parameterText(value)}
		}
		if !inPath && !inQuery || slices.Contains(api.Fields, name) {
			body = appendMember(body, name, value)
		}
	})
	body = append(body, '}')
	c.Input = body
}

// parameterText also accepts a number, which a parameter is if a field with that type has its name.
func parameterText(value json.RawMessage) string {
	if text, ok := ordered.Text(value); ok {
		return text
	}
	return string(value)
}

// appendMember appends to the unfinished JSON of an object.
func appendMember(object []byte, name string, value json.RawMessage) []byte {
	if len(object) > 1 {
		object = append(object, ',')
	}
	return append(append(ordered.AppendText(object, name), ':'), value...)
}

// emptyResult returns the result for a successful reply without a body, which the output schema permits.
func (t *Tool) emptyResult() []byte {
	if t.wrapsOutput {
		return []byte("[]")
	}
	return []byte("{}")
}

func isEmptySuccess(r *service.Reply) bool {
	return r.Expected && len(r.Raw) == 0 && r.Status < http.StatusBadRequest
}
