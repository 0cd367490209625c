// Package alertadmin handles the admin operations for alerts and notifiers.
package alertadmin

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/health"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/odb"
)

// Alerts are the cluster's incidents and their notifications. No method needs the ODB.
type Alerts interface {
	List(ctx context.Context) alertapi.Alerts
	Events(ctx context.Context, incident, after string, limit int) alertapi.AlertEvents
	Acknowledge(ctx context.Context, id, by string) (alertapi.Alert, error)
	Mute(ctx context.Context, r alertapi.MuteRequest, by string) (alertapi.AlertMute, error)
	Unmute(ctx context.Context, id, by string) error
	Test(ctx context.Context, notifier string) (alertapi.NotifierTest, error)
}

// Handlers has what the operations need.
type Handlers struct {
	Alerts Alerts
	// Rules returns the effective alert rules.
	Rules func() []alertapi.AlertRule
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(alertapi.ListAlertRules, h.listRules),
		endpoint.Handle(alertapi.ListAlerts, h.list),
		endpoint.Handle(alertapi.AcknowledgeAlert, h.acknowledge),
		endpoint.Handle(alertapi.MuteAlerts, h.mute),
		endpoint.Handle(alertapi.UnmuteAlerts, h.unmute),
		endpoint.Handle(alertapi.ListAlertEvents, h.listEvents),
		endpoint.Handle(alertapi.TestNotifier, h.testNotifier),
	}
}

func (h Handlers) listRules(*endpoint.Call, wire.None) (alertapi.AlertRules, error) {
	return alertapi.AlertRules{Items: h.Rules()}, nil
}

func (h Handlers) list(c *endpoint.Call, _ wire.None) (alertapi.Alerts, error) {
	out := h.Alerts.List(c.Context())
	if c.SeesServiceErrors() {
		return out, nil
	}
	out.Items = slices.Clone(out.Items) // other callers may share the items
	for i, alert := range out.Items {
		out.Items[i].Detail, out.Items[i].Cause = health.RestrictedDetail(alert.Condition, alert.Detail, alert.Cause)
	}
	return out, nil
}

func (h Handlers) acknowledge(c *endpoint.Call, in wire.ID) (alertapi.Alert, error) {
	alert, err := h.Alerts.Acknowledge(c.Context(), in.ID, c.Caller.Account)
	if err != nil {
		return alertapi.Alert{}, err
	}
	c.Audit("alert acknowledged", "incident", alert.ID, "rule", alert.Rule, "object", alert.Object)
	return alert, nil
}

func (h Handlers) mute(c *endpoint.Call, in wire.Body[alertapi.MuteRequest]) (alertapi.AlertMute, error) {
	mute, err := h.Alerts.Mute(c.Context(), in.Body, c.Caller.Account)
	if err != nil {
		return alertapi.AlertMute{}, err
	}
	c.About("alert-mute", mute.ID)
	from := ""
	if !mute.From.IsZero() {
		from = mute.From.UTC().Format(time.RFC3339)
	}
	c.Audit("alerts muted", "mute", mute.ID, "rule", mute.Rule, "object", mute.Object, "from", from, "for", in.Body.For, "reason", mute.Reason)
	return mute, nil
}

func (h Handlers) unmute(c *endpoint.Call, in wire.ID) (wire.None, error) {
	if err := h.Alerts.Unmute(c.Context(), in.ID, c.Caller.Account); err != nil {
		return wire.None{}, err
	}
	c.Audit("mute removed", "mute", in.ID)
	return wire.None{}, nil
}

func (h Handlers) listEvents(c *endpoint.Call, in alertapi.ListAlertEventsInput) (alertapi.AlertEvents, error) {
	return h.Alerts.Events(c.Context(), in.Incident, in.After, int(in.Limit)), nil
}

func (h Handlers) testNotifier(c *endpoint.Call, in wire.Name) (alertapi.NotifierTest, error) {
	name := odb.CleanName(in.Name)
	c.About("notifier", name)
	result, err := h.Alerts.Test(c.Context(), name)
	if err != nil {
		return alertapi.NotifierTest{}, err
	}
	c.Audit("notifier tested", "delivered", result.OK)
	c.Notes.Failed = !result.OK
	return result, nil
}
