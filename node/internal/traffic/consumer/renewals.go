package consumer

import (
	"time"

	"signalbox.internal/odb"
)

// renewalTracker derives from another node's lease until when that node was running. A later expiry
// alone does not prove it, because a new Raft leader also extends the lease of a frozen or failed holder.
type renewalTracker struct {
	expires   time.Time // of the latest extension, by the ODB's clock
	latest    time.Time // when that extension happened
	confirmed time.Time // the last extension with a punctual one both before and after it
	punctual  int       // consecutive extensions that were not late
}

// observe records an unexpired lease, and returns until when its holder is assumed to have run. That is
// the latest extension, unless it was late or the next one is.
func (r *renewalTracker) observe(l odb.Lease, ttl time.Duration, now time.Time) time.Time {
	late := ttl * 2 / 3
	age := max(ttl-l.Left, 0)
	extended := now.Add(-age)
	switch step := l.Expires.Sub(r.expires).Abs(); {
	case r.latest.IsZero():
		*r = renewalTracker{expires: l.Expires, latest: extended, confirmed: extended, punctual: 1}
	case step > late:
		r.expires, r.latest, r.punctual = l.Expires, extended, 0
	case step > ttl/10: // less is the jitter between two reads of one extension
		if r.punctual > 0 {
			r.confirmed = r.latest
		}
		r.expires, r.latest = l.Expires, extended
		r.punctual++
	}
	if r.punctual == 0 || age > late {
		return r.confirmed
	}
	return r.latest
}
