package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"

	"signalbox.internal/node/api"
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
func (c *Client) Alerts(ctx context.Context) (out Alerts, err error) {
	err = c.get(ctx, path("alerts"), nil, &out)
	return out, err
}

// AcknowledgeAlert records that the caller is handling an open alert.
func (c *Client) AcknowledgeAlert(ctx context.Context, id string) (out Alert, err error) {
	err = c.call(ctx, request{method: http.MethodPost, path: path("alerts", id, "ack")}, &out)
	return out, err
}

// MuteAlerts suppresses the notifications of matching alerts for a time.
func (c *Client) MuteAlerts(ctx context.Context, in MuteRequest) (out AlertMute, err error) {
	body, err := encode(in)
	if err != nil {
		return out, err
	}
	err = c.call(ctx, request{method: http.MethodPost, path: path("alert-mutes"), body: body}, &out)
	return out, err
}

// UnmuteAlerts removes the mute with this ID.
func (c *Client) UnmuteAlerts(ctx context.Context, id string) error {
	return c.call(ctx, request{method: http.MethodDelete, path: path("alert-mutes", id)}, nil)
}

// AlertEvents returns one page of the timeline, newest first. All arguments are optional: incident
// selects one incident, after is [AlertEvents.Next] of the previous page, and a limit of 0 means 100.
func (c *Client) AlertEvents(ctx context.Context, incident, after string, limit int) (out AlertEvents, err error) {
	query := url.Values{}
	if incident != "" {
		query.Set("incident", incident)
	}
	if after != "" {
		query.Set("after", after)
	}
	if limit != 0 {
		query.Set("limit", strconv.Itoa(limit))
	}
	err = c.get(ctx, path("alert-events"), query, &out)
	return out, err
}

// TestNotifier sends a test notification. A failed delivery is reported in the result.
func (c *Client) TestNotifier(ctx context.Context, name string) (out NotifierTest, err error) {
	err = c.call(ctx, request{method: http.MethodPost, path: path("notifiers", name, "test")}, &out)
	return out, err
}
