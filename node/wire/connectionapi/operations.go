// Package connectionapi declares the admin operations for testing and describing outgoing connections.
package connectionapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// PingInput is the input of [PingOp].
type PingInput struct {
	Kind string `path:"kind"`
	Name string `path:"name"`
}

// PingOp is POST /definitions/{kind}/{name}/ping.
var PingOp = wire.Op[PingInput, Ping]{
	ID:         "ping",
	Method:     http.MethodPost,
	Path:       "/definitions/{kind}/{name}/ping",
	Role:       odb.Operator,
	Effect:     wire.Mutating,
	ReadOnlyAt: "/definitions/outgoing/{name}/ping",
	Summary:    "Ping the remote system of an outgoing connection.",
}

// TestConnectionOp is POST /connections/test.
var TestConnectionOp = wire.Op[wire.Body[TestConnection], ConnectionTest]{
	ID:      "testConnection",
	Method:  http.MethodPost,
	Path:    "/connections/test",
	Role:    odb.Developer,
	Effect:  wire.ReadOnly,
	MaxBody: 4 * wire.SmallBody,
	Summary: "Open and ping an outgoing connection without saving it, from this node or the node of its serial line. The spec is validated as it is for a save. A remote system that fails is a result, not an error.",
}

// VerifyConnection is POST /connections/{name}/verify.
var VerifyConnection = wire.Op[wire.Name, Verification]{
	ID:      "verifyConnection",
	Method:  http.MethodPost,
	Path:    "/connections/{name}/verify",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Timeout: 2 * time.Minute,
	Summary: "Check types, time zones, commit and rollback on the server of an SQL connection, in a temporary table. A failed check is a result, not an error.",
}
