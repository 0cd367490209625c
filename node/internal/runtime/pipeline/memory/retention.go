package memory

import (
	"math"
	"time"
)

// day is a date in UTC, counted from 1970. With a finer unit, an entry would need a third more memory.
type day uint16

func dayOf(t time.Time) day {
	const seconds = 24 * 60 * 60
	return day(min(max(t.Unix()/seconds, 0), math.MaxUint16))
}

// ForgetBefore makes the attempt forget the keys that were last claimed on a day before that of t. Call it before the
// first comparison.
func (a *Attempt) ForgetBefore(t time.Time) { a.retainFrom = dayOf(t) }

func (a *Attempt) hasExpired(e entry) bool { return e.claimed < a.retainFrom }

// forgetExpired scans the table at most once a day. The removals are stored with the next claim, or by [Attempt.Close].
func (a *Attempt) forgetExpired(t *table) {
	if t.oldest < a.retainFrom {
		a.forget(t, a.hasExpired)
		t.oldest = a.retainFrom
	}
}
