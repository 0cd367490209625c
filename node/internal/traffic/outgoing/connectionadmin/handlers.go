// Package connectionadmin handles the admin operations for testing outgoing connections.
package connectionadmin

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/odb"
)

// Tester tests outgoing connections. A remote system that fails is a result, not an error.
type Tester interface {
	// Test opens and pings a connection that need not be saved.
	Test(ctx context.Context, name string, spec *odb.OutgoingSpec) connectionapi.ConnectionTest
	// Verify checks the server of a saved SQL connection.
	Verify(ctx context.Context, name string) connectionapi.Verification
	// Target names a connection's remote system for the audit log.
	Target(spec *odb.OutgoingSpec) string
}

// Pinger pings saved connections. An error means that there is no such connection.
type Pinger interface {
	Ping(ctx context.Context, name string) (connectionapi.Ping, error)
}

// Handlers has what the operations need.
type Handlers struct {
	Tester  Tester
	Pinger  Pinger
	Changes *changeset.Writer
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(connectionapi.PingOp, h.ping),
		endpoint.Handle(connectionapi.TestConnectionOp, h.testConnection),
		endpoint.Handle(connectionapi.VerifyConnection, h.verifyConnection),
	}
}
