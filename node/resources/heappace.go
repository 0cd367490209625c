package resources

import (
	"context"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// Between collections, the Go heap may grow by the size of the live data, within these
// bounds, or by half of it if that is more.
const (
	minHeapGrowth = 64 << 20
	maxHeapGrowth = 128 << 20
)

// usualPlainData is how much data without pointers a node has without a large job. More, such as the digests of a
// million keys, does not slow a collection. It therefore reduces the growth, by at most half.
const usualPlainData = 16 << 20

// HeapPace makes the collector's percentage fit the heap: a high one, which saves a
// small node processor time, would let that of 50,000 definitions grow to a
// gigabyte, and cost more for fresh memory than it saves. A percentage that the
// user has set (GOGC) stays.
type HeapPace struct {
	LookupEnv func(string) (string, bool) // nil finds none
}

// Run follows each collection until ctx ends, then leaves things as they were.
func (p HeapPace) Run(ctx context.Context) error {
	if p.LookupEnv != nil {
		if _, set := p.LookupEnv("GOGC"); set {
			return nil
		}
	}
	usual := int(gauge("/gc/gogc:percent")) //nolint:gosec // a percentage
	if usual <= 100 || usual > 10_000 {     // nothing to lower, or switched off
		return nil
	}
	collected := make(chan struct{}, 1)
	watchCollections(ctx, collected)
	now := usual
	for {
		select {
		case <-ctx.Done():
			debug.SetGCPercent(usual)
			return nil
		case <-collected:
		}
		// The runtime applies the percentage to stacks and global variables too.
		heap := gauge("/gc/heap/live:bytes")
		live := heap + gauge("/gc/scan/stack:bytes") + gauge("/gc/scan/globals:bytes")
		plain := heap - min(heap, gauge("/gc/scan/heap:bytes"))
		if next := pacePercent(live, plain, usual); next != now {
			now = next
			debug.SetGCPercent(next)
		}
	}
}

// pacePercent returns the percentage for a live heap, at most usual. plain is its part without pointers.
func pacePercent(live, plain uint64, usual int) int {
	growth := min(max(live, minHeapGrowth), maxHeapGrowth)
	growth -= min(growth/2, plain-min(plain, usualPlainData))
	return int(min(uint64(usual), max(50, growth*100/max(live, 1)))) //nolint:gosec // at most usual
}

func gauge(name string) uint64 {
	s := []metrics.Sample{{Name: name}}
	metrics.Read(s)
	return s[0].Value.Uint64()
}

// watchCollections tells of each collection until ctx ends: an object that nobody
// holds is found by the next one, and makes another.
func watchCollections(ctx context.Context, collected chan<- struct{}) {
	type mark struct{ _ [16]byte }
	runtime.AddCleanup(&mark{}, func(struct{}) {
		select {
		case collected <- struct{}{}:
		default: // the one before was not seen yet
		}
		if ctx.Err() == nil {
			watchCollections(ctx, collected)
		}
	}, struct{}{})
}
