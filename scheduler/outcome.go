package scheduler

import (
	"fmt"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/scheduler/crew"
)

const (
	longestPause = time.Hour // between two attempts
	// mostLost is how many attempts of a run may be lost before it is left alone: it may be
	// what ends its nodes.
	mostLost = 3
)

// retryAfter returns how long to wait after an attempt failed; false when it was the last.
func retryAfter(spec *odb.JobSpec, failed int) (time.Duration, bool) {
	if failed > spec.Retries {
		return 0, false
	}
	pause := spec.Backoff.Std()
	for range failed - 1 {
		if pause *= 2; pause >= longestPause {
			break
		}
	}
	return min(pause, longestPause), true
}

// ended takes the outcome of an attempt that was in hand. Then confirms that it is in the
// ledger, and may be nil.
func (l *leader) ended(r *run, rep crew.Report, then func()) {
	l.release(r)
	r.take(rep, l.held.Now())
	if r.prompt && r.Attempt == 1 {
		l.mu.Lock()
		l.figures.delays.add(r.Started.Sub(r.Planned))
		l.mu.Unlock()
	}
	switch rep.State {
	case odb.RunUnknown:
		l.miss(r, rep.Reason, then)
		return
	case odb.RunFailed, odb.RunTimedOut:
		if r.ousted != "" {
			r.Reason = "the run was stopped because " + r.ousted
			break
		}
		if pause, again := retryAfter(r.job.spec, r.Attempt-r.void); again && !r.job.gone {
			l.enqueue(r, r.Finished.Add(pause))
			l.save(r, then)
			return
		}
	default:
	}
	l.finish(r, then)
}

// take fills in what a report says.
func (r *run) take(rep crew.Report, now time.Time) {
	began := r.sent
	if began.IsZero() { // an earlier leader ordered it
		began = r.Claimed
	}
	r.Started = began.Add(rep.Waited)
	r.Finished = r.Started.Add(rep.Took)
	if r.Finished.After(now) {
		r.Finished = now
	}
	r.State, r.Reason, r.Version, r.Size, r.Output = rep.State, rep.Reason, rep.Version, rep.Size, rep.Output
}

// finish ends a run for good, and begins what follows it.
func (l *leader) finish(r *run, then func()) {
	l.forget(r)
	l.save(r, func() {
		if then != nil {
			then()
		}
		l.cfg.OnRun(r.Run)
	})
	if r.ousted != "" {
		return
	}
	l.countFailure(r)
	if next := follower(r.job.spec, r.State); next != "" && !r.job.gone {
		l.follow(r, next)
	}
}

// follower returns the name of the job that comes after an outcome.
func follower(spec *odb.JobSpec, state odb.RunState) string {
	switch state {
	case odb.RunDone:
		return spec.OnSuccess
	case odb.RunFailed, odb.RunTimedOut:
		return spec.OnError
	default:
		return ""
	}
}

// follow plans a run of the job that comes after another one.
func (l *leader) follow(r *run, name string) {
	j := l.jobs[l.known.ids[name]]
	if j == nil {
		return
	}
	// Two runs that end at once must not plan the same one.
	at := l.held.Now().Truncate(time.Microsecond)
	if !at.After(l.last) {
		at = l.last.Add(time.Microsecond)
	}
	l.last = at
	next := newRun(j, at, odb.ByJob)
	next.After = r.ID
	paused := pausedAt(l.all, at) + pausedAt(j.state, at)
	switch {
	case !j.spec.Enabled:
		l.leaveOut(next, "the job is disabled")
	case paused != "":
		l.leaveOut(next, paused)
	default:
		l.admit(next, false)
	}
}

// countFailure counts failures in a row, and pauses a job that has too many.
func (l *leader) countFailure(r *run) {
	j := r.job
	now := counts(r.State, j.state.Failures)
	if now == j.state.Failures || j.gone {
		return
	}
	j.state.Failures = now
	if most := j.spec.PauseAfter; most > 0 && now >= most && !j.state.Paused {
		j.state.Paused, j.state.Until, j.state.Since, j.state.By = true, time.Time{}, l.held.Now(), ""
		j.state.Why, j.pausing = fmt.Sprintf("%d consecutive runs failed", now), true
		l.event(EventPaused, r, "the job was paused because "+j.state.Why)
	}
	l.draft.states[j.id] = j
}

// miss decides about an attempt of which nobody knows what became.
func (l *leader) miss(r *run, why string, then func()) {
	r.lost++
	r.void++
	l.event(EventLost, r, why)
	if r.job.spec.Lost == "again" && r.lost < mostLost && !r.job.gone && r.ousted == "" {
		r.Reason = why
		l.enqueue(r, time.Time{})
		l.save(r, then)
		return
	}
	r.State, r.Reason, r.Finished = odb.RunUnknown, why, l.held.Now()
	l.finish(r, then)
}
