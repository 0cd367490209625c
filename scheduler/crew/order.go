// Package crew executes job runs on nodes. It defines the leader's requests and the [Worker] that
// executes them and retains each outcome until a leader has recorded it.
//
// The caller supplies both the transport and the function that calls services.
package crew

import (
	"encoding/json"
	"time"

	"signalbox.internal/odb"
)

// Attempt identifies one attempt of a run.
type Attempt struct {
	Run     string `json:"run"`     // run ID, also the service's idempotency key
	Attempt int    `json:"attempt"` // starts at 1
}

// Order instructs a node to execute one attempt of a run.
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

// Report is the outcome of an attempt.
type Report struct {
	Attempt
	State   odb.RunState  `json:"state"` // done, failed or timed_out; unknown if the node stopped during the call
	Reason  string        `json:"reason,omitempty"`
	Waited  time.Duration `json:"waited"` // from receiving the order to starting the call
	Took    time.Duration `json:"took"`
	Version string        `json:"version,omitempty"`
	Size    int64         `json:"size"`
	Output  string        `json:"output,omitempty"`  // the last [odb.MaxRunOutput] bytes at most
	Refused bool          `json:"refused,omitempty"` // not started, so another node may run it; State is failed
}

// Ask is a request from the scheduler leader to a worker. It can carry orders to start runs,
// cancellations and confirmations of reports, or it can long-poll for reports. Several requests may
// be in flight at once.
type Ask struct {
	Term int64 `json:"term"` // the leader's term; a worker ignores terms below the highest it has seen
	// Number increases with each request to a node within a term. Orders that arrive after a later
	// request are rejected, so an attempt that is missing from a response will never start.
	Number  int64         `json:"number"`
	Orders  []Order       `json:"orders,omitempty"`
	Cancel  []string      `json:"cancel,omitempty"`  // run IDs
	Written []Attempt     `json:"written,omitempty"` // reports now in the ledger, which the worker discards
	Heard   int64         `json:"heard,omitempty"`   // last report number received (Answer.Last)
	Wait    time.Duration `json:"wait,omitempty"`    // how long to wait for a report; ignored if there are orders
}

// Answer is a worker's response to an [Ask].
type Answer struct {
	Term  int64  `json:"term"`  // highest term seen; if above the leader's, the request was ignored
	Since string `json:"since"` // identifies the worker process; changes on restart
	// Holds lists all running or unconfirmed attempts. An attempt that the ledger assigns to this
	// node but that is missing here was lost in a restart, or its order never arrived.
	Holds []Attempt `json:"holds"`
	Ended []Report  `json:"ended"` // reports after Ask.Heard, and the request's rejected orders
	Last  int64     `json:"last"`  // number of the last report in Ended
}
