// Package rehearsalapi declares the admin operations that rehearse a change on retained messages.
package rehearsalapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// StartRehearsal is POST /rehearsals.
var StartRehearsal = wire.Op[wire.Body[Request], Rehearsal]{
	ID:      "startRehearsal",
	Method:  http.MethodPost,
	Path:    "/rehearsals",
	Role:    odb.Developer,
	Effect:  wire.ReadOnly,
	Status:  http.StatusAccepted,
	MaxBody: wire.LargeBody,
	Timeout: 2 * time.Minute,
	Summary: "Start to run the retained samples through the current and the proposed code and configuration, without effects. It also requires the role that can read message content.",
}

// IDInput names a rehearsal.
type IDInput struct {
	ID string `path:"id"`
}

// ShowRehearsal is GET /rehearsals/{id}.
var ShowRehearsal = wire.Op[IDInput, Rehearsal]{
	ID:      "showRehearsal",
	Method:  http.MethodGet,
	Path:    "/rehearsals/{id}",
	Role:    odb.Viewer,
	Audit:   wire.AuditReads,
	Summary: "Get the progress and result of a rehearsal. Only the user who started it gets more than its verdict and counts.",
}

// CancelRehearsal is POST /rehearsals/{id}/cancel.
var CancelRehearsal = wire.Op[IDInput, wire.None]{
	ID:      "cancelRehearsal",
	Method:  http.MethodPost,
	Path:    "/rehearsals/{id}/cancel",
	Role:    odb.Developer,
	Effect:  wire.ReadOnly,
	Summary: "Cancel a rehearsal that you started. An admin can cancel any.",
}
