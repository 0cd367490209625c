package pauseapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// The values of [RestoreDecision.Decision].
const (
	Deliver = "deliver" // a restored backlog, or what a source has after its restored position
	Discard = "discard" // the messages of a backlog, but not those that have arrived since
	Dismiss = "dismiss" // the item about lost request IDs
)

// RestoreDecision decides on channels after a restore. Exactly one of Channels and All must be set.
type RestoreDecision struct {
	Decision string   `json:"decision" jsonschema:"deliver or discard a restored backlog, deliver from the restored position of a source, or dismiss the item about the request IDs of an MCP channel"`
	Channels []string `json:"channels,omitempty" jsonschema:"their names, or those of jobs"`
	All      bool     `json:"all,omitempty" jsonschema:"all channels and jobs that wait for this decision"`
}

// RestoreDecided is the result of a [RestoreDecision].
type RestoreDecided struct {
	Channels []string `json:"channels"`
	Messages int64    `json:"messages" jsonschema:"number of restored messages that were released or deleted"`
}

// DecideRestored is POST /restored.
var DecideRestored = wire.Op[wire.Body[RestoreDecision], RestoreDecided]{
	ID:      "decideRestored",
	Method:  http.MethodPost,
	Path:    "/restored",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Timeout: time.Hour,
	Summary: "Deliver or discard the backlogs that a restore holds, continue its sources, or dismiss the item about lost request IDs. Returns 409 if a channel waits for no such decision.",
}
