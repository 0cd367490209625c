package scheduler

import (
	"fmt"
	"time"

	"signalbox.internal/odb"
)

const (
	// missedAfter is how late a firing may come and still be none that was missed.
	missedAfter = time.Minute
	// listed is how many firings of a job that were left out together have a row each.
	// Those before them share one.
	listed = 20
)

// following finds the first firing after an instant; false when there is none.
type following func(after time.Time) (time.Time, bool)

// past is the firings of a job in a span that has gone by: the first, if there are more than
// the last ones, and those.
type past struct {
	first time.Time // zero: last has all of them
	last  []time.Time
}

// lookBack returns the firings from first to until, of which the last most are wanted. It
// does not go through all of them.
func lookBack(first, until time.Time, most int, next following) past {
	for span := time.Minute; ; span *= 4 {
		from := until.Add(-span)
		whole := from.Before(first)
		if whole {
			from = first.Add(-1)
		}
		last, n := lastOf(from, until, most, next)
		switch {
		case whole && n <= most:
			return past{last: last}
		case whole || n >= most:
			return past{first: first, last: last}
		}
	}
}

// lastOf returns the last firings after from, up to until, and how many there are in all.
func lastOf(from, until time.Time, most int, next following) (last []time.Time, n int) {
	for at, ok := next(from); ok && !at.After(until); at, ok = next(at) {
		if n++; len(last) >= 2*most {
			last = append(last[:0], last[len(last)-most+1:]...)
		}
		last = append(last, at)
	}
	return last[max(0, len(last)-most):], n
}

// late is what becomes of a firing that was missed.
type late struct {
	at     time.Time
	run    bool
	reason string // why it is not run
}

// makeUp decides about the firings that a job missed, by its policy.
func makeUp(spec *odb.JobSpec, missed past, now time.Time) []late {
	if len(missed.last) == 0 {
		return nil
	}
	most := 0
	switch spec.Missed {
	case "once":
		most = 1
	case "all":
		most = spec.MaxMissed
	}
	oldest := now.Add(-spec.MissedWindow.Std())
	out := make([]late, 0, len(missed.last)+1)
	if !missed.first.IsZero() {
		out = append(out, late{at: missed.first, reason: fmt.Sprintf("no scheduler was available for this run or the following ones up to %s", missed.last[0].Format(time.RFC3339))})
	}
	for i, at := range missed.last {
		one := late{at: at}
		switch {
		case most == 0:
			one.reason = "no scheduler was available, and the job skips missed runs"
		case at.Before(oldest):
			one.reason = fmt.Sprintf("no scheduler was available, and the run is more than %s overdue", spec.MissedWindow)
		case i < len(missed.last)-most:
			one.reason = "no scheduler was available; a later run catches up instead"
		default:
			one.run = true
		}
		out = append(out, one)
	}
	return out
}
