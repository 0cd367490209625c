// Package messageapi declares the admin operations for the message log.
package messageapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// ListMessages is GET /messages.
var ListMessages = wire.Op[MessageQuery, Messages]{
	ID:      "listMessages",
	Method:  http.MethodGet,
	Path:    "/messages",
	Role:    odb.Support,
	Summary: "List messages, newest first, with one row per message including its attempts. Paginated.",
}

// ListFailureGroups is GET /messages/groups.
var ListFailureGroups = wire.Op[FailureGroupQuery, FailureGroups]{
	ID:      "listFailureGroups",
	Method:  http.MethodGet,
	Path:    "/messages/groups",
	Role:    odb.Support,
	Summary: "List the unresolved messages of all nodes grouped by cause, the largest group first.",
}

// MessageTimelineInput is the input of [MessageTimeline].
type MessageTimelineInput struct {
	Key string `query:"key" required:"handler" help:"a business key: VALUE or NAME=VALUE, matched exactly"`
}

// MessageTimeline is GET /messages/timeline.
var MessageTimeline = wire.Op[MessageTimelineInput, Timeline]{
	ID:      "messageTimeline",
	Method:  http.MethodGet,
	Path:    "/messages/timeline",
	Role:    odb.Support,
	Summary: "Get the timeline of a business key across all nodes: its newest 200 messages, attempts and resends, with their outgoing calls.",
}

// GetMessageContent is GET /messages/{id}/content.
var GetMessageContent = wire.Op[wire.ID, MessageContent]{
	ID:      "messageContent",
	Method:  http.MethodGet,
	Path:    "/messages/{id}/content",
	Role:    odb.Support,
	Audit:   wire.AuditReads,
	Summary: "Get the stored input and output of a message. The monitoring definition sets the required role.",
}

// TraceInput is the input of [GetTrace].
type TraceInput struct {
	CID string `path:"cid"`
}

// GetTrace is GET /trace/{cid}.
var GetTrace = wire.Op[TraceInput, Trace]{
	ID:      "trace",
	Method:  http.MethodGet,
	Path:    "/trace/{cid}",
	Role:    odb.Support,
	Summary: "Get the trace for a correlation ID across all nodes: messages, spans, requests rejected by the load balancer and job runs.",
}

// ResendMessages is POST /messages/resend.
var ResendMessages = wire.Op[wire.Body[Resend], ResentMessages]{
	ID:      "resendMessages",
	Method:  http.MethodPost,
	Path:    "/messages/resend",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	DryRun:  true,
	Timeout: 2 * time.Minute,
	Summary: "Resend messages, each with a new correlation ID, and wait for the outcomes. No message is sent twice under the same key. One failed message can be resent with a corrected input.",
}

// DiscardMessages is POST /messages/discard.
var DiscardMessages = wire.Op[wire.Body[Discard], DiscardedMessages]{
	ID:      "discardMessages",
	Method:  http.MethodPost,
	Path:    "/messages/discard",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Timeout: 2 * time.Minute,
	Summary: "Resolve failed messages without processing them. A failed file is moved to the discarded folder.",
}
