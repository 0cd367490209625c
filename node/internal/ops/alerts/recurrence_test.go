package alerts

import (
	"strconv"
	"testing"
	"time"

	"signalbox.internal/node/wire/healthapi"
)

func TestLaterEventOpensAnotherIncident(t *testing.T) {
	simulate(t, "a", func(w *world) {
		gaps := down("meter")
		gaps.Condition = healthapi.ConditionReadingsLost
		event := func() {
			gaps.Latest = time.Now()
			w.find(gaps)
		}
		event()
		w.pass(minute)
		first := w.expect("hook firing meter")[0]
		event()
		w.pass(minute)
		event()
		w.pass(50 * minute)
		w.expect()
		w.pass(10 * minute)
		if second := w.expect("hook firing meter")[0]; second.Incident == first.Incident {
			t.Errorf("both notifications have the incident %s", first.Incident)
		}
		w.pass(2 * time.Hour)
		w.expect()
		w.find()
		w.pass(minute)
		w.expect("hook resolved meter", "hook resolved meter")
	})
}

// A device that loses readings every few hours must not accumulate open incidents.
func TestRecurringEventsResolveOlderIncidents(t *testing.T) {
	t.Parallel()
	s, e, gaps, now := newState(), evaluator{interval: second}, down("meter"), time.Now()
	gaps.Since = now
	fired := 0
	for hour := range 5 * 24 {
		now = now.Add(time.Hour)
		if hour%6 == 0 {
			gaps.Latest = now.Add(-minute)
		}
		resolved, firing := e.observe(s, healthapi.ClusterHealth{Findings: []healthapi.Finding{gaps}}, now)
		for _, in := range resolved {
			in.Resolved = now
		}
		for _, f := range firing {
			s.fire(f, now)
			fired++
		}
	}
	if open := len(s.list(nil, false, now).Items); fired != 20 || open != 4 {
		t.Errorf("%d incidents fired and %d are open, want one for each of 20 events, and the last day's 4", fired, open)
	}
}

func TestRecurringEventsLeaveRoomForOtherAlerts(t *testing.T) {
	t.Parallel()
	s, e, now := newState(), evaluator{interval: second}, time.Now()
	var findings []healthapi.Finding
	evaluate := func(objects int) (fired int) {
		for len(findings) < objects {
			findings = append(findings, down(strconv.Itoa(len(findings))))
		}
		now = now.Add(time.Hour)
		for i := range findings {
			findings[i].Since, findings[i].Latest = now.Add(-time.Hour), now.Add(-minute)
		}
		_, firing := e.observe(s, healthapi.ClusterHealth{Findings: findings}, now)
		for _, f := range firing {
			s.fire(f, now)
		}
		return len(firing)
	}
	for range 20 {
		evaluate(100)
	}
	if fired := evaluate(101); fired != 1 {
		t.Errorf("%d incidents fired, want only that of the new finding", fired)
	}
	if evaluate(2 * maxOpen); len(s.Incidents) != maxOpen {
		t.Errorf("%d incidents are open, want %d", len(s.Incidents), maxOpen)
	}
}
