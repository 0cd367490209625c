// Package placementapi declares the admin operations for the ODB's checks, replicas and storage.
package placementapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// AcceptODB is POST /odb/accept.
var AcceptODB = wire.Op[wire.None, AcceptedODB]{
	ID:      "acceptODB",
	Method:  http.MethodPost,
	Path:    "/odb/accept",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Summary: "Accept an ODB that is behind this node, for example after it was restored from an older backup or emptied. The node discards its last known good configuration. Returns a conflict if the ODB is not behind.",
}

// CheckODB is GET /odb/check.
var CheckODB = wire.Op[wire.None, odb.CheckReport]{
	ID:      "checkODB",
	Method:  http.MethodGet,
	Path:    "/odb/check",
	Role:    odb.Admin,
	Timeout: time.Hour,
	Summary: "Check the ODB's location, settings, change log and references, and compare the replicas of a replicated ODB. Findings are returned in the response.",
}

// ShowODBGroup is GET /odb/group.
var ShowODBGroup = wire.Op[wire.None, ODBGroup]{
	ID:      "showODBGroup",
	Method:  http.MethodGet,
	Path:    "/odb/group",
	Role:    odb.Viewer,
	Summary: "Get the members of the replicated ODB: voters, leader, lag, reachability and how many more failures are tolerated. Any node responds, even without quorum. Returns 404 if the ODB is a file or a database server.",
}

// PlanRescue is GET /odb/rescue.
var PlanRescue = wire.Op[wire.None, RescuedODB]{
	ID:      "planRescue",
	Method:  http.MethodGet,
	Path:    "/odb/rescue",
	Role:    odb.Admin,
	Summary: "Preview a rescue from the newest reachable replica: the lost nodes and what may be lost with them. Returns a conflict if there is a quorum.",
}

// RescueODBOp is POST /odb/rescue.
var RescueODBOp = wire.Op[wire.Body[RescueODB], RescuedODB]{
	ID:      "rescueODB",
	Method:  http.MethodPost,
	Path:    "/odb/rescue",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	DryRun:  true,
	Summary: "Recover from permanent loss of quorum using the replica on the responding node or, if no node is named, the newest reachable one. Surviving nodes, and lost nodes that return, adopt this replica; data held only by the lost nodes is gone. Returns a conflict if there is a quorum.",
}

// RepairODBOp is POST /odb/repair.
var RepairODBOp = wire.Op[wire.Body[RepairODB], RepairedODB]{
	ID:      "repairODB",
	Method:  http.MethodPost,
	Path:    "/odb/repair",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Timeout: time.Hour,
	Summary: "Replace a replica that differs from a majority of equal replicas with their copy, and retain its files. Returns a conflict if the replica is not outvoted, or if the other voters would have no quorum meanwhile.",
}

// CopyODBOp is POST /odb/copy.
var CopyODBOp = wire.Op[wire.Body[CopyODB], wire.Raw]{
	ID:      "copyODB",
	Method:  http.MethodPost,
	Path:    "/odb/copy",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Media:   "application/x-ndjson",
	Timeout: time.Hour,
	Summary: "Migrate the ODB to another database while the cluster runs. Each response line is a CopyStep, and the last one has a done or problem field. Changes are paused during the copy. Canceling the request before the switchover aborts the migration.",
}

// ShowStorage is GET /odb/storage.
var ShowStorage = wire.Op[wire.None, odb.Storage]{
	ID:      "showStorage",
	Method:  http.MethodGet,
	Path:    "/odb/storage",
	Role:    odb.Admin,
	Timeout: 5 * time.Minute,
	Summary: "Get the ODB's retained history, its approximate size, and the unused data that the retention policy allows to be removed.",
}

// SetRetention is PUT /odb/storage.
var SetRetention = wire.Op[wire.Body[RetentionChange], odb.Retention]{
	ID:      "setRetention",
	Method:  http.MethodPut,
	Path:    "/odb/storage",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Summary: "Set the ODB's retention policy. Nodes remove expired data automatically every hour.",
}

// FreeStorage is POST /odb/storage/free.
var FreeStorage = wire.Op[wire.None, odb.Storage]{
	ID:      "freeStorage",
	Method:  http.MethodPost,
	Path:    "/odb/storage/free",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Timeout: time.Hour,
	Summary: "Remove expired data now. The response's spare fields report what was removed. Packages needed by a definition, a retained revision or a node are kept.",
}
