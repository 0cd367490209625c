package outlook

import (
	"container/heap"
	"time"
)

// Call is one scheduled execution of a job: the job and the time at which it is due.
type Call struct {
	Job *Job
	At  time.Time
}

// callIter iterates over a job's upcoming scheduled executions ([Call]).
type callIter struct {
	job       *Job
	at        time.Time
	remaining int // calls after this one; -1 if unlimited
}

// upcomingCalls returns an iterator at the first call after the given time, which must not be
// before now. It reports false if no call is scheduled, as when the job is disabled, finished or
// paused indefinitely.
func (j *Job) upcomingCalls(states States, now, after time.Time) (callIter, bool) {
	c := callIter{job: j, at: after, remaining: j.remainingCalls(states)}
	if j.table == nil || !j.Spec.Enabled {
		return c, false
	}
	start := now
	for {
		p, paused := states.Pause(j.ID, start)
		if !paused {
			break
		}
		if p.Until.IsZero() {
			return c, false
		}
		start = p.Until
	}
	if start.After(now) {
		start = start.Add(-1) // a pause excludes its end time
	}
	if start.Before(after) {
		if c.remaining > 0 {
			c.remaining = max(0, c.remaining-j.table.Count(start.Add(1), after.Add(1)))
		}
		start = after
	}
	c.at = start
	return c, c.advance()
}

// advance moves to the next call and reports whether there is one.
func (c *callIter) advance() bool {
	next, ok := c.job.table.Next(c.at)
	if !ok || c.remaining == 0 {
		return false
	}
	c.at = next
	c.remaining = max(-1, c.remaining-1)
	return true
}

// Next returns the first n calls after the given time, which must not be before now.
func (j *Job) Next(states States, now, after time.Time, n int) []Call {
	var out []Call
	for c, ok := j.upcomingCalls(states, now, after); ok && len(out) < n; ok = c.advance() {
		out = append(out, Call{j, c.at})
	}
	return out
}

// Count returns how often the job is due in [from, to), whether or not it runs.
func (j *Job) Count(from, to time.Time) int {
	if j.table == nil {
		return 0
	}
	return j.table.Count(from, to)
}

// Due returns a Call for each time in [from, to) at which the job is due, whether or not it runs.
func (j *Job) Due(from, to time.Time) []Call {
	out := []Call{}
	if j.table == nil {
		return out
	}
	for at, ok := j.table.Next(from.Add(-1)); ok && at.Before(to); at, ok = j.table.Next(at) {
		out = append(out, Call{j, at})
	}
	return out
}

// Next returns the first n calls of all jobs after the given time, which must not be before now.
// They are sorted by time, then by job name.
func (o *Outlook) Next(states States, now, after time.Time, n int) []Call {
	var all callHeap
	for _, j := range o.jobs {
		if c, ok := j.upcomingCalls(states, now, after); ok {
			all = append(all, c)
		}
	}
	heap.Init(&all)
	var out []Call
	for len(all) > 0 && len(out) < n {
		out = append(out, Call{all[0].job, all[0].at})
		if all[0].advance() {
			heap.Fix(&all, 0)
		} else {
			heap.Pop(&all)
		}
	}
	return out
}

// callHeap is a min-heap of iterators, ordered by their current call.
type callHeap []callIter

func (h callHeap) Len() int { return len(h) }
func (h callHeap) Less(i, k int) bool {
	if h[i].at.Equal(h[k].at) {
		return h[i].job.Name < h[k].job.Name
	}
	return h[i].at.Before(h[k].at)
}
func (h callHeap) Swap(i, k int) { h[i], h[k] = h[k], h[i] }

// Push implements heap.Interface. It is never called.
func (h *callHeap) Push(any) {}

// Pop implements heap.Interface.
func (h *callHeap) Pop() any {
	last := len(*h) - 1
	*h = (*h)[:last]
	return nil
}
