package admin_test

import (
	"context"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/ops/alerts/alertadmin"
)

// echoAlerts returns its arguments. The behavior is tested on whole nodes in node/tests/alerts.
type echoAlerts struct{ alertadmin.Alerts }

func (echoAlerts) List(context.Context) api.Alerts {
	return api.Alerts{Items: []api.Alert{}, Mutes: []api.AlertMute{}}
}

func (echoAlerts) Events(_ context.Context, incident, after string, _ int) api.AlertEvents {
	return api.AlertEvents{Items: []api.AlertEvent{{Incident: incident}}, Next: after}
}

func (echoAlerts) Acknowledge(_ context.Context, id, by string) (api.Alert, error) {
	return api.Alert{ID: id, AcknowledgedBy: by}, nil
}

func (echoAlerts) Mute(_ context.Context, r api.MuteRequest, by string) (api.AlertMute, error) {
	return api.AlertMute{Rule: r.Rule, By: by}, nil
}

func (echoAlerts) Unmute(context.Context, string, string) error { return nil }

func (echoAlerts) Test(context.Context, string) (api.NotifierTest, error) {
	return api.NotifierTest{OK: true}, nil
}

func alertCalls(t *testing.T, c *client.Client) {
	t.Helper()
	must2(c.Alerts(t.Context()))(t)
	must2(c.AcknowledgeAlert(t.Context(), "incident"))(t)
	must2(c.MuteAlerts(t.Context(), client.MuteRequest{For: "1h"}))(t)
	must2(c.AlertEvents(t.Context(), "incident", "event", 10))(t)
	must2(c.TestNotifier(t.Context(), "on-call"))(t)
	if err := c.UnmuteAlerts(t.Context(), "mute"); err != nil {
		t.Error(err)
	}
}
