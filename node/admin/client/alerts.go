package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
)

// Alerts is an alias for [api.Alerts].
type Alerts = api.Alerts

// Alert is an alias for [api.Alert].
type Alert = api.Alert

// AlertNotification is an alias for [api.AlertNotification].
type AlertNotification = api.AlertNotification

// AlertMute is an alias for [api.AlertMute].
type AlertMute = api.AlertMute

// MuteRequest is an alias for [api.MuteRequest].
type MuteRequest = api.MuteRequest

// AlertEvent is an alias for [api.AlertEvent].
type AlertEvent = api.AlertEvent

// AlertEvents is an alias for [api.AlertEvents].
type AlertEvents = api.AlertEvents

// NotifierTest is an alias for [api.NotifierTest].
type NotifierTest = api.NotifierTest

// Alerts returns the open alerts and the active mutes.
func (c *Client) Alerts(ctx context.Context) (Alerts, error) {
	return Call(ctx, c, alertapi.ListAlerts, wire.None{})
}

// AcknowledgeAlert records that the caller is handling an open alert.
func (c *Client) AcknowledgeAlert(ctx context.Context, id string) (Alert, error) {
	return Call(ctx, c, alertapi.AcknowledgeAlert, wire.ID{ID: id})
}

// MuteAlerts suppresses the notifications of matching alerts for a time.
func (c *Client) MuteAlerts(ctx context.Context, in MuteRequest) (AlertMute, error) {
	return Call(ctx, c, alertapi.MuteAlerts, wire.Body[MuteRequest]{Body: in})
}

// UnmuteAlerts removes the mute with this ID.
func (c *Client) UnmuteAlerts(ctx context.Context, id string) error {
	return noResult(Call(ctx, c, alertapi.UnmuteAlerts, wire.ID{ID: id}))
}

// AlertEvents returns one page of the timeline, newest first. All arguments are optional: incident
// selects one incident, after is [AlertEvents.Next] of the previous page, and a limit of 0 means 100.
func (c *Client) AlertEvents(ctx context.Context, incident, after string, limit int) (AlertEvents, error) {
	return Call(ctx, c, alertapi.ListAlertEvents, alertapi.ListAlertEventsInput{Incident: incident, After: after, Limit: wire.Limit(limit)})
}

// TestNotifier sends a test notification. A failed delivery is reported in the result.
func (c *Client) TestNotifier(ctx context.Context, name string) (NotifierTest, error) {
	return Call(ctx, c, alertapi.TestNotifier, wire.Name{Name: name})
}
