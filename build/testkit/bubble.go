package testkit

import (
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
)

// bubbles counts the running bubbles, because tests run in parallel.
var bubbles struct {
	sync.Mutex
	running    int
	processors int // to restore after the last one
}

// Bubble runs f with a simulated clock, as [synctest.Test] does.
//
// Under the race detector, the process meanwhile uses one processor. In Go 1.26, all timers of a bubble
// share one state of the detector, so two threads that fire them at the same time crash the process.
// The detector still finds races, because it examines synchronization and not timing.
func Bubble(t *testing.T, f func(*testing.T)) {
	t.Helper()
	if Race() {
		defer useOneProcessor()()
	}
	synctest.Test(t, f)
}

func useOneProcessor() (restore func()) {
	bubbles.Lock()
	defer bubbles.Unlock()
	if bubbles.running == 0 {
		bubbles.processors = runtime.GOMAXPROCS(1)
	}
	bubbles.running++
	return func() {
		bubbles.Lock()
		defer bubbles.Unlock()
		bubbles.running--
		if bubbles.running == 0 {
			runtime.GOMAXPROCS(bubbles.processors)
		}
	}
}
