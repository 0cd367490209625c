// Package alertapi declares the admin operations for alerts and notifiers.
package alertapi

import (
	"net/http"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// ListAlertRules is GET /alert-rules.
var ListAlertRules = wire.Op[wire.None, AlertRules]{
	ID:      "listAlertRules",
	Method:  http.MethodGet,
	Path:    "/alert-rules",
	Role:    odb.Viewer,
	Summary: "List the effective alert rules: the built-in rules or the definitions that replace them, then the other alert definitions.",
}

// ListAlerts is GET /alerts.
var ListAlerts = wire.Op[wire.None, Alerts]{
	ID:      "listAlerts",
	Method:  http.MethodGet,
	Path:    "/alerts",
	Role:    odb.Viewer,
	Summary: "List the open alerts and the active mutes. Also works while the ODB is unavailable.",
}

// AcknowledgeAlert is POST /alerts/{id}/ack.
var AcknowledgeAlert = wire.Op[wire.ID, Alert]{
	ID:      "acknowledgeAlert",
	Method:  http.MethodPost,
	Path:    "/alerts/{id}/ack",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Summary: "Record that the caller is handling an open alert. Notifications are not affected.",
}

// MuteAlerts is POST /alert-mutes.
var MuteAlerts = wire.Op[wire.Body[MuteRequest], AlertMute]{
	ID:      "muteAlerts",
	Method:  http.MethodPost,
	Path:    "/alert-mutes",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Status:  http.StatusCreated,
	Summary: "Suppress the notifications of matching alerts for a time. Alerts that are still open afterwards are notified then.",
}

// UnmuteAlerts is DELETE /alert-mutes/{id}.
var UnmuteAlerts = wire.Op[wire.ID, wire.None]{
	ID:      "unmuteAlerts",
	Method:  http.MethodDelete,
	Path:    "/alert-mutes/{id}",
	Role:    odb.Operator,
	Summary: "Remove a mute before it expires.",
}

// ListAlertEventsInput is the input of [ListAlertEvents].
type ListAlertEventsInput struct {
	Incident string     `query:"incident" help:"only the events of this incident"`
	After    string     `query:"after" help:"value of next from the previous page"`
	Limit    wire.Limit `query:"limit" help:"maximum number of results; default 100, at most 1000"`
}

// ListAlertEvents is GET /alert-events.
var ListAlertEvents = wire.Op[ListAlertEventsInput, AlertEvents]{
	ID:      "listAlertEvents",
	Method:  http.MethodGet,
	Path:    "/alert-events",
	Role:    odb.Viewer,
	Summary: "List the timeline of alerts, notifications and mutes, newest first.",
}

// TestNotifier is POST /notifiers/{name}/test.
var TestNotifier = wire.Op[wire.Name, NotifierTest]{
	ID:      "testNotifier",
	Method:  http.MethodPost,
	Path:    "/notifiers/{name}/test",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Summary: "Send a test notification from this node. A failed delivery is reported in the response, with status 200.",
}
