package admin

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func (a *API) alertRoutes() []route {
	get, post := http.MethodGet, http.MethodPost
	return []route{
		{
			method: get, path: "/alerts", role: odb.Viewer, id: "listAlerts", answer: api.Alerts{}, handle: a.listAlerts,
			summary: "List the open alerts and the active mutes. Also works while the ODB is unavailable.",
		},
		{
			method: post, path: "/alerts/{id}/ack", effect: mutating, role: odb.Operator, id: "acknowledgeAlert", answer: api.Alert{}, handle: a.acknowledgeAlert,
			summary: "Record that the caller is handling an open alert. Notifications are not affected.",
		},
		{
			method: post, path: "/alert-mutes", effect: mutating, role: odb.Operator, id: "muteAlerts", status: http.StatusCreated, body: api.MuteRequest{}, answer: api.AlertMute{}, handle: a.muteAlerts,
			summary: "Suppress the notifications of matching alerts for a time. Alerts that are still open afterwards are notified then.",
		},
		{
			method: http.MethodDelete, path: "/alert-mutes/{id}", role: odb.Operator, id: "unmuteAlerts", handle: a.unmuteAlerts,
			summary: "Remove a mute before it expires.",
		},
		{
			method: get, path: "/alert-events", role: odb.Viewer, id: "listAlertEvents", answer: api.AlertEvents{}, handle: a.listAlertEvents,
			summary: "List the timeline of alerts, notifications and mutes, newest first.",
			query: []param{
				{"incident", "string", "only the events of this incident", false},
				{"after", "string", "value of next from the previous page", false},
				{"limit", "integer", "maximum number of results; default 100, at most 1000", false},
			},
		},
		{
			method: post, path: "/notifiers/{name}/test", effect: mutating, role: odb.Operator, id: "testNotifier", answer: api.NotifierTest{}, handle: a.testNotifier,
			summary: "Send a test notification from this node. A failed delivery is reported in the response, with status 200.",
		},
	}
}

func (a *API) listAlerts(c *endpoint.Call) (any, error) {
	return visibleAlerts(c, a.cfg.Alerts.List(c.Context())), nil
}

func (a *API) acknowledgeAlert(c *endpoint.Call) (any, error) {
	alert, err := a.cfg.Alerts.Acknowledge(c.Context(), c.Param("id"), c.Caller.Account)
	if err != nil {
		return nil, err
	}
	c.Audit("alert acknowledged", "incident", alert.ID, "rule", alert.Rule, "object", alert.Object)
	return alert, nil
}

func (a *API) muteAlerts(c *endpoint.Call) (any, error) {
	request, err := decode[api.MuteRequest](c)
	if err != nil {
		return nil, err
	}
	// An older coordinator would start the mute immediately.
	if !request.From.IsZero() && a.cfg.AdmitScheduledMute != nil {
		if err := a.cfg.AdmitScheduledMute(c.Context()); err != nil {
			return nil, err
		}
	}
	mute, err := a.cfg.Alerts.Mute(c.Context(), request, c.Caller.Account)
	if err != nil {
		return nil, err
	}
	c.About("alert-mute", mute.ID)
	from := ""
	if !mute.From.IsZero() {
		from = mute.From.UTC().Format(time.RFC3339)
	}
	c.Audit("alerts muted", "mute", mute.ID, "rule", mute.Rule, "object", mute.Object, "from", from, "for", request.For, "reason", mute.Reason)
	return mute, nil
}

func (a *API) unmuteAlerts(c *endpoint.Call) (any, error) {
	if err := a.cfg.Alerts.Unmute(c.Context(), c.Param("id"), c.Caller.Account); err != nil {
		return nil, err
	}
	c.Audit("mute removed", "mute", c.Param("id"))
	return nil, nil
}

func (a *API) listAlertEvents(c *endpoint.Call) (any, error) {
	limit, err := pageLimit(c)
	if err != nil {
		return nil, err
	}
	query := c.URL.Query()
	return a.cfg.Alerts.Events(c.Context(), query.Get("incident"), query.Get("after"), limit), nil
}

func (a *API) testNotifier(c *endpoint.Call) (any, error) {
	name := odb.CleanName(c.Param("name"))
	c.About("notifier", name)
	result, err := a.cfg.Alerts.Test(c.Context(), name)
	if err != nil {
		return nil, err
	}
	c.Audit("notifier tested", "delivered", result.OK)
	return result, nil
}
