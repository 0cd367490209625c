// Package crew is the worker side of the job scheduler. It defines the scheduler leader's requests, and
// the [Worker] that executes job runs on each node and retains each outcome until a leader has recorded
// it.
//
// The caller supplies both the transport and the function that calls services.
package crew

import (
	"encoding/json"
	"time"

	"signalbox.internal/odb"
)

// Attempt identifies one attempt to execute a job run.
type Attempt struct {
	Run     string `json:"run"`     // run ID, also the service's idempotency key
	Attempt int    `json:"attempt"` // starts at 1
}

// Order is a start command: the scheduler leader's instruction to a worker to execute one attempt of a
// job run.
type Order struct {
	Attempt
	Job     string          `json:"job"` // job name
	Service string          `json:"service"`
	Payload json.RawMessage `json:"payload,omitempty"`
	Planned time.Time       `json:"planned"`
	Origin  odb.RunOrigin   `json:"origin"`
	CID     string          `json:"cid"`
	Timeout time.Duration   `json:"timeout"` // 0 means the service's timeout
}

// Report is a worker's result for one attempt to execute a job run.
type Report struct {
	Attempt
	State   odb.RunState  `json:"state"` // done, failed or timed_out; unknown if the node stopped during the call
	Reason  string        `json:"reason,omitempty"`
	Waited  time.Duration `json:"waited"` // from receiving the start command to starting the call
	Took    time.Duration `json:"took"`
	Version string        `json:"version,omitempty"`
	Size    int64         `json:"size"`
	Output  string        `json:"output,omitempty"`  // the last [odb.MaxRunOutput] bytes at most
	Refused bool          `json:"refused,omitempty"` // rejected without being started, so another node may run it; State is failed
	Final   bool          `json:"final,omitempty"`   // the failed run must not be retried
}

// Ask is a request from the scheduler leader to a worker. It can carry commands to start job runs,
// cancellations and confirmations of reports, or it can long-poll for reports. Several requests may be
// in flight at once.
type Ask struct {
	Term int64 `json:"term"` // the leader's term; a worker ignores terms below the highest it has seen
	// Number increases with each request to a node within a term. A worker rejects the start commands of a
	// request that a higher-numbered request has overtaken. An attempt that was sent earlier but is missing
	// from a response therefore cannot start later.
	Number  int64         `json:"number"`
	Orders  []Order       `json:"orders,omitempty"`
	Cancel  []string      `json:"cancel,omitempty"`  // run IDs
	Written []Attempt     `json:"written,omitempty"` // reports that the leader has stored; the worker discards them
	Heard   int64         `json:"heard,omitempty"`   // last report number received (Answer.Last)
	Wait    time.Duration `json:"wait,omitempty"`    // how long to wait for a report; ignored if there are start commands
}

// Answer is a worker's response to a request from the scheduler leader ([Ask]).
type Answer struct {
	Term  int64  `json:"term"`  // highest term seen; if above the leader's, the request was ignored
	Since string `json:"since"` // identifies the worker process; changes on restart
	// Holds lists the attempts that are running, or whose report the leader has not confirmed yet. If an
	// attempt is assigned to this node but missing here, it was lost in a restart or its start command never
	// arrived.
	Holds []Attempt `json:"holds"`
	Ended []Report  `json:"ended"` // reports numbered above Ask.Heard, and one per rejected start command
	Last  int64     `json:"last"`  // number of the last report in Ended

	// FirstTerm is the term of the first request that the process received, and Uptime is its age. They tell a
	// new leader whether the process would know of an attempt that an earlier leader has assigned.
	FirstTerm int64         `json:"first_term,omitempty"`
	Uptime    time.Duration `json:"uptime,omitempty"`
}
