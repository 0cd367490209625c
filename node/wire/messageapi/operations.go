// Package messageapi declares the admin operations for the message log.
// It is not part of the public Go API.
package messageapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// ListMessagesInput is the input of [ListMessages].
type ListMessagesInput struct {
	CID        string     `query:"cid" help:"filter by correlation ID"`
	Node       string     `query:"node" help:"filter by node"`
	Channel    string     `query:"channel" help:"filter by channel; separate several with commas"`
	Job        string     `query:"job" help:"filter by job"`
	Transport  string     `query:"transport" help:"filter by transport, such as http, file, scheduler or admin"`
	Service    string     `query:"service" help:"filter by service"`
	Invoked    string     `query:"invoked" help:"only messages that ran this service, directly or through another service"`
	Outgoing   string     `query:"outgoing" help:"only messages that called this connection"`
	Outcome    []string   `query:"outcome" help:"done, failed, refused or slow; repeat to match any of several"`
	Unresolved bool       `query:"unresolved" help:"only failed messages that have not been resent or discarded"`
	Cause      string     `query:"cause" help:"only the messages of this failure group; implies unresolved"`
	From       time.Time  `query:"from" help:"start of the time range, inclusive ({time})"`
	To         time.Time  `query:"to" help:"end of the time range, exclusive ({time})"`
	Search     string     `query:"search" help:"text to find in the error or path; FIELD=VALUE searches stored content and requires the role that can read it"`
	Key        string     `query:"key" help:"a business key: VALUE or NAME=VALUE, matched exactly"`
	Limit      wire.Limit `query:"limit" help:"maximum number of results; default 100, at most 1000"`
	After      string     `query:"after" help:"next from the previous page"`
}

// ListMessages is GET /messages.
var ListMessages = wire.Op[ListMessagesInput, api.Messages]{
	ID:      "listMessages",
	Method:  http.MethodGet,
	Path:    "/messages",
	Role:    odb.Support,
	Summary: "List messages, newest first, with one row per message including its attempts. Paginated.",
}

// ListFailureGroupsInput is the input of [ListFailureGroups].
type ListFailureGroupsInput struct {
	Service string `query:"service" help:"filter by service"`
	Cause   string `query:"cause" help:"only the group with this ID"`
}

// ListFailureGroups is GET /messages/groups.
var ListFailureGroups = wire.Op[ListFailureGroupsInput, api.FailureGroups]{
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
var MessageTimeline = wire.Op[MessageTimelineInput, api.Timeline]{
	ID:      "messageTimeline",
	Method:  http.MethodGet,
	Path:    "/messages/timeline",
	Role:    odb.Support,
	Summary: "Get the timeline of a business key across all nodes: its newest 200 messages, attempts and resends, with their outgoing calls.",
}

// MessageContent is GET /messages/{id}/content.
var MessageContent = wire.Op[wire.ID, api.MessageContent]{
	ID:      "messageContent",
	Method:  http.MethodGet,
	Path:    "/messages/{id}/content",
	Role:    odb.Support,
	Audit:   wire.AuditReads,
	Summary: "Get the stored input and output of a message. The monitoring definition sets the required role.",
}

// TraceInput is the input of [Trace].
type TraceInput struct {
	CID string `path:"cid"`
}

// Trace is GET /trace/{cid}.
var Trace = wire.Op[TraceInput, api.Trace]{
	ID:      "trace",
	Method:  http.MethodGet,
	Path:    "/trace/{cid}",
	Role:    odb.Support,
	Summary: "Get the trace for a correlation ID across all nodes: messages, spans, requests rejected by the load balancer and job runs.",
}

// ResendMessages is POST /messages/resend.
var ResendMessages = wire.Op[wire.Body[api.Resend], api.ResentMessages]{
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
var DiscardMessages = wire.Op[wire.Body[api.Discard], api.DiscardedMessages]{
	ID:      "discardMessages",
	Method:  http.MethodPost,
	Path:    "/messages/discard",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Timeout: 2 * time.Minute,
	Summary: "Resolve failed messages without processing them. A failed file is moved to the discarded folder.",
}
