package alerts

import (
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/wire/healthapi"
)

// A finding that lists events holds for a day after each, so its open incident would hide the next.
const (
	repeatAfter    = time.Hour      // between the incidents of one such finding
	supersedeAfter = 24 * time.Hour // until an incident resolves although later events remain
)

// maxRepeating is the number of open incidents from which no finding gets another, so that new findings have room.
const maxRepeating = maxOpen / 2

// recurrences holds when the newest open incident of each finding with [healthapi.Finding.Latest] fired.
type recurrences map[key]time.Time

func newRecurrences(s *state, findings []healthapi.Finding) recurrences {
	r := recurrences{}
	for _, f := range findings {
		if !f.Latest.IsZero() {
			r[keyOf(f)] = time.Time{}
		}
	}
	for _, in := range s.Incidents {
		if fired, lists := r[in.key]; lists && in.open() {
			r[in.key] = instant.Latest(fired, in.Fired)
		}
	}
	return r
}

// due reports whether a finding has an event that started after its newest incident fired.
func (r recurrences) due(f healthapi.Finding, now time.Time) bool {
	fired := r[keyOf(f)]
	return f.Latest.After(fired) && !f.Latest.After(now) && now.Sub(fired) >= repeatAfter
}

// superseded reports whether only the events of later incidents remain.
func (r recurrences) superseded(in *incident, now time.Time) bool {
	return in.Fired.Before(r[in.key]) && now.Sub(in.Fired) >= supersedeAfter
}
