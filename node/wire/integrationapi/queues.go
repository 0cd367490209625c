package integrationapi

import (
	"net/http"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// The values of [TargetQueue.State], in addition to those of [Summary.State].
const (
	StateStopped = "stopped" // a failed message holds the queue
	StateMissing = "missing" // the queue has no channel
)

// TargetQueue describes the queue of one target.
type TargetQueue struct {
	Name       string `json:"name" jsonschema:"identifies the queue within its integration"`
	Target     string `json:"target"`
	Connection string `json:"connection"`
	Service    string `json:"service" jsonschema:"delivers its messages"`
	Channel    string `json:"channel,omitempty"`

	State  string      `json:"state" jsonschema:"active, paused (by an operator), blocked (see reason), stopped (until its failed message is resent or discarded), disabled, or missing (it has no channel)"`
	Reason string      `json:"reason,omitempty"`
	Cause  *base.Cause `json:"cause,omitempty"`

	Waiting       int64   `json:"waiting" jsonschema:"can include up to 10 messages that were delivered in the last seconds"`
	OldestSeconds float64 `json:"oldest_seconds,omitempty" jsonschema:"age of the oldest waiting message"`
	Delivered     int64   `json:"delivered"`
	Rejected      int64   `json:"rejected" jsonschema:"failed messages that await a resend or discard"`
}

// QueueInput names a queue.
type QueueInput struct {
	Name  string `path:"name"`
	Queue string `path:"queue"`
}

// PauseTargetQueue is POST /integrations/{name}/queues/{queue}/pause.
var PauseTargetQueue = wire.Op[QueueInput, wire.None]{
	ID:      "pauseTargetQueue",
	Method:  http.MethodPost,
	Path:    "/integrations/{name}/queues/{queue}/pause",
	Role:    odb.Operator,
	Effect:  wire.Destructive,
	Summary: "Pause the delivery to one target of an integration. Its queue continues to store messages.",
}

// ResumeTargetQueue is POST /integrations/{name}/queues/{queue}/resume.
var ResumeTargetQueue = wire.Op[QueueInput, wire.None]{
	ID:      "resumeTargetQueue",
	Method:  http.MethodPost,
	Path:    "/integrations/{name}/queues/{queue}/resume",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Summary: "Resume the delivery to one target of an integration.",
}
