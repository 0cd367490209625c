// Package pauseapi declares the admin operations for resuming a paused cluster.
package pauseapi

import (
	"net/http"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// GetPause is GET /pause.
var GetPause = wire.Op[wire.None, ClusterPause]{
	ID:      "getPause",
	Method:  http.MethodGet,
	Path:    "/pause",
	Role:    odb.Viewer,
	Summary: "Show whether a restore or salvage has paused the cluster, with the waiting items and their backlogs.",
}

// ResumeClusterOp is POST /resume.
var ResumeClusterOp = wire.Op[wire.Body[ResumeCluster], ClusterPause]{
	ID:      "resumeCluster",
	Method:  http.MethodPost,
	Path:    "/resume",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Summary: "Resume some or all items of a paused cluster. This cannot be undone, and does not lift the own pause of a job or backup schedule.",
}
