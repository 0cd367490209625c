package alerts

import (
	"maps"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/wire/healthapi"
)

const (
	// odbInterruption is the longest loss of the ODB that a node ignores, such as a change of its leader.
	odbInterruption = 20 * time.Second
	// reviewGrace is how long a coordinator that has regained the ODB waits for silent nodes, before it
	// sends the notifications that they could contradict.
	reviewGrace = 15 * time.Second
)

// odbAccess is the current period in which this node has been running with the ODB.
type odbAccess struct{ since, last time.Time }

// note records that the node has the ODB.
func (a *odbAccess) note(now time.Time) {
	if a.interrupted(now) {
		a.since = now
	}
	a.last = now
}

// interrupted reports whether the period has ended, or the clock was set back.
func (a *odbAccess) interrupted(now time.Time) bool {
	return now.Before(a.last) || now.Sub(a.last) > odbInterruption
}

func (a *odbAccess) duration(now time.Time) time.Duration {
	if a.interrupted(now) {
		return 0
	}
	return now.Sub(a.since)
}

// mayBeIsolation reports whether a node that is partitioned would find a condition although it does not hold.
// The caller holds the lock.
func (m *Manager) mayBeIsolation(f healthapi.Finding) bool {
	switch f.Condition {
	case healthapi.ConditionNodeDown, healthapi.ConditionODB, healthapi.ConditionRedis:
		return true
	case healthapi.ConditionConnectionDown: // unless it failed well before the ODB was lost
		return !m.evaluator.isolated.IsZero() && m.odbAccess.last.Sub(f.Since) < odbInterruption
	}
	return false
}

// noteIsolation records whether this node may be on the minority's side of a partition.
func (e *evaluator) noteIsolation(isolated bool, now time.Time) {
	switch was := !e.isolated.IsZero(); {
	case isolated && !was:
		e.isolated = now
	case was && !isolated:
		e.isolated = time.Time{}
		e.disturb(now) // the other nodes' reports may return later
	}
}

// mayHoldElsewhere reports whether an incident could be based on a node from which this one is now isolated.
func (e *evaluator) mayHoldElsewhere(in *incident) bool {
	return in.Fired.Before(e.isolated) && in.Condition != healthapi.ConditionNodeDown
}

// contradicts reports whether a node was running with the ODB from the start of an incident until now. It was
// then not down, and its side of a partition has reported the state of the ODB and of Redis. A connection
// must also have worked on that node.
func (s status) contradicts(in *incident) bool {
	if in.Condition == healthapi.ConditionConnectionDown && !s.reached[in.ID] {
		return false
	}
	if in.Condition == healthapi.ConditionNodeDown && in.Object != "node/"+s.node.Name {
		return false
	}
	since := s.at.Add(-s.WithODB)
	return s.HasODB && s.WithODB > 0 && !s.at.Before(in.Fired) && since.Before(in.Since)
}

// hasUnconfirmed reports whether an incident awaits its review.
func (m *Manager) hasUnconfirmed() bool {
	defer m.lock()()
	for _, in := range m.state.Incidents {
		if in.Unconfirmed {
			return true
		}
	}
	return false
}

// review withdraws the unconfirmed incidents that a node contradicts. The others are confirmed when they have
// been sent, or when this node has the ODB and all nodes have responded or had time to.
func (m *Manager) review(self status, others []status) {
	views := m.cfg.Nodes.Views()
	for _, v := range views {
		if v.Local {
			self.node = v
		}
	}
	witnesses := append([]status{self}, others...)
	defer m.lock()()
	now := m.now()
	if !self.HasODB || m.reviewing.IsZero() {
		m.reviewing = now
	}
	final := self.HasODB && (len(witnesses) == len(views) || now.Sub(m.reviewing).Abs() >= reviewGrace)
	pending := false
	for _, in := range m.state.Incidents {
		switch {
		case !in.Unconfirmed:
		case slices.ContainsFunc(witnesses, func(s status) bool { return s.contradicts(in) }):
			m.withdraw(in, now)
		case final || in.notified():
			in.Unconfirmed = false
			m.changed()
		default:
			pending = true
		}
	}
	if !pending {
		m.reviewing = time.Time{}
	}
}

// withdraw cancels the unsent notifications of an incident. A notifier that has received it gets its
// recovery; if none has, the incident is deleted. The caller holds the lock.
func (m *Manager) withdraw(in *incident, now time.Time) {
	maps.DeleteFunc(in.Deliveries, func(_ string, d *delivery) bool { return d.Firing.Sent.IsZero() })
	in.Unconfirmed = false
	if in.open() {
		in.Resolved = instant.Latest(now, in.Fired)
	}
	if len(in.Deliveries) == 0 {
		delete(m.state.Incidents, in.ID)
	}
	m.evaluator.restartDelay(in.key, now)
	m.changed()
	m.log.Info("alert withdrawn: it was raised by a partitioned node, and another node contradicts it", "incident", in.ID, "rule", in.Rule, "object", in.Object)
}

// dropDuplicates deletes each unsent incident of a connection whose outage the other side of a partition
// has reported, and reports whether there were any.
func (s *state) dropDuplicates(now time.Time) (changed bool) {
	reported := map[key][]*incident{}
	for _, in := range s.Incidents {
		// After the clock was set back, a past incident would overlap each new one.
		if in.Condition == healthapi.ConditionConnectionDown && in.sentToAny() && !in.Resolved.After(now) {
			reported[in.key] = append(reported[in.key], in)
		}
	}
	for id, in := range s.Incidents {
		if !in.sentToAny() && in.Acknowledged.At.IsZero() && slices.ContainsFunc(reported[in.key], in.overlaps) {
			delete(s.Incidents, id)
			changed = true
		}
	}
	return changed
}

// overlaps reports whether two incidents were open at the same time.
func (in *incident) overlaps(other *incident) bool {
	return (in.open() || other.Fired.Before(in.Resolved)) && (other.open() || in.Fired.Before(other.Resolved))
}

func (in *incident) sentToAny() bool {
	for _, d := range in.Deliveries {
		if !d.Firing.Sent.IsZero() {
			return true
		}
	}
	return false
}

// notified reports whether the incident has notifiers, and all of them have received it.
func (in *incident) notified() bool {
	for _, d := range in.Deliveries {
		if d.Firing.Sent.IsZero() {
			return false
		}
	}
	return len(in.Deliveries) > 0
}

// restartDelay makes a finding hold for its rule's delay again before it fires.
func (e *evaluator) restartDelay(k key, now time.Time) {
	if e.delayFrom == nil {
		e.delayFrom = map[key]time.Time{}
	}
	e.delayFrom[k] = now
}

// noteFindings starts the delay of the findings that appear when a node returns. That node reports what it has
// observed since it was isolated, and needs time to recover. A finding that was already known is not delayed.
func (e *evaluator) noteFindings(s *state, findings []healthapi.Finding, holds map[key]bool, now time.Time) {
	// A node's report can arrive before it counts as up. A new coordinator cannot tell which findings that adds.
	continuous := now.Sub(e.observed).Abs() < odbInterruption
	e.observed = now
	returned := false
	for _, in := range s.Incidents {
		switch {
		case in.Condition != healthapi.ConditionNodeDown:
		case in.open():
			returned = returned || continuous || !holds[in.key]
		default:
			returned = returned || now.Sub(in.Resolved) < settleTime
		}
	}
	delayFrom := map[key]time.Time{}
	for _, f := range findings {
		if f.NoAlert {
			continue
		}
		k := keyOf(f)
		from, known := e.delayFrom[k]
		if !known && returned && f.Condition != healthapi.ConditionNodeDown {
			from = now
		}
		delayFrom[k] = from
	}
	e.delayFrom = delayFrom
}

// delayed reports whether a finding has not yet held for its rule's delay.
func (e *evaluator) delayed(f healthapi.Finding, now time.Time) bool {
	since := f.Since
	if from := e.delayFrom[keyOf(f)]; from.After(since) && !from.After(now) {
		since = from
		if f.Condition == healthapi.ConditionConnectionDown && from.Sub(f.Since) > odbInterruption {
			since = from.Add(settleTime) // the returning node's next health check and its circuit breaker take time
		}
	}
	return max(0, now.Sub(since).Seconds()) < f.ForSeconds
}
