package scheduler

import (
	"time"

	"signalbox.internal/odb"
)

// tick decides about every firing that is due.
func (l *leader) tick(now time.Time) {
	if now.Before(l.until.Add(-missedAfter)) {
		l.setBack(now)
	}
	if len(l.due) > 0 && !l.figures.tick.IsZero() {
		first := l.due[0].next
		if late := now.Sub(first); late > lateAfter && now.Sub(l.figures.tick) > lateAfter {
			l.event(EventLate, nil, "the scheduler ran "+late.Round(time.Millisecond).String()+" late: the node or the ODB is slow, or a clock was changed")
		}
	}
	for l.isDue(now) && len(l.draft.lines) < mostDrafted {
		l.draft.fired = true
		j := l.due[0]
		if at := j.next; now.Sub(at) > missedAfter || !at.After(l.restored) {
			l.catchUp(j, now)
		} else {
			l.fire(j, at, false)
			j.plan(at)
		}
		l.put(j)
	}
	if now.After(l.until) && !l.isDue(now) {
		l.until = now
	}
}

// isDue reports whether there are firings to decide about.
func (l *leader) isDue(now time.Time) bool { return len(l.due) > 0 && !l.due[0].next.After(now) }

// setBack goes on from now, when the database's clock was set back. What the ledger has is
// not done again.
func (l *leader) setBack(now time.Time) {
	l.event(EventClock, nil, "the ODB's clock was set back by "+l.until.Sub(now).Round(time.Second).String()+"; runs that already started are not repeated")
	l.until, l.draft.marked, l.draft.fired = now, now, true
	for _, j := range l.jobs {
		if j.gone {
			continue
		}
		j.versions = []valid{{page: j.page}}
		j.plan(now)
		l.put(j)
	}
}

func newRun(j *job, at time.Time, origin odb.RunOrigin) *run {
	return &run{job: j, Run: odb.Run{
		ID: odb.NewID(), Job: j.id, Name: j.name, Own: j.own != nil, Planned: at, Origin: origin, Service: j.spec.Service,
	}}
}

// fire decides about a firing. One that makes up for others waits for its turn.
func (l *leader) fire(j *job, at time.Time, madeUp bool) {
	r := newRun(j, at, odb.BySchedule)
	r.late = madeUp
	if why := l.hindrance(j, at); why != "" {
		l.leaveOut(r, why)
		return
	}
	if j.spec.Repeats > 0 {
		j.count(1)
		l.draft.states[j.id] = j
	}
	l.admit(r, madeUp)
}

// hindrance returns why a job is not called by its schedule; empty: it is.
func (l *leader) hindrance(j *job, at time.Time) string {
	if !j.spec.Enabled {
		return "the job was disabled before the run could start"
	}
	if why := pausedAt(j.state, at); why != "" {
		return why
	}
	if j.own != nil {
		return ""
	}
	return pausedAt(l.all, at)
}

// catchUp decides about all firings of a job that were missed.
func (l *leader) catchUp(j *job, now time.Time) {
	until := now.Add(-missedAfter)
	if !j.next.After(l.restored) {
		l.disown(j)
	}
	if j.next.IsZero() || j.next.After(until) {
		return
	}
	missed := lookBack(j.next, until, listed+j.spec.MaxMissed, j.after)
	for _, one := range makeUp(j.spec, missed, now) {
		switch {
		case j.over():
		case one.run:
			l.fire(j, one.at, true)
		default:
			l.leaveOut(newRun(j, one.at, odb.BySchedule), one.reason)
		}
	}
	j.plan(until)
}

// disown lists the firings as unknown that were planned when the ODB was another one.
func (l *leader) disown(j *job) {
	lost := lookBack(j.next, l.restored, listed, j.after)
	if !lost.first.IsZero() {
		lost.last = append([]time.Time{lost.first}, lost.last...)
	}
	for _, at := range lost.last {
		r := newRun(j, at, odb.BySchedule)
		r.State, r.Reason = odb.RunUnknown, "the ODB was restored from an earlier backup; it is unknown whether the job ran"
		l.save(r, func() { l.cfg.OnRun(r.Run) })
	}
	j.plan(l.restored)
}
