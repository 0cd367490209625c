package alerts

import (
	"time"

	"signalbox.internal/node/internal/ops/health"
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	// An incident resolves when its finding has been absent for two intervals. Each earlier
	// incident with the same key in the last flapWindow doubles that flapDoublings times, up to maxHold.
	flapWindow    = time.Hour
	flapDoublings = 2
	maxHold       = 15 * time.Minute

	// settleTime is how long a restarted node may need to observe a condition again.
	settleTime = time.Minute
)

// evaluator decides when incidents open and resolve. Its memory only delays recoveries, so it is not stored.
type evaluator struct {
	interval  time.Duration
	disturbed time.Time            // when a node last started or stopped
	seen      map[string]time.Time // by incident: when its finding last held
	absent    map[string]time.Time // by incident: since when its finding is known not to hold
	isolated  time.Time            // since when this node has lacked both the ODB and another node; zero if it does not
	observed  time.Time            // when the findings were last seen
	delayFrom map[key]time.Time    // by finding: when its rule's delay started; zero if with the condition
}

// disturb notes that a node started or stopped, and may have lost what it had observed.
func (e *evaluator) disturb(now time.Time) { e.disturbed, e.absent = now, nil }

// observe returns the incidents to resolve and the findings to fire. It does not change the state.
func (e *evaluator) observe(s *state, h healthapi.ClusterHealth, now time.Time) (resolved []*incident, firing []healthapi.Finding) {
	holds := map[key]bool{}
	for _, f := range h.Findings {
		k := keyOf(f)
		if !f.NoAlert {
			// A warning does not resolve by becoming critical.
			holds[k], holds[key{k.Rule, k.Object, healthapi.HealthWarning}] = true, true
		}
	}
	e.noteFindings(s, h.Findings, holds, now)
	earlier := map[key]int{}
	for _, in := range s.Incidents {
		if !in.open() && now.Sub(in.Resolved) < flapWindow {
			earlier[in.key]++
		}
	}
	recurring := newRecurrences(s, h.Findings)
	open, seen, absent := map[key]bool{}, map[string]time.Time{}, map[string]time.Time{}
	count := 0 // of open incidents; a recurring finding can have several
	for id, in := range s.Incidents {
		if !in.open() {
			continue
		}
		seen[id] = e.seen[id]
		switch {
		case recurring.superseded(in, now):
			resolved = append(resolved, in)
			continue
		case holds[in.key]:
			seen[id] = now
		case h.Omitted > 0 || health.WhyUncheckedAlert(h.Gaps, in.Condition, in.Object, in.Witnesses) != "" || e.settling(in, now) || e.mayHoldElsewhere(in):
		default:
			absent[id] = instant.Earliest(e.absent[id], now)
			if now.Sub(absent[id]) >= e.hold(earlier[in.key]) {
				resolved = append(resolved, in)
				continue
			}
		}
		open[in.key] = true
		count++
	}
	e.seen, e.absent = seen, absent
	for _, f := range h.Findings {
		k := keyOf(f)
		unreported := !open[k] || count < maxRepeating && recurring.due(f, now)
		if !f.NoAlert && unreported && count < maxOpen && !e.delayed(f, now) {
			open[k], firing = true, append(firing, f)
			count++
		}
	}
	return resolved, firing
}

// fire opens an incident.
func (s *state) fire(f healthapi.Finding, now time.Time) *incident {
	in := &incident{
		ID: odb.NewID(), key: keyOf(f), Condition: f.Condition, Message: truncate(f.Message), Detail: truncate(f.Detail), Value: f.Value,
		Since: stamp(f.Since), Fired: now, Affected: f.Affected,
	}
	if health.QuotesService(f.Condition) { // the state is not encrypted
		in.Detail = ""
	}
	s.Incidents[in.ID] = in
	return in
}

// settling reports whether the absence of a finding may be due to a restart. Health checks are
// cached, so one in the first interval confirms nothing. The state of nodes and of the ODB is
// known immediately.
func (e *evaluator) settling(in *incident, now time.Time) bool {
	confirmed := !in.Fired.Before(e.disturbed) || e.seen[in.ID].Sub(e.disturbed) >= e.interval
	return !confirmed && now.Sub(e.disturbed).Abs() < settleTime && in.Condition != healthapi.ConditionNodeDown && in.Condition != healthapi.ConditionODB
}

func (e *evaluator) hold(earlier int) time.Duration {
	return backoff.Policy{First: 2 * e.interval, Max: maxHold}.Delay(flapDoublings * earlier)
}

// stamp returns a time in the form in which it is stored.
func stamp(t time.Time) time.Time { return t.UTC().Truncate(time.Millisecond) }
