// Package nodeapi declares the admin operations for nodes, their certificates and the load balancer.
package nodeapi

import (
	"net/http"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// GetTopology is GET /topology.
var GetTopology = wire.Op[wire.None, Topology]{
	ID:      "topology",
	Method:  http.MethodGet,
	Path:    "/topology",
	Role:    odb.Viewer,
	Summary: "Get the cluster topology: nodes, link round-trip time, packet loss and clock skew, reachability, and whether the cluster is partitioned.",
}

// GetNode is GET /nodes/{name}.
var GetNode = wire.Op[wire.Name, NodeDetail]{
	ID:      "getNode",
	Method:  http.MethodGet,
	Path:    "/nodes/{name}",
	Role:    odb.Viewer,
	Summary: "Get a node's self-reported state, connections, live metrics and the definitions it could not activate.",
}

// SetRotationOp is PUT /nodes/{name}/rotation.
var SetRotationOp = wire.Op[wire.NameAndBody[SetRotation], Node]{
	ID:      "setRotation",
	Method:  http.MethodPut,
	Path:    "/nodes/{name}/rotation",
	Role:    odb.Operator,
	Effect:  wire.Destructive,
	Summary: "Bring a node online, drain it or put it into maintenance. Returns the node; work lists what is still running there.",
}

// SetWeightOp is PUT /nodes/{name}/weight.
var SetWeightOp = wire.Op[wire.NameAndBody[SetWeight], Node]{
	ID:      "setWeight",
	Method:  http.MethodPut,
	Path:    "/nodes/{name}/weight",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Summary: "Set a node's relative share of the cluster's requests. Returns the node.",
}

// RemoveNode is DELETE /nodes/{name}.
var RemoveNode = wire.Op[wire.Name, wire.None]{
	ID:      "removeNode",
	Method:  http.MethodDelete,
	Path:    "/nodes/{name}",
	Role:    odb.Admin,
	Summary: "Permanently evict a node. The other nodes stop communicating with it.",
}

// RestartNode is POST /nodes/{name}/restart.
var RestartNode = wire.Op[wire.Name, Node]{
	ID:      "restartNode",
	Method:  http.MethodPost,
	Path:    "/nodes/{name}/restart",
	Role:    odb.Operator,
	Effect:  wire.Destructive,
	Summary: "Shut down a node gracefully so that its supervisor restarts it. Returns the node's previous state; its started field changes once the new process is running.",
}

// GetBalancer is GET /balancer.
var GetBalancer = wire.Op[wire.None, Balancer]{
	ID:      "balancer",
	Method:  http.MethodGet,
	Path:    "/balancer",
	Role:    odb.Viewer,
	Summary: "Get load balancing status: each node's state, its request metrics and why it receives less than its share, both cluster-wide and as seen by each node.",
}

// RequestsInput is the input of [RunningRequests] and [FailedRequests].
type RequestsInput struct {
	CID string `query:"cid" help:"filter by correlation ID"`
}

// RunningRequests is GET /balancer/running.
var RunningRequests = wire.Op[RequestsInput, RequestRecords]{
	ID:      "runningRequests",
	Method:  http.MethodGet,
	Path:    "/balancer/running",
	Role:    odb.Support,
	Summary: "List in-flight requests on all responding nodes, oldest first.",
}

// FailedRequests is GET /balancer/failed.
var FailedRequests = wire.Op[RequestsInput, RequestRecords]{
	ID:      "failedRequests",
	Method:  http.MethodGet,
	Path:    "/balancer/failed",
	Role:    odb.Support,
	Summary: "List recent requests that were rejected, failed, aborted or retried on another node, or that waited a second or more for a response. Covers all responding nodes, newest first.",
}

// ListCertificates is GET /certificates.
var ListCertificates = wire.Op[wire.None, Certificates]{
	ID:      "listCertificates",
	Method:  http.MethodGet,
	Path:    "/certificates",
	Role:    odb.Viewer,
	Summary: "List the certificate authority, each node's certificates and the configured certificates and PGP keys, with names, serial numbers and expiry dates. Keys are never returned.",
}
