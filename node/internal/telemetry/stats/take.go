package stats

import "math"

// Take returns what was counted since the last Take, of all names that were used: each call
// is in what one Take returns, and in no other.
func (r *Recorder) Take() Sums { return r.untaken(true) }

// Untaken returns what the next Take will have by now, and what is in flight.
func (r *Recorder) Untaken() Sums { return r.untaken(false) }

func (r *Recorder) untaken(take bool) Sums {
	out := Sums{}
	c := &r.recent
	c.mu.Lock()
	defer c.mu.Unlock()
	for k, s := range r.series.all() {
		w := c.of(s)
		if s.count.Load() == w.taken.Count && (take || s.inFlight.Load() == 0) {
			continue
		}
		t := s.total()
		now := t.since(w.taken)
		shortest, longest := s.shortest.Load(), s.longest.Load()
		if take {
			shortest, longest = s.shortest.Swap(math.MaxInt64), s.longest.Swap(0)
			s.maxNS.Store(max(t.MaxNS, longest))
			w.taken = t
		} else {
			now.InFlight = t.InFlight
		}
		from, to := now.MinNS, now.MaxNS // the times say it roughly, also when a call ends right now
		now.MinNS, now.MaxNS = min(max(shortest, from), to), min(max(longest, from), to)
		out.Add(k, now)
	}
	return out
}
