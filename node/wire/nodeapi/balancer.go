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

// RequestRecord is what is known of a request that runs, or what became of it.
type RequestRecord struct {
	Node        string    `json:"node" jsonschema:"name of the node that received the request from the client"`
	Backend     string    `json:"backend,omitempty" jsonschema:"name of the node that is handling or last handled the request; empty if none"`
	Began       time.Time `json:"began"`
	Client      string    `json:"client" jsonschema:"address and port"`
	Method      string    `json:"method"`
	Host        string    `json:"host"`
	Path        string    `json:"path"`
	Proto       string    `json:"proto"`
	CID         string    `json:"cid" jsonschema:"correlation ID"`
	Status      int       `json:"status,omitempty" jsonschema:"response status; 0 if there was no response"`
	End         string    `json:"end,omitempty" jsonschema:"done, cut (the response was interrupted), canceled (the client disconnected) or a rejection code; empty while in flight"`
	Why         string    `json:"why,omitempty" jsonschema:"cause of the failure"`
	BytesIn     int64     `json:"bytes_in,omitempty"`
	BytesOut    int64     `json:"bytes_out,omitempty"`
	Retries     int       `json:"retries,omitempty" jsonschema:"number of nodes tried earlier"`
	QueueMS     float64   `json:"queue_ms,omitempty" jsonschema:"time until the request was dispatched to the backend"`
	ConnectMS   float64   `json:"connect_ms,omitempty" jsonschema:"time to connect to another node; absent if a connection was reused"`
	FirstByteMS float64   `json:"first_byte_ms,omitempty" jsonschema:"time to the first byte of the response"`
	TotalMS     float64   `json:"total_ms" jsonschema:"total duration, or elapsed time while in flight"`
}

// RequestRecords are requests of all nodes.
type RequestRecords struct {
	Items    []RequestRecord `json:"items"`
	Count    int             `json:"count" jsonschema:"total number of requests; items contains at most 1000"`
	Coverage api.Coverage    `json:"coverage"`
}
