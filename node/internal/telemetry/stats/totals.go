package stats

// EachTotal calls visit for every service and channel, with its numbers of calls and of failed calls (see
// [Counts.Failed]) since the recorder was created. It reads no histograms.
func (r *Recorder) EachTotal(visit func(k Key, calls, failed int64)) {
	for k, s := range r.series.all() {
		if k.Scope == Service || k.Scope == Channel {
			// A rejected call is counted as an error first, so this order can only overstate failures briefly.
			c := Counts{Count: s.count.Load(), Refused: s.refused.Load(), Errors: s.errors.Load()}
			visit(k, c.Count, c.Failed(k.Scope))
		}
	}
}

// Total returns the counts of a name since the recorder was created; zero if it was never used.
func (r *Recorder) Total(k Key) Counts {
	if s := r.series.find(k.Scope, k.Name); s != nil {
		return s.total()
	}
	return Counts{}
}

// Since returns what was counted after an earlier [Recorder.Total] of the same name.
func (c Counts) Since(before Counts) Counts { return c.since(before) }
