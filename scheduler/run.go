package scheduler

import (
	"math"
	"time"

	"signalbox.internal/odb"
)

const (
	// mostWaiting is how many runs wait in memory; more stay in the ledger until there is room.
	mostWaiting = 20_000
	// mostOfJob is how many runs of one job wait; more are left out.
	mostOfJob = 10_000
	// mostMadeUp is how many runs that make up for missed ones nodes have at a time.
	mostMadeUp = 100
	// notAsked is the ask of a run whose node was not told of it yet.
	notAsked = math.MaxInt64
)

// run is a row of the ledger that is not over.
type run struct {
	odb.Run
	job    *job
	stored bool      // it has a row, or soon will
	late   bool      // it makes up for a missed one
	prompt bool      // it did not have to wait
	placed bool      // it counts as running: a node has it, or it will be tried again
	given  bool      // a node has it
	group  string    // in which it counts meanwhile
	renew  bool      // its next attempt has its number already
	after  time.Time // it waits until then
	lost   int       // attempts of which nobody knows what became
	void   int       // attempts that are no failures: lost ones, and those that a node refused
	ousted string    // why it is ended early; empty: it is not
	sent   time.Time // when it was ordered
	ask    int64     // by which ask to its node; 0: by an earlier leader
	life   string    // of the node that took it
}

// admit decides about a run that is new.
func (l *leader) admit(r *run, wanted bool) {
	j := r.job
	r.prompt = !wanted
	v, why := decide(l.scene(j, wanted))
	if v == begin && l.begin(r) {
		return
	}
	switch {
	case v == skip:
		l.leaveOut(r, why)
		return
	case j.waiting >= mostOfJob:
		l.leaveOut(r, "too many earlier runs were still queued")
		return
	case v == oust:
		l.oust(j)
	}
	l.enqueue(r, time.Time{})
}

// scene returns what a run of a job meets.
func (l *leader) scene(j *job, wanted bool) scene {
	full := j.spec.Group != "" && l.groups[j.spec.Group] >= j.spec.MaxOfGroup
	return scene{overlap: j.spec.Overlap, most: j.spec.MaxRunning, running: j.running, waiting: j.waiting, full: full, wanted: wanted}
}

// enqueue has a run wait for its turn, and until a time if there is one.
func (l *leader) enqueue(r *run, after time.Time) {
	r.State, r.after, r.prompt = odb.RunPlanned, after, false
	if !r.placed && len(l.queue) >= mostWaiting { // it is read when there is room
		l.unread = true
		l.save(r, nil)
		return
	}
	l.runs[r.ID] = r
	l.queue = append(l.queue, r)
	if !r.placed {
		r.job.waiting++
	}
	if !after.IsZero() && (l.wake.IsZero() || after.Before(l.wake)) {
		l.wake = after
	}
	l.save(r, nil)
}

// promote begins what waits and may begin.
func (l *leader) promote(now time.Time) {
	if !l.freed && (l.wake.IsZero() || now.Before(l.wake)) {
		return
	}
	l.freed, l.wake = false, time.Time{}
	behind := map[*job]bool{}
	left := l.queue[:0]
	for _, r := range l.queue {
		if r.State != odb.RunPlanned { // it was left out meanwhile
			continue
		}
		if now.Before(r.after) {
			if l.wake.IsZero() || r.after.Before(l.wake) {
				l.wake = r.after
			}
			left = append(left, r)
			continue
		}
		if (r.placed || !behind[r.job]) && l.next(r) {
			continue
		}
		behind[r.job] = true
		left = append(left, r)
	}
	clear(l.queue[len(left):])
	l.queue = left
	if l.unread && len(l.queue) < mostWaiting/2 {
		l.looks = true
	}
}

// next begins a run that waits, or leaves it out if its job is no more. It reports false when
// the run has to wait on.
func (l *leader) next(r *run) bool {
	s := l.scene(r.job, true)
	switch {
	case r.job.gone:
		l.unwait(r)
		l.leaveOut(r, "the job was deleted before the run started")
		return true
	case s.full, !r.placed && !s.room(), r.late && l.madeUp >= mostMadeUp:
		return false
	}
	waited := !r.placed
	if !l.begin(r) {
		return false
	}
	if waited {
		r.job.waiting--
	}
	return true
}

// unwait takes back that a run waits.
func (l *leader) unwait(r *run) {
	if !r.placed {
		r.job.waiting--
	}
}

// leaveOut ends a run that was never begun.
func (l *leader) leaveOut(r *run, why string) {
	r.State, r.Reason = odb.RunSkipped, why
	l.forget(r)
	l.save(r, func() { l.cfg.OnRun(r.Run) })
}

// oust ends all runs of a job, for a later one.
func (l *leader) oust(j *job) {
	for _, r := range l.runs {
		if r.job == j {
			l.evict(r, "a later run replaced it")
		}
	}
}

// evict ends a run early, for good.
func (l *leader) evict(r *run, why string) {
	switch {
	case r.given:
		r.ousted = why
		l.cancel(r)
	case r.placed: // it waits for another attempt
		r.State, r.Reason = odb.RunFailed, why
		l.forget(r)
		l.save(r, func() { l.cfg.OnRun(r.Run) })
	default:
		l.unwait(r)
		l.leaveOut(r, why)
	}
}

// forget frees what a run held.
func (l *leader) forget(r *run) {
	l.release(r)
	if r.placed {
		r.placed = false
		r.job.running--
	}
	delete(l.runs, r.ID)
	l.freed = true
}

// release notes that no node has a run any more.
func (l *leader) release(r *run) {
	if !r.given {
		return
	}
	r.given = false
	if r.group != "" {
		l.groups[r.group]--
	}
	if r.late {
		l.madeUp--
	}
	if n := l.nodes[r.Node]; n != nil {
		delete(n.runs, r.ID)
	}
	l.freed = true
}
