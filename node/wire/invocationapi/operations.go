// Package invocationapi declares the admin operations for calling a service directly.
package invocationapi

import (
	"encoding/json"
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// InvokeInput is the input of [Invoke].
type InvokeInput struct {
	Name  string          `path:"name"`
	Async bool            `query:"async" help:"return 202 with the correlation ID immediately; poll GET /invocations/{id} for the result"`
	CID   string          `header:"X-Correlation-ID" help:"8 to 64 letters, digits and . _ -; echoed in the response"`
	Body  json.RawMessage `body:"any"`
}

// Invoke is POST /services/{name}/invoke.
var Invoke = wire.Op[InvokeInput, wire.Raw]{
	ID:      "invoke",
	Method:  http.MethodPost,
	Path:    "/services/{name}/invoke",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Media:   "*/*",
	MaxBody: wire.InputBody,
	Timeout: 10 * time.Minute,
	Audit:   wire.AuditDenied,
	Summary: "Invoke a service with the request body as input. Returns the service's response unchanged, with X-Service-Status if the service set a status. Internal failure details are returned only to developers.",
}

// ShowInvocation is GET /invocations/{id}.
var ShowInvocation = wire.Op[wire.ID, Invocation]{
	ID:      "showInvocation",
	Method:  http.MethodGet,
	Path:    "/invocations/{id}",
	Role:    odb.Operator,
	Summary: "Get the result of an asynchronous call by correlation ID. The node that ran the call retains the result for 15 minutes, for the caller and for developers who may read message content.",
}
