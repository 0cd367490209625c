package admin_test

import (
	"context"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/ops/alerts/alertadmin"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
)

// echoAlerts returns its arguments. The behavior is tested on whole nodes in node/tests/alerts.
type echoAlerts struct{ alertadmin.Alerts }

func (echoAlerts) List(context.Context) alertapi.Alerts {
	return alertapi.Alerts{Items: []alertapi.Alert{}, Mutes: []alertapi.AlertMute{}}
}

func (echoAlerts) Events(_ context.Context, incident, after string, _ int) alertapi.AlertEvents {
	return alertapi.AlertEvents{Items: []alertapi.AlertEvent{{Incident: incident}}, Next: after}
}

func (echoAlerts) Acknowledge(_ context.Context, id, by string) (alertapi.Alert, error) {
	return alertapi.Alert{ID: id, AcknowledgedBy: by}, nil
}

func (echoAlerts) Mute(_ context.Context, r alertapi.MuteRequest, by string) (alertapi.AlertMute, error) {
	return alertapi.AlertMute{Rule: r.Rule, By: by}, nil
}

func (echoAlerts) Unmute(context.Context, string, string) error { return nil }

func (echoAlerts) Test(context.Context, string) (alertapi.NotifierTest, error) {
	return alertapi.NotifierTest{OK: true}, nil
}

func alertCalls(t *testing.T, c *client.Client) {
	t.Helper()
	must2(c.Call(t.Context(), alertapi.ListAlerts, wire.None{}))(t)
	must2(c.Call(t.Context(), alertapi.AcknowledgeAlert, wire.ID{ID: "incident"}))(t)
	must2(c.Call(t.Context(), alertapi.MuteAlerts, wire.WithBody(alertapi.MuteRequest{For: "1h"})))(t)
	must2(c.Call(t.Context(), alertapi.ListAlertEvents, alertapi.ListAlertEventsInput{Incident: "incident", After: "event", Limit: 10}))(t)
	must2(c.Call(t.Context(), alertapi.TestNotifier, wire.Name{Name: "on-call"}))(t)
	if err := c.Do(t.Context(), alertapi.UnmuteAlerts, wire.ID{ID: "mute"}); err != nil {
		t.Error(err)
	}
}
