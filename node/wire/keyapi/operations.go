// Package keyapi declares the admin operations for the keys that encrypt secrets and gossip.
package keyapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// ListSecrets is GET /secrets.
var ListSecrets = wire.Op[wire.None, Secrets]{
	ID:      "listSecrets",
	Method:  http.MethodGet,
	Path:    "/secrets",
	Role:    odb.Viewer,
	Summary: "List the locations of the configuration's secrets and the keys that encrypt them. Secret values are never returned.",
}

// RotateKeysOp is POST /secrets/rotate.
var RotateKeysOp = wire.Op[wire.Body[RotateKeys], Rotation]{
	ID:      "rotateKeys",
	Method:  http.MethodPost,
	Path:    "/secrets/rotate",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Timeout: 2 * time.Minute,
	Summary: "Generate a new key and re-encrypt secrets and stored messages with it, one batch per request. Repeat with the returned key until the rotation is finished.",
}

// ForgetKeysOp is POST /secrets/forget.
var ForgetKeysOp = wire.Op[wire.Body[ForgetKeys], ForgottenKeys]{
	ID:      "forgetKeys",
	Method:  http.MethodPost,
	Path:    "/secrets/forget",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	DryRun:  true,
	Timeout: 5 * time.Minute,
	Summary: "Delete all keys except the primary, once the current configuration and the stored messages no longer need them. A dry run reports which earlier revisions still do.",
}

// GetKeyReplacement is GET /keys/replacement.
var GetKeyReplacement = wire.Op[wire.None, KeyReplacement]{
	ID:      "getKeyReplacement",
	Method:  http.MethodGet,
	Path:    "/keys/replacement",
	Role:    odb.Viewer,
	Summary: "Get the progress of the latest replacement of the CA and all shared keys, and the credentials that must be changed separately.",
}

// ReplaceKeysOp is POST /keys/replacement.
var ReplaceKeysOp = wire.Op[wire.Body[ReplaceKeys], KeyReplacement]{
	ID:      "replaceKeys",
	Method:  http.MethodPost,
	Path:    "/keys/replacement",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Status:  http.StatusAccepted,
	Summary: "Recover from a compromise: evict nodes, revoke tokens, and replace the CA and all shared keys while the cluster runs. The cluster coordinates the replacement; poll GET for progress.",
}

// ListGossipKeys is GET /gossip-keys.
var ListGossipKeys = wire.Op[wire.None, api.List[KeyedNode]]{
	ID:      "listGossipKeys",
	Method:  http.MethodGet,
	Path:    "/gossip-keys",
	Role:    odb.Viewer,
	Summary: "List the IDs of each node's gossip encryption keys, the active key first.",
}

// RotateGossipKeys is POST /gossip-keys/rotate.
var RotateGossipKeys = wire.Op[wire.None, KeyRotation]{
	ID:      "rotateGossipKeys",
	Method:  http.MethodPost,
	Path:    "/gossip-keys/rotate",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Timeout: 2 * time.Minute,
	Summary: "Rotate the gossip encryption key: install a new key on all nodes, switch to it and remove the old one, confirming each step before the next.",
}
