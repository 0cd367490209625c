package api

import "time"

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
