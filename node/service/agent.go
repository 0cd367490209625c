package service

import (
	"net/http"

	"signalbox.internal/node/library/effect"
)

// CodeReadOnly is the code of an operation that was rejected because its call is read-only. Its status is 500.
const CodeReadOnly = "read_only"

// Agent marks a call that originates from a tool of an MCP channel. Nested and asynchronous calls, published
// messages, workflow steps and resends inherit it.
type Agent struct {
	// Caller is a digest of the channel's ID and the authenticated caller. It is empty for all other calls.
	Caller string `json:"caller,omitempty"`
	// ReadOnly limits the call to the operations that do not write.
	ReadOnly bool `json:"read_only,omitempty"`
}

// Agent returns the agent from which the call originates, or the zero value.
func (c *Call) Agent() Agent { return c.rootOrSelf().Identity.Agent }

// permitsReadOnly reports whether a read-only call may run an operation. The text of a query does not suffice, because
// a view can call a function that writes.
func permitsReadOnly(e effect.Effect, args []byte) bool {
	return e.Is(effect.Confined) || !e.Is(effect.ByStatement) && !e.Writes(args)
}

// ReadOnlyError returns the error for something that a read-only call must not do.
func ReadOnlyError(what string) *Error {
	e := Errorf(http.StatusInternalServerError, CodeReadOnly,
		"%s was rejected, because it can change data and the tool is read_only; remove it from the service, or remove read_only from the tool", what)
	e.Details = map[string]any{"sent": false}
	return e
}
