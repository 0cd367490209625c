package stats

import (
	"context"
	"sync"
	"time"
)

// The last minute is kept as so many steps of so long.
const (
	stepTime  = 5 * time.Second
	stepCount = 12
)

// window is the last minute of one name: what was counted in each step, packed, as
// differences of the counts, so that counting itself stays as cheap as it is.
type window struct {
	steps [stepCount][]byte
	last  Counts // the counts at the end of the newest step
	taken Counts // the counts when they were last taken away
}

// since returns what was counted between before and c. Its shortest and longest times are
// those of the buckets that they are in.
func (c Counts) since(before Counts) Counts {
	out := Counts{
		Count: c.Count - before.Count, Errors: c.Errors - before.Errors, Refused: c.Refused - before.Refused,
		BytesIn: c.BytesIn - before.BytesIn, BytesOut: c.BytesOut - before.BytesOut, SumNS: c.SumNS - before.SumNS,
		Times: c.Times.since(before.Times),
	}
	if n := len(out.Times.counts); n > 0 {
		out.MinNS, out.MaxNS = int64(borderOf(out.Times.from)), int64(borderOf(out.Times.from+n))
	}
	return out
}

// recent knows the last minute of every name.
type recent struct {
	mu      sync.Mutex
	windows map[*series]*window
	begins  [stepCount]time.Time // of the steps that are kept
	step    int                  // steps so far
	begin   time.Time            // of the step that goes on
}

func (c *recent) of(s *series) *window {
	w := c.windows[s]
	if w == nil {
		w = new(window)
		c.windows[s] = w
	}
	return w
}

// Run keeps the last minute until ctx ends. Without it, recent is all that there
// was since the recorder was made.
func (r *Recorder) Run(ctx context.Context) error {
	tick := time.NewTicker(stepTime)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			r.endStep(time.Now())
		}
	}
}

// endStep ends the step that goes on; the oldest one is forgotten.
func (r *Recorder) endStep(now time.Time) {
	c := &r.recent
	c.mu.Lock()
	defer c.mu.Unlock()
	slot := c.step % stepCount
	for _, s := range r.series.all() {
		w := c.of(s)
		w.steps[slot] = nil
		if s.count.Load() != w.last.Count {
			t := s.total()
			var packed writer
			t.since(w.last).write(&packed)
			w.steps[slot], w.last = packed.out, t
		}
	}
	c.begins[slot], c.begin = c.begin, now
	c.step++
}

// recentOf adds up the steps that are kept of a name and the one that goes on.
func (r *Recorder) recentOf(s *series, now time.Time) Recent {
	c := &r.recent
	c.mu.Lock()
	defer c.mu.Unlock()
	var out Recent
	var last Counts
	if w := c.windows[s]; w != nil {
		last = w.last
		for _, step := range w.steps {
			if step != nil {
				packed := reader{data: step}
				packed.addCounts(&out.Counts)
			}
		}
	}
	t := s.total()
	if t.Count != last.Count {
		out.Counts.Add(t.since(last))
	}
	out.MaxNS = min(out.MaxNS, t.MaxNS)
	begin := c.begin
	if kept := min(c.step, stepCount); kept > 0 {
		begin = c.begins[(c.step-kept)%stepCount]
	}
	if out.Seconds = now.Sub(begin).Seconds(); out.Seconds > 0 {
		over := max(out.Seconds, 1) // a node that has just started is not infinitely fast
		out.PerSecond, out.ErrorsPerSecond = float64(out.Count)/over, float64(out.Errors)/over
	}
	return out
}
