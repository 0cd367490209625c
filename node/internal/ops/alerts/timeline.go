package alerts

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/wire/alertapi"
)

// Events returns at most limit events that precede the event after, newest first. incident, if
// set, restricts them to one incident. It does not need the ODB.
func (m *Manager) Events(ctx context.Context, incident, after string, limit int) alertapi.AlertEvents {
	return m.submit(ctx, request{Events: &eventQuery{incident, after, limit}}).Events
}

type eventQuery struct {
	Incident string `json:"incident"`
	After    string `json:"after"`
	Limit    int    `json:"limit"`
}

func (s *state) events(q eventQuery) alertapi.AlertEvents {
	t, limit := timeline{before: q.After, events: []alertapi.AlertEvent{}}, max(q.Limit, 1)
	for id, in := range s.Incidents {
		if q.Incident == "" || q.Incident == id {
			t.addIncident(in)
		}
	}
	for _, mute := range s.Mutes {
		if q.Incident == "" {
			t.addMute(mute)
		}
	}
	slices.SortFunc(t.events, func(a, b alertapi.AlertEvent) int { return cmp.Compare(b.ID, a.ID) })
	if len(t.events) > limit {
		return alertapi.AlertEvents{Items: t.events[:limit], Next: t.events[limit-1].ID}
	}
	return alertapi.AlertEvents{Items: t.events}
}

// timeline derives events from the state, so they need no storage.
type timeline struct {
	before string
	events []alertapi.AlertEvent
}

// add skips an event that has not happened. IDs sort by time, then by source and step.
func (t *timeline) add(e alertapi.AlertEvent, kind string, at time.Time, step string) {
	if at.IsZero() {
		return
	}
	e.ID, e.Type, e.At = fmt.Sprintf("%014d-%s-%s", at.UnixMilli(), e.ID, step), kind, at
	if t.before == "" || e.ID < t.before {
		t.events = append(t.events, e)
	}
}

func (t *timeline) addIncident(in *incident) {
	e := alertapi.AlertEvent{ID: in.ID, Incident: in.ID, Rule: in.Rule, Object: in.Object, Condition: in.Condition, Severity: in.Severity, Message: in.Message}
	t.add(e, alertapi.AlertFired, in.Fired, "1")
	t.add(e, alertapi.AlertResolved, in.Resolved, "4")
	for id, d := range in.Deliveries {
		notice := e
		notice.Notifier = d.Notifier
		t.addOutcome(notice, d.Firing, "2"+id)
		t.addOutcome(notice, d.Update, "3"+id)
		notice.Message = "Resolved: " + in.Message
		t.addOutcome(notice, d.Recovery, "5"+id)
	}
	e.By = in.Acknowledged.By
	t.add(e, alertapi.AlertAcknowledged, in.Acknowledged.At, "3")
}

func (t *timeline) addOutcome(e alertapi.AlertEvent, o outcome, step string) {
	t.add(e, alertapi.AlertNotified, o.Sent, step+"2")
	e.Message = o.Error
	t.add(e, alertapi.AlertNotifyFailed, o.Failed, step+"1")
}

func (t *timeline) addMute(m *mute) {
	e := alertapi.AlertEvent{ID: m.ID, Rule: m.Rule, Object: m.Object, Message: m.Reason, By: m.By}
	if !m.From.IsZero() {
		e.Message = strings.TrimSuffix("scheduled for "+m.From.UTC().Format(time.RFC3339)+": "+m.Reason, ": ")
	}
	t.add(e, alertapi.AlertMuted, m.Created, "1")
	e.By = m.Removed.By
	t.add(e, alertapi.AlertUnmuted, m.Removed.At, "2")
}
