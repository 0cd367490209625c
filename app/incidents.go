package app

import (
	"context"
	"slices"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/healthapi"
)

// Incidents are the alerts of one cluster that fired or were resolved since its last check, and its new to-do items.
type Incidents struct {
	ClusterID, ClusterName string
	Fired, Resolved        []alertapi.Alert
	Todo                   []string // the subjects, which are names and never content
}

// incidentTracker decides which alerts cause a desktop notification: each incident once,
// and once more when it is resolved. Only the cluster's worker uses it.
type incidentTracker struct {
	started bool             // alerts that were open at the first check are not news
	open    []alertapi.Alert // the open alerts that the user knows of
}

// update returns the alerts that fired or were resolved since the previous list.
func (t *incidentTracker) update(list alertapi.Alerts) (fired, resolved []alertapi.Alert) {
	known := make(map[string]bool, len(t.open))
	for _, alert := range t.open {
		known[alert.ID] = true
	}
	var open []alertapi.Alert
	for _, alert := range list.Items {
		switch {
		case known[alert.ID]:
			delete(known, alert.ID)
		case !alert.MutedUntil.IsZero():
			continue // it is news when the mute expires
		case t.started && alert.AcknowledgedBy == "":
			fired = append(fired, alert)
		}
		open = append(open, alert)
	}
	missing := slices.DeleteFunc(t.open, func(alert alertapi.Alert) bool { return !known[alert.ID] })
	if list.Warning != "" { // an incomplete list proves no recovery
		open = append(open, missing...)
	} else {
		resolved = slices.DeleteFunc(missing, func(alert alertapi.Alert) bool { return !alert.MutedUntil.IsZero() })
	}
	t.started, t.open = true, open
	return fired, resolved
}

// checkAlerts reports a cluster's new and resolved alerts to the window. A healthy cluster
// without open alerts costs no request. After a failure, the next check catches up.
func (c *conn) checkAlerts(ctx context.Context, cl *client.Client, health *healthapi.ClusterHealth) {
	if c.announce == nil || health == nil {
		return
	}
	var list alertapi.Alerts
	if health.State != healthapi.HealthOK || len(c.incidents.open) > 0 {
		var err error
		if list, err = cl.Call(ctx, alertapi.ListAlerts, wire.None{}); err != nil {
			c.log.DebugContext(ctx, "cannot read alerts", "error", err)
			return
		}
	}
	fired, resolved := c.incidents.update(list)
	if len(fired)+len(resolved) == 0 {
		return
	}
	c.mu.Lock()
	name := c.saved.Name
	c.mu.Unlock()
	c.announce(Incidents{ClusterID: c.id, ClusterName: name, Fired: fired, Resolved: resolved})
}
