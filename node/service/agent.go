package service

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
)

// CodeReadOnly is the code of an operation that was rejected because its call is read-only. Its status is 500.
const CodeReadOnly = "read_only"

// Agent marks a call that originates from a tool of an MCP channel. Nested and asynchronous calls, published
// messages, workflow steps and resends inherit it.
type Agent struct {
	// Caller is a digest of the channel's ID and the authenticated caller. It is empty for all other calls.
	Caller string `json:"caller,omitempty"`
	// ReadOnly limits the call to the operations of [Host.WithReadOnly].
	ReadOnly bool `json:"read_only,omitempty"`
}

// Agent returns the agent from which the call originates, or the zero value.
func (c *Call) Agent() Agent { return c.rootOrSelf().Identity.Agent }

// WithReadOnly returns a host that restricts read-only calls to the library and to the operations that permitted
// derives from all others.
func (h *Host) WithReadOnly(permitted func(all map[string]Operation) map[string]Operation) *Host {
	out := *h
	out.readOnly = map[string]Operation{}
	maps.Copy(out.readOnly, permitted(maps.Clone(h.ops)))
	return &out
}

// operation returns the implementation of a host operation for a call.
func (h *Host) operation(c *Call, name string) (Operation, bool) {
	op, ok := h.ops[name]
	if !ok || h.readOnly == nil || !c.Agent().ReadOnly || h.library[name] {
		return op, ok
	}
	if op, ok := h.readOnly[name]; ok {
		return op, true
	}
	return func(context.Context, *Call, json.RawMessage) (any, error) { return nil, ReadOnlyError(name) }, true
}

// ReadOnlyError returns the error for something that a read-only call must not do.
func ReadOnlyError(what string) *Error {
	e := Errorf(http.StatusInternalServerError, CodeReadOnly,
		"%s was rejected, because it can change data and the tool is read_only; remove it from the service, or remove read_only from the tool", what)
	e.Details = map[string]any{"sent": false}
	return e
}
