// Package hostapi declares the admin operations for setting up other hosts through a node.
package hostapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// InspectHostOp is POST /hosts/inspect.
var InspectHostOp = wire.Op[wire.Body[InspectHost], SetupHost]{
	ID:      "inspectHost",
	Method:  http.MethodPost,
	Path:    "/hosts/inspect",
	Role:    odb.Admin,
	Effect:  wire.ReadOnly,
	Summary: "Describe a host that is waiting for setup. The responding node connects to it and verifies it against the link's fingerprint.",
}

// ForwardSetupOp is POST /hosts/setup.
var ForwardSetupOp = wire.Op[wire.Body[ForwardSetup], SetupResult]{
	ID:      "forwardSetup",
	Method:  http.MethodPost,
	Path:    "/hosts/setup",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Timeout: 10 * time.Minute,
	Summary: "Forward a join request to a host that is waiting for setup, to add or replace a node. Responds when the new node is serving, or with a warning after two minutes.",
}
