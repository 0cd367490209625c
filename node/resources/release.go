package resources

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

const (
	quietSamples       = 10       // consecutive samples without load, after which memory is released
	maxQuietAllocation = 4 << 20  // bytes per sample; more indicates load without requests, such as a large file
	worthReleasing     = 64 << 20 // bytes; less on a small host
	// goroutineMemory estimates what an exiting goroutine leaves as garbage: the stack and buffers of a connection.
	goroutineMemory = 32 << 10
)

// usage is a sample of the Go runtime's statistics. Sizes are in bytes.
type usage struct {
	held       int64 // obtained from the operating system and not returned
	live       int64 // as of the last collection
	allocated  int64 // since the process started
	goroutines int64
}

func readUsage() usage {
	s := []metrics.Sample{
		{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
		{Name: "/gc/heap/live:bytes"},
		{Name: "/gc/heap/allocs:bytes"},
	}
	metrics.Read(s)
	value := func(i int) int64 { return int64(s[i].Value.Uint64()) } //nolint:gosec // far below the limit
	return usage{held: value(0) - value(1), live: value(2), allocated: value(3), goroutines: int64(runtime.NumGoroutine())}
}

// releasePolicy decides when returning memory to the operating system is worth the collections.
type releasePolicy struct {
	threshold int64 // the least expected gain, in bytes
	baseline  usage // after the last release
	allocated int64 // at the previous sample
	quiet     int   // consecutive samples without load
}

// newReleasePolicy returns the policy for a process that may use total bytes (0 if unknown).
func newReleasePolicy(total int64, now usage) *releasePolicy {
	p := &releasePolicy{threshold: worthReleasing}
	if total > 0 {
		p.threshold = min(worthReleasing, total/32)
	}
	p.released(now)
	return p
}

// due records a sample and reports whether to release memory now. The expected gain is the growth
// since the last release, plus what was in use then and no longer is. Without the second part, a
// release while thousands of idle connections are open would be the last one.
func (p *releasePolicy) due(now usage, busy bool) bool {
	p.quiet++
	if busy || now.allocated-p.allocated > maxQuietAllocation {
		p.quiet = 0
	}
	p.allocated = now.allocated
	unused := max(0, p.baseline.live-now.live, (p.baseline.goroutines-now.goroutines)*goroutineMemory)
	return p.quiet >= quietSamples && now.held-p.baseline.held+unused > p.threshold
}

// released records the usage after a release.
func (p *releasePolicy) released(now usage) {
	p.baseline, p.allocated, p.quiet = now, now.allocated, 0
}

// releaseMemory returns all unused memory to the operating system.
func releaseMemory() {
	runtime.GC() // the buffers in a sync.Pool survive one collection
	debug.FreeOSMemory()
}
