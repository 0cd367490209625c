package testkit_test

import (
	"runtime"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// With synctest.Test instead, this crashes under the race detector.
func TestBubbleFiresTimersConcurrently(t *testing.T) {
	processors := runtime.GOMAXPROCS(0)
	testkit.Bubble(t, func(*testing.T) {
		var all sync.WaitGroup
		for range 8 {
			all.Go(func() {
				for range 20_000 {
					<-time.NewTimer(0).C
				}
			})
		}
		all.Wait()
	})
	if got := runtime.GOMAXPROCS(0); got != processors {
		t.Errorf("GOMAXPROCS is %d after the bubble, want %d", got, processors)
	}
}
