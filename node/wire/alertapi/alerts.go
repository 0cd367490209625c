package alertapi

import (
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/healthapi"
)

// The values of [AlertEvent.Type].
const (
	AlertFired        = "fired"
	AlertResolved     = "resolved"
	AlertAcknowledged = "acknowledged"
	AlertMuted        = "muted"
	AlertUnmuted      = "unmuted"
	AlertNotified     = "notified"
	AlertNotifyFailed = "notify_failed"
)

// Alert is an open incident: a [healthapi.Finding] that has held for its rule's duration.
type Alert struct {
	ID        string    `json:"id" jsonschema:"incident ID; the same in every notification of the incident"`
	Rule      string    `json:"rule"`
	Object    string    `json:"object" jsonschema:"KIND/NAME of the affected object"`
	Severity  string    `json:"severity" jsonschema:"warning or critical"`
	Since     time.Time `json:"since" jsonschema:"when the condition started"`
	Message   string    `json:"message"`
	Condition string    `json:"condition"`
	Detail    string    `json:"detail,omitempty" jsonschema:"the underlying error, if any"`
	Value     float64   `json:"value,omitempty" jsonschema:"the measured value, in the unit of the rule's threshold"`
	Unchecked string    `json:"unchecked,omitempty" jsonschema:"why the condition cannot be checked; the alert stays open until it can"`

	Affected *healthapi.Affected `json:"affected,omitempty" jsonschema:"of a connection: the channels and jobs that depended on it when the alert fired"`

	AcknowledgedBy string    `json:"acknowledged_by,omitempty"`
	AcknowledgedAt time.Time `json:"acknowledged_at,omitzero"`
	MutedUntil     time.Time `json:"muted_until,omitzero" jsonschema:"absent unless a mute matches the alert"`

	Notifications []AlertNotification `json:"notifications,omitempty" jsonschema:"delivery state per notifier"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"of its finding, while that holds"`
}

// AlertNotification is the delivery state of one alert to one notifier.
type AlertNotification struct {
	Notifier string    `json:"notifier"`
	SentAt   time.Time `json:"sent_at,omitzero" jsonschema:"absent until the delivery succeeds"`
	Error    string    `json:"error,omitempty" jsonschema:"why the latest attempt failed"`
}

// Alerts lists the open incidents and the active and scheduled mutes.
type Alerts struct {
	Items   []Alert     `json:"items" jsonschema:"the most severe first"`
	Mutes   []AlertMute `json:"mutes"`
	Warning string      `json:"warning,omitempty" jsonschema:"why the list may be outdated or incomplete"`
}

// AlertMute suppresses the notifications of matching alerts until it expires.
type AlertMute struct {
	ID     string    `json:"id"`
	Rule   string    `json:"rule,omitempty" jsonschema:"absent for all rules"`
	Object string    `json:"object,omitempty" jsonschema:"KIND/NAME, where * matches any text; absent for all objects"`
	From   time.Time `json:"from,omitzero" jsonschema:"start of a scheduled mute; absent if it started immediately"`
	Until  time.Time `json:"until"`
	By     string    `json:"by"`
	Reason string    `json:"reason,omitempty"`
}

// MuteRequest creates an [AlertMute].
type MuteRequest struct {
	Rule   string    `json:"rule,omitempty" jsonschema:"defaults to all rules"`
	Object string    `json:"object,omitempty" jsonschema:"KIND/NAME, where * matches any text; defaults to all objects"`
	From   time.Time `json:"from,omitzero" jsonschema:"start of the mute, at most 365 days ahead; defaults to now"`
	For    string    `json:"for" jsonschema:"duration, such as 2h or 7d"`
	Reason string    `json:"reason,omitempty"`
}

// AlertEvent is one entry of the timeline.
type AlertEvent struct {
	ID        string    `json:"id"`
	At        time.Time `json:"at"`
	Type      string    `json:"type" jsonschema:"fired, resolved, acknowledged, muted, unmuted, notified or notify_failed"`
	Incident  string    `json:"incident,omitempty" jsonschema:"incident ID; absent for a mute"`
	Rule      string    `json:"rule,omitempty"`
	Object    string    `json:"object,omitempty"`
	Condition string    `json:"condition,omitempty"`
	Severity  string    `json:"severity,omitempty"`
	Message   string    `json:"message,omitempty" jsonschema:"the alert's message, the reason for a mute, or the error of a notification"`
	By        string    `json:"by,omitempty" jsonschema:"the account that acted"`
	Notifier  string    `json:"notifier,omitempty"`
}

// AlertEvents is one page of the timeline, newest first.
type AlertEvents struct {
	Items []AlertEvent `json:"items"`
	Next  string       `json:"next,omitempty" jsonschema:"value of after for the next page; absent on the last page"`
}

// NotifierTest is the result of sending a test notification.
type NotifierTest struct {
	OK     bool    `json:"ok"`
	Error  string  `json:"error,omitempty"`
	TookMS float64 `json:"took_ms"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for the error, if it is of a known type"`
}
