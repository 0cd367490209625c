package stats

import "math"

// TakeDelta returns the counts since the previous TakeDelta. Each recorded call or request is included
// in exactly one result.
func (r *Recorder) TakeDelta() Sums { return r.delta(true) }

// PeekDelta is like TakeDelta, but does not reset the counts. Its result also includes the calls in flight.
func (r *Recorder) PeekDelta() Sums { return r.delta(false) }

// delta returns the counts since the last TakeDelta. reset starts a new interval.
func (r *Recorder) delta(reset bool) Sums {
	out := Sums{}
	c := &r.recent
	c.mu.Lock()
	defer c.mu.Unlock()
	for k, s := range r.series.all() {
		w := c.of(s)
		if s.count.Load() == w.taken.Count && (reset || s.inFlight.Load() == 0) {
			continue
		}
		t := s.total()
		diff := t.since(w.taken)
		shortest, longest := s.shortest.Load(), s.longest.Load()
		if reset {
			shortest, longest = s.shortest.Swap(math.MaxInt64), s.longest.Swap(0)
			s.maxNS.Store(max(t.MaxNS, longest))
			w.taken = t
		} else {
			diff.InFlight = t.InFlight
		}
		diff.MinNS, diff.MaxNS = diff.Times.clampExtremes(shortest, longest)
		out.Add(k, diff)
	}
	return out
}

// clampExtremes clamps shortest to the bounds of t's first bucket, and longest to those of its last. They can
// be out of bounds because a call that finishes during TakeDelta may update the minimum or maximum of one
// interval, but the histogram of the next.
func (t Times) clampExtremes(shortest, longest int64) (minNS, maxNS int64) {
	if len(t.counts) == 0 {
		return 0, 0
	}
	within := func(ns int64, bucket int) int64 {
		return min(max(ns, int64(borderOf(bucket))), int64(borderOf(bucket+1)))
	}
	maxNS = within(longest, t.from+len(t.counts)-1)
	return min(within(shortest, t.from), maxNS), maxNS
}
