package scheduler

import (
	"slices"
	"time"
)

// Delays summarizes the time from planned to actual start over the last thousand job runs: the median,
// the 99th percentile and the maximum (Most). Runs that were queued are excluded.
type Delays struct{ P50, P99, Most time.Duration }

// delayRing is a ring buffer of the most recent start delays.
type delayRing struct {
	samples [1000]time.Duration
	added   int // total number of samples, including overwritten ones
}

// add records a start delay, overwriting the oldest one if the buffer is full.
func (d *delayRing) add(delay time.Duration) {
	d.samples[d.added%len(d.samples)] = delay
	d.added++
}

func (d *delayRing) percentiles() Delays {
	n := min(d.added, len(d.samples))
	if n == 0 {
		return Delays{}
	}
	all := slices.Sorted(slices.Values(d.samples[:n]))
	return Delays{P50: all[n/2], P99: all[(n*99)/100], Most: all[n-1]}
}
