package nodeapi

import (
	"time"

	"signalbox.internal/node/api"
)

// Balancer is how requests are spread over the nodes.
type Balancer struct {
	Nodes    []Backend        `json:"nodes" jsonschema:"cluster-wide view of each node"`
	Views    []Backend        `json:"views" jsonschema:"each responding node's view of every node, including itself"`
	Queued   int64            `json:"queued" jsonschema:"queued requests on all nodes"`
	Refused  map[string]int64 `json:"refused" jsonschema:"requests that no node served since each node started, by rejection code"`
	Coverage api.Coverage     `json:"coverage"`
}

// Backend is a node as one that gets requests.
type Backend struct {
	Name       string    `json:"name"`
	By         string    `json:"by,omitempty" jsonschema:"name of the node that reports this view"`
	State      string    `json:"state" jsonschema:"up, down, draining or maintenance"`
	Since      time.Time `json:"since"`
	Why        string    `json:"why,omitempty" jsonschema:"why the node receives no requests, or less than its share"`
	Weight     int       `json:"weight"`
	InFlight   int64     `json:"in_flight" jsonschema:"in-flight requests; in another node's view, only those that the other node forwarded"`
	Requests   int64     `json:"requests"`
	PerSecond  float64   `json:"per_second" jsonschema:"request rate over the last 30 to 60 seconds"`
	Errors     int64     `json:"errors" jsonschema:"requests for which the node returned no complete response"`
	Retries    int64     `json:"retries" jsonschema:"requests retried on this node after they failed on another"`
	Ejections  int64     `json:"ejections" jsonschema:"number of times the node was ejected for failed or slow responses"`
	P50MS      float64   `json:"p50_ms"`
	P95MS      float64   `json:"p95_ms"`
	P99MS      float64   `json:"p99_ms"`
	CheckedAt  time.Time `json:"checked_at,omitzero" jsonschema:"time of the last health check by another node"`
	CheckMS    float64   `json:"check_ms,omitempty"`
	CheckError string    `json:"check_error,omitempty"`
}

// RequestRecords are requests of all nodes.
type RequestRecords struct {
	Items    []api.RequestRecord `json:"items"`
	Count    int                 `json:"count" jsonschema:"total number of requests; items contains at most 1000"`
	Coverage api.Coverage        `json:"coverage"`
}
