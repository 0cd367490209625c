package resources

import (
	"runtime"
	"sync"
	"testing"
	"weak"
)

func TestReleasePolicy(t *testing.T) {
	const mib = 1 << 20
	idle := usage{held: 20 * mib, live: 8 * mib, goroutines: 100}
	burst := usage{held: 300 * mib, live: 100 * mib, goroutines: 100}
	connected := usage{held: 140 * mib, live: 100 * mib, goroutines: 4200}
	for name, tc := range map[string]struct {
		total         int64
		baseline, now usage
		busy          bool
		allocation    int64 // per sample
		want          bool
	}{
		"idle":                           {baseline: idle, now: idle},
		"after a burst":                  {baseline: idle, now: burst, want: true},
		"background allocation":          {baseline: idle, now: burst, allocation: mib, want: true},
		"requests in flight":             {baseline: idle, now: burst, busy: true},
		"load without requests":          {baseline: idle, now: burst, allocation: 50 * mib},
		"small gain on a large host":     {total: 16 << 30, baseline: idle, now: usage{held: 60 * mib, live: 8 * mib, goroutines: 100}},
		"the same gain on a small host":  {total: 512 * mib, baseline: idle, now: usage{held: 60 * mib, live: 8 * mib, goroutines: 100}, want: true},
		"idle connections stay open":     {baseline: connected, now: connected},
		"idle connections were closed":   {baseline: connected, now: usage{held: 140 * mib, live: 100 * mib, goroutines: 100}, want: true},
		"live data has shrunk":           {baseline: burst, now: usage{held: 300 * mib, live: 8 * mib, goroutines: 100}, want: true},
		"the runtime has already shrunk": {baseline: connected, now: idle},
	} {
		t.Run(name, func(t *testing.T) {
			p, now := newReleasePolicy(tc.total, tc.baseline), tc.now
			for sample := 1; sample <= quietSamples; sample++ {
				now.allocated += tc.allocation
				if got, want := p.due(now, tc.busy), tc.want && sample == quietSamples; got != want {
					t.Fatalf("sample %d: due is %t, want %t", sample, got, want)
				}
			}
			p.released(now) // without any gain
			for range 2 * quietSamples {
				if p.due(now, false) {
					t.Fatal("a second release is due although nothing has changed")
				}
			}
		})
	}
}

func TestReleaseEmptiesPools(t *testing.T) {
	var pool sync.Pool
	buffer := new([32 << 10]byte)
	pooled := weak.Make(buffer)
	pool.Put(buffer)
	releaseMemory()
	if pooled.Value() != nil {
		t.Error("a pooled buffer was not freed")
	}
	runtime.KeepAlive(&pool)
}
