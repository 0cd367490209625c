// Package deviceapi declares the admin operations for Modbus and OPC UA devices.
package deviceapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// ReadRegisters is POST /connections/{name}/registers.
var ReadRegisters = wire.Op[wire.NameAndBody[RegisterQuery], RegisterValues]{
	ID:      "readRegisters",
	Method:  http.MethodPost,
	Path:    "/connections/{name}/registers",
	Role:    odb.Developer,
	Effect:  wire.ReadOnly,
	Audit:   wire.AuditDenied,
	Summary: "Read up to 200 Modbus registers once, with raw and converted values. A register that cannot be read is a result, not an error.",
}

// ParseRegisterList is POST /channels/register-list.
var ParseRegisterList = wire.Op[wire.Body[RegisterImport], RegisterList]{
	ID:      "parseRegisterList",
	Method:  http.MethodPost,
	Path:    "/channels/register-list",
	Role:    odb.Developer,
	Effect:  wire.ReadOnly,
	MaxBody: 4 * wire.SmallBody,
	Audit:   wire.AuditDenied,
	Summary: "Convert a Modbus register list from CSV or xlsx. Ambiguities are returned as options to set. Changes nothing.",
}

// ListSerialPorts is GET /nodes/{name}/serial-ports.
var ListSerialPorts = wire.Op[wire.Name, api.List[string]]{
	ID:      "listSerialPorts",
	Method:  http.MethodGet,
	Path:    "/nodes/{name}/serial-ports",
	Role:    odb.Developer,
	Summary: "List the serial ports of a node's host, without opening them.",
}

// BrowseConnection is POST /connections/{name}/browse.
var BrowseConnection = wire.Op[wire.NameAndBody[base.BrowseRequest], base.BrowseResult]{
	ID:      "browseConnection",
	Method:  http.MethodPost,
	Path:    "/connections/{name}/browse",
	Role:    odb.Operator,
	Effect:  wire.ReadOnly,
	Timeout: 2 * time.Minute,
	Summary: "List the children of a node of an OPC UA server, with the types and values of variables. A server that fails is a result, not an error.",
}

// GenerateClientCertificate is POST /connections/{name}/certificate.
var GenerateClientCertificate = wire.Op[wire.Name, ClientCertificate]{
	ID:      "generateClientCertificate",
	Method:  http.MethodPost,
	Path:    "/connections/{name}/certificate",
	Role:    odb.Developer,
	Effect:  wire.ReadOnly,
	Summary: "Generate a client certificate and an encrypted key for an OPC UA connection, which need not exist yet. Nothing is saved.",
}
