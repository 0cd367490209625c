package lb

import (
	"math/bits"
	"sync/atomic"
	"time"
)

// Latencies are counted in microseconds, in eight buckets per power of two, so a reported quantile is at
// most 12.5% too high. The last bucket holds everything above about a minute.
const (
	// bucketsPerDoubling is the histogram's resolution: the number of buckets for the latencies from x to 2x.
	bucketsPerDoubling = 8
	// histogramDoublings is the histogram's range: it covers latencies up to 2^24 times the smallest one.
	histogramDoublings = 24
	numBuckets         = bucketsPerDoubling * histogramDoublings
	histogramWindow    = 30 * time.Second // quantiles cover the current and the previous window
)

// histogram counts recent request latencies in fixed memory, without locks.
type histogram struct {
	currentWindow atomic.Int64 // the balancer's clock divided by histogramWindow
	windows       [2][numBuckets]atomic.Uint32
}

// add counts a request that finished at now, on the balancer's clock.
func (h *histogram) add(now int64, took time.Duration) {
	window := now / int64(histogramWindow)
	if last := h.currentWindow.Load(); window != last && h.currentWindow.CompareAndSwap(last, window) {
		h.clear(window)
		if window != last+1 { // the previous window is stale too
			h.clear(window + 1)
		}
	}
	h.windows[window&1][bucketOf(took)].Add(1)
}

// clear zeroes the buckets of the time window with the given number.
func (h *histogram) clear(window int64) {
	for i := range h.windows[window&1] {
		h.windows[window&1][i].Store(0)
	}
}

// bucketOf returns the index of the histogram bucket for a latency.
func bucketOf(took time.Duration) int {
	us := uint64(max(0, took.Microseconds()))
	if us < bucketsPerDoubling {
		return int(us)
	}
	exp := bits.Len64(us) - 4 // us>>exp is 8 to 15
	return min(numBuckets-1, exp*bucketsPerDoubling+int(us>>exp))
}

// bucketUpperBound returns the largest latency in a bucket.
func bucketUpperBound(bucket int) time.Duration {
	if bucket < 2*bucketsPerDoubling {
		return time.Duration(bucket) * time.Microsecond
	}
	exp := bucket/bucketsPerDoubling - 1
	return time.Duration((uint64(bucket%bucketsPerDoubling+bucketsPerDoubling+1)<<exp)-1) * time.Microsecond
}

// quantiles returns upper bounds for the latency quantiles qs (ascending, from 0 to 1) and the number of
// samples. now is on the balancer's clock.
func (h *histogram) quantiles(now int64, qs ...float64) ([]time.Duration, int64) {
	var counts [numBuckets]int64
	var total int64
	last := h.currentWindow.Load()
	for _, window := range []int64{last - 1, last} {
		if now/int64(histogramWindow)-window > 1 {
			continue
		}
		for bucket := range counts {
			n := int64(h.windows[window&1][bucket].Load())
			counts[bucket] += n
			total += n
		}
	}
	out := make([]time.Duration, len(qs))
	seen, next := int64(0), 0
	for bucket, n := range counts {
		seen += n
		for next < len(qs) && total > 0 && float64(seen) >= qs[next]*float64(total) {
			out[next] = bucketUpperBound(bucket)
			next++
		}
	}
	return out, total
}
