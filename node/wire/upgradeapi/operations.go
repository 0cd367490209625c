// Package upgradeapi declares the admin operations for upgrading a node or a cluster.
package upgradeapi

import (
	"io"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// GetUpgrade is GET /upgrade.
var GetUpgrade = wire.Op[wire.None, Upgrade]{
	ID:      "getUpgrade",
	Method:  http.MethodGet,
	Path:    "/upgrade",
	Role:    odb.Viewer,
	Summary: "Get the progress of this node's latest binary upgrade. The request blocks during the switchover.",
}

// BeginUpgradeOp is POST /upgrade.
var BeginUpgradeOp = wire.Op[wire.Body[BeginUpgrade], Upgrade]{
	ID:      "beginUpgrade",
	Method:  http.MethodPost,
	Path:    "/upgrade",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Status:  http.StatusAccepted,
	Summary: "Upgrade the node to another binary on its host. The new process takes over the listening ports and returns them if it does not become ready. Requires the node's local token. Returns once the binary has been checked; poll GET /upgrade for progress.",
}

// GetClusterUpgrade is GET /upgrade/cluster.
var GetClusterUpgrade = wire.Op[wire.None, ClusterUpgrade]{
	ID:      "getClusterUpgrade",
	Method:  http.MethodGet,
	Path:    "/upgrade/cluster",
	Role:    odb.Viewer,
	Summary: "Get the per-member progress of the latest cluster upgrade.",
}

// ListUpgradeMembers is GET /upgrade/cluster/members.
var ListUpgradeMembers = wire.Op[wire.None, api.List[UpgradeMember]]{
	ID:      "listUpgradeMembers",
	Method:  http.MethodGet,
	Path:    "/upgrade/cluster/members",
	Role:    odb.Viewer,
	Summary: "List the nodes and witnesses with their versions and platforms, and what prevents their remote upgrade.",
}

// UploadBinaryInput is the input of [UploadBinary].
type UploadBinaryInput struct {
	Signature string    `header:"X-Signature" required:"handler" help:"content of the binary's .minisig file, in base64"`
	Body      io.Reader `body:"application/octet-stream"`
}

// UploadBinary is POST /upgrade/cluster/binaries.
var UploadBinary = wire.Op[UploadBinaryInput, base.UpgradeBinary]{
	ID:      "uploadBinary",
	Method:  http.MethodPost,
	Path:    "/upgrade/cluster/binaries",
	Role:    odb.Admin,
	Effect:  wire.Mutating,
	Status:  http.StatusCreated,
	MaxBody: base.MaxBinary,
	Timeout: 2 * time.Hour,
	Summary: "Upload a signed binary of at most 512 MiB for a cluster upgrade. It replaces this node's previous upload for the same platform.",
}

// BeginClusterUpgradeOp is POST /upgrade/cluster.
var BeginClusterUpgradeOp = wire.Op[wire.Body[BeginClusterUpgrade], ClusterUpgrade]{
	ID:      "beginClusterUpgrade",
	Method:  http.MethodPost,
	Path:    "/upgrade/cluster",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Status:  http.StatusAccepted,
	Summary: "Upgrade all nodes and witnesses, one at a time, to binaries that were uploaded to this node. If a member does not become healthy, all members roll back. Poll GET /upgrade/cluster for progress.",
}

// AbortClusterUpgrade is POST /upgrade/cluster/abort.
var AbortClusterUpgrade = wire.Op[wire.None, ClusterUpgrade]{
	ID:      "abortClusterUpgrade",
	Method:  http.MethodPost,
	Path:    "/upgrade/cluster/abort",
	Role:    odb.Admin,
	Effect:  wire.Mutating,
	Summary: "Abort the cluster upgrade and return all members to their previous binary. Returns a conflict once the upgrade is committed.",
}
