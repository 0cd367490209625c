package alerts

import (
	"context"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
)

const (
	maxMuteTime = 365 * 24 * time.Hour
	maxPattern  = 256 // bytes
)

// change edits the state on any node, with or without the ODB. It returns when the reachable
// nodes have the change; the coordinator then stores it in the ODB.
func (m *Manager) change(ctx context.Context, edit func(s *state, now time.Time) error) error {
	m.survey(ctx, false, func(last report, _ bool) bool { return last.Active })
	unlock := m.lock()
	err := edit(m.state, m.now())
	m.packed = nil
	unlock()
	if err != nil {
		return err
	}
	m.keepLocalCopy()
	m.survey(ctx, true, nil)
	signal(m.wake)
	return nil
}

// Acknowledge records that an account is handling an open incident. The first one counts. The
// error is NotFound for an unknown incident and Conflict for a resolved one.
func (m *Manager) Acknowledge(ctx context.Context, id, by string) (alert api.Alert, err error) {
	const op = "acknowledge alert"
	notifiers := odb.Each[*odb.NotifierSpec](m.cfg.Snapshot())
	err = m.change(ctx, func(s *state, now time.Time) error {
		switch in := s.Incidents[id]; {
		case in == nil:
			return odb.Errorf(odb.NotFound, op, id, "no incident has this ID; list the open alerts with signalbox alerts")
		case !in.open():
			return odb.Errorf(odb.Conflict, op, id, "the incident is already resolved")
		default:
			if in.Acknowledged.At.IsZero() {
				in.Acknowledged = action{latest(now, in.Fired), by}
			}
			alert = s.alert(in, notifiers, now)
			return nil
		}
	})
	return alert, err
}

// Mute suppresses the notifications of matching alerts. The error is Invalid for a bad request.
func (m *Manager) Mute(ctx context.Context, r api.MuteRequest, by string) (api.AlertMute, error) {
	const op = "mute alerts"
	length, faults := checkMute(r)
	if err := faults.Err(op, ""); err != nil {
		return api.AlertMute{}, err
	}
	created := api.AlertMute{ID: odb.NewID(), Rule: odb.CleanName(r.Rule), Object: odb.CleanName(r.Object), By: by, Reason: oneLine(r.Reason)}
	err := m.change(ctx, func(s *state, now time.Time) error {
		if len(s.activeMutes(now)) >= maxMutes {
			return odb.Errorf(odb.Conflict, op, "", "%d mutes are already active; remove some, or use * to match several objects with one", maxMutes)
		}
		created.Until = stamp(now.Add(length))
		s.Mutes[created.ID] = &mute{AlertMute: created, Created: s.created(now)}
		return nil
	})
	return created, err
}

func checkMute(r api.MuteRequest) (length time.Duration, faults odb.Faults) {
	length, err := timetable.ParseDuration(r.For)
	switch {
	case strings.TrimSpace(r.For) == "":
		faults.Add("/for", "is required; give a duration such as 2h or 7d")
	case err != nil:
		faults.Add("/for", "%v", err)
	case length < time.Second || length > maxMuteTime:
		faults.Add("/for", "%.50q is out of range; must be between 1s and 365d", r.For)
	}
	limit := func(pointer, text string, bytes int) {
		if len(text) > bytes {
			faults.Add(pointer, "has %d bytes; the limit is %d", len(text), bytes)
		}
	}
	limit("/rule", r.Rule, maxPattern)
	limit("/object", r.Object, maxPattern)
	limit("/reason", r.Reason, maxText)
	return length, faults
}

// Unmute ends a mute early. The error is NotFound unless the mute is active.
func (m *Manager) Unmute(ctx context.Context, id, by string) error {
	return m.change(ctx, func(s *state, now time.Time) error {
		found := s.Mutes[id]
		if found == nil || !found.end().After(now) {
			return odb.Errorf(odb.NotFound, "remove mute", id, "no active mute has this ID; list the mutes with signalbox alerts")
		}
		found.Removed = action{now, by}
		return nil
	})
}

// Test sends a test notification from this node, regardless of filters and mutes. A failed
// delivery is a result; the error is NotFound for an unknown notifier.
func (m *Manager) Test(ctx context.Context, name string) (api.NotifierTest, error) {
	for _, n := range odb.Each[*odb.NotifierSpec](m.cfg.Snapshot()) {
		if n.Name != name {
			continue
		}
		start := time.Now()
		err := m.send(ctx, n, Notification{
			Status: StatusTest, Incident: odb.NewID(), Cluster: m.cfg.Cluster, Rule: "test", Condition: "test", Object: "notifier/" + name,
			Severity: api.HealthWarning, Message: "This is a test of the notifier " + name + ". No action is required.", Since: m.now(),
		})
		result := api.NotifierTest{OK: err == nil, TookMS: float64(time.Since(start).Microseconds()) / 1000}
		if err != nil {
			result.Error = truncate(err.Error())
		}
		return result, nil
	}
	return api.NotifierTest{}, odb.Errorf(odb.NotFound, "test notifier", name, "it does not exist; list the notifiers with signalbox list notifier")
}
