// Package promotionapi declares the admin operations for promotions and their verification.
package promotionapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// PlanMerge is POST /merge/plan.
var PlanMerge = wire.Op[wire.Body[MergeRequest], Merge]{
	ID:      "planMerge",
	Method:  http.MethodPost,
	Path:    "/merge/plan",
	Role:    odb.Developer,
	Effect:  wire.ReadOnly,
	MaxBody: wire.LargeBody,
	Timeout: 2 * time.Minute,
	Summary: "Compare a project and the configuration with what the same source promoted before. Returns what is copied, what is retained, conflicts, risks and errors. Changes nothing.",
}

// MergeOp is POST /merge.
var MergeOp = wire.Op[wire.Body[MergeRequest], Merge]{
	ID:      "merge",
	Method:  http.MethodPost,
	Path:    "/merge",
	Role:    odb.Developer,
	Effect:  wire.Destructive,
	MaxBody: wire.LargeBody,
	Timeout: 5 * time.Minute,
	Summary: "Merge a project as one revision. With conflicts or another digest (409), or with errors (422), nothing changes and the problem's details are the plan. New Python code requires the admin role.",
}

// Revert is POST /revert.
var Revert = wire.Op[wire.Body[RevertRequest], Merge]{
	ID:      "revert",
	Method:  http.MethodPost,
	Path:    "/revert",
	Role:    odb.Developer,
	Effect:  wire.Destructive,
	DryRun:  true,
	Timeout: 2 * time.Minute,
	Summary: "Undo one revision and retain later changes. It is rejected as a merge is. A dry run returns the plan.",
}

// GetDrift is GET /drift.
var GetDrift = wire.Op[wire.None, DriftReport]{
	ID:      "drift",
	Method:  http.MethodGet,
	Path:    "/drift",
	Role:    odb.Viewer,
	Summary: "Get the latest promotion from each source, the local changes of what was promoted, and the reverted promotions.",
}

// DiscardDrift is POST /drift/discard.
var DiscardDrift = wire.Op[wire.Body[DiscardRequest], Merge]{
	ID:      "discardDrift",
	Method:  http.MethodPost,
	Path:    "/drift/discard",
	Role:    odb.Developer,
	Effect:  wire.Destructive,
	DryRun:  true,
	Timeout: 2 * time.Minute,
	Summary: "Return one definition or package to its promoted state, and retain everything else. It is rejected as a merge is, or with 410 if the history lacks that state. A dry run returns the plan.",
}

// VerifyRevision is POST /verify.
var VerifyRevision = wire.Op[wire.Body[VerifyRequest], CallVerification]{
	ID:      "verifyRevision",
	Method:  http.MethodPost,
	Path:    "/verify",
	Role:    odb.Developer,
	Effect:  wire.ReadOnly,
	MaxBody: wire.InputBody,
	Audit:   wire.AuditDenied,
	Summary: "Count the calls, workflow runs and integration records that a revision affects, and those of active changes that failed or were never verified. Call it right after the revision, then poll with the checkpoint of that response. The cluster records the result.",
}

// AcceptRevision is POST /verify/accept.
var AcceptRevision = wire.Op[wire.Body[AcceptRequest], wire.None]{
	ID:      "acceptRevision",
	Method:  http.MethodPost,
	Path:    "/verify/accept",
	Role:    odb.Developer,
	Effect:  wire.Mutating,
	Summary: "Accept a revision and all earlier ones although they failed or were not verified, so that later verifications can pass.",
}
