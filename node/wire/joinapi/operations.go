// Package joinapi declares the admin operations for joining a cluster.
package joinapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// CommitToJoin is POST /join/commit.
var CommitToJoin = wire.Op[wire.Body[JoinCommit], JoinSalt]{
	ID:      "commitToJoin",
	Method:  http.MethodPost,
	Path:    "/join/commit",
	Timeout: 15 * time.Second,
	Summary: "Submit a commitment to a new node's key, as the first step of joining without a token. No authentication required.",
}

// Join is POST /join.
var Join = wire.Op[wire.Body[JoinAsk], JoinAnswer]{
	ID:      "join",
	Method:  http.MethodPost,
	Path:    "/join",
	Timeout: 30 * time.Second,
	Summary: "Join the cluster with a join token or an administrator's approval. Repeat the request to poll its status. No access token required.",
}

// JoinAsWitness is POST /join/witness.
var JoinAsWitness = wire.Op[wire.Body[WitnessAsk], WitnessAnswer]{
	ID:      "joinAsWitness",
	Method:  http.MethodPost,
	Path:    "/join/witness",
	Effect:  wire.Mutating,
	Timeout: 30 * time.Second,
	Summary: "Join the replicated ODB as a witness with a witness join token, or renew a witness certificate. No access token required.",
}

// RemoveWitness is DELETE /odb/witnesses/{name}.
var RemoveWitness = wire.Op[wire.Name, wire.None]{
	ID:      "removeWitness",
	Method:  http.MethodDelete,
	Path:    "/odb/witnesses/{name}",
	Role:    odb.Admin,
	Summary: "Remove a witness from the replicated ODB by name or ID.",
}

// ListJoinTokens is GET /join-tokens.
var ListJoinTokens = wire.Op[wire.None, api.List[odb.JoinToken]]{
	ID:      "listJoinTokens",
	Method:  http.MethodGet,
	Path:    "/join-tokens",
	Role:    odb.Admin,
	Summary: "List join tokens, without their secrets.",
}

// CreateJoinTokenOp is POST /join-tokens.
var CreateJoinTokenOp = wire.Op[wire.Body[CreateJoinToken], NewJoinToken]{
	ID:      "createJoinToken",
	Method:  http.MethodPost,
	Path:    "/join-tokens",
	Role:    odb.Admin,
	Effect:  wire.Mutating,
	Status:  http.StatusCreated,
	Summary: "Create a join token. The secret is returned only in this response.",
}

// DeleteJoinToken is DELETE /join-tokens/{id}.
var DeleteJoinToken = wire.Op[wire.ID, wire.None]{
	ID:      "deleteJoinToken",
	Method:  http.MethodDelete,
	Path:    "/join-tokens/{id}",
	Role:    odb.Admin,
	Summary: "Revoke a join token.",
}

// ListJoinRequests is GET /join-requests.
var ListJoinRequests = wire.Op[wire.None, api.List[WaitingBox]]{
	ID:      "listJoinRequests",
	Method:  http.MethodGet,
	Path:    "/join-requests",
	Role:    odb.Admin,
	Summary: "List pending join requests.",
}

// DecideJoinInput is the input of [DecideJoinOp].
type DecideJoinInput struct {
	ID   string     `path:"id"`
	Body DecideJoin `body:"json"`
}

// DecideJoinOp is POST /join-requests/{id}.
var DecideJoinOp = wire.Op[DecideJoinInput, wire.None]{
	ID:      "decideJoin",
	Method:  http.MethodPost,
	Path:    "/join-requests/{id}",
	Role:    odb.Admin,
	Effect:  wire.Mutating,
	Summary: "Approve or deny a join request.",
}
