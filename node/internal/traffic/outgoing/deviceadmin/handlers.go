// Package deviceadmin handles the admin operations for Modbus and OPC UA devices.
package deviceadmin

import (
	"context"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/deviceapi"
	"signalbox.internal/odb"
)

// Modbus reaches devices through a named node.
type Modbus interface {
	ReadRegisters(ctx context.Context, connection string, q deviceapi.RegisterQuery) (deviceapi.RegisterValues, error)
	SerialPorts(ctx context.Context, node string) ([]string, error)
}

// Browser browses an OPC UA server from a node that has applied revision.
type Browser interface {
	Browse(ctx context.Context, connection string, revision int64, q base.BrowseRequest) (base.BrowseResult, error)
}

// Sealer encrypts the plaintext secrets of a spec. current is the stored spec, or nil.
type Sealer interface {
	Seal(kind, name string, spec, current odb.Spec) error
}

// Handlers has what the operations need.
type Handlers struct {
	Modbus  Modbus
	Browser Browser
	Sealer  Sealer
	Target  func(*odb.OutgoingSpec) string // names a connection's remote system for the audit log
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(deviceapi.ReadRegisters, h.readRegisters),
		endpoint.Handle(deviceapi.ParseRegisterList, parseRegisterList),
		endpoint.Handle(deviceapi.ListSerialPorts, h.listSerialPorts),
		endpoint.Handle(deviceapi.BrowseConnection, h.browseConnection).Before(noteConnection),
		endpoint.Handle(deviceapi.GenerateClientCertificate, h.generateClientCertificate),
	}
}
