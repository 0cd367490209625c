package readings

import (
	"sync"
	"time"
)

// watchSuspension calls checkSuspension every second until stop is called.
func (b *Buffer) watchSuspension() (stop func()) {
	stopped := make(chan struct{})
	var watcher sync.WaitGroup
	watcher.Go(func() {
		tick := time.NewTicker(time.Second)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				b.checkSuspension()
			case <-stopped:
				return
			}
		}
	})
	return func() {
		close(stopped)
		watcher.Wait()
	}
}

// checkSuspension records a gap if the process has not run for too long since the last check.
func (b *Buffer) checkSuspension() {
	defer b.lock()()
	idle := time.Since(b.awake)
	b.awake = time.Now()
	if idle > b.tolerance() {
		now := b.store.now()
		b.addGap(Gap{From: now.Add(-idle), To: now, Cause: causeSuspended, Alive: now.Add(-idle)}, false)
	}
}
