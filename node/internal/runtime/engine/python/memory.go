package python

import (
	"fmt"
	"time"
)

// typicalWorker is the memory that a worker is assumed to need until it has been measured.
const typicalWorker = 16 << 20

// memoryError says why a worker was killed. It continues the sentence "the worker …".
type memoryError string

// Error implements error.
func (e memoryError) Error() string { return string(e) }

// watchMemory enforces the memory limits until the worker stops.
func (w *worker) watchMemory(pid int) {
	e := w.module.engine
	tick := time.NewTicker(memoryEvery)
	defer tick.Stop()
	for n := 0; ; n++ {
		select {
		case <-w.life.Done():
			return
		case <-tick.C:
		}
		e.mu.Lock()
		quiet := w.active == 0 && time.Since(w.lastUsed) > time.Second
		e.mu.Unlock()
		if quiet && n%10 != 0 {
			continue
		}
		resident := residentMemory(pid)
		if resident > e.cfg.WorkerMemory {
			w.stop(memoryError(fmt.Sprintf("exceeded its memory limit of %d MiB (python_memory)", e.cfg.WorkerMemory>>20)))
			return
		}
		e.mu.Lock()
		w.resident = resident
		if !e.makeRoom(0) {
			e.killLargest()
		}
		e.reportMemory()
		e.mu.Unlock()
	}
}

// used returns the memory of the workers that have not been stopped. Like the other functions
// below, it requires e.mu.
func (e *Engine) used() (total int64) {
	for w := range e.workers {
		if w.life.Err() == nil {
			total += w.resident
		}
	}
	return total
}

func (e *Engine) reportMemory() {
	if e.cfg.MemoryUsed != nil {
		e.cfg.MemoryUsed(e.used())
	}
}

// makeRoom stops idle workers, least recently used first, until more bytes fit in the budget.
func (e *Engine) makeRoom(more int64) bool {
	for e.cfg.Memory > 0 && e.used() > max(0, e.cfg.Memory-more) {
		var oldest *worker
		for w := range e.workers {
			if w.active == 0 && w.life.Err() == nil && (oldest == nil || w.lastUsed.Before(oldest.lastUsed)) {
				oldest = w
			}
		}
		if oldest == nil {
			return false
		}
		oldest.output.log.Info("idle Python worker stopped to free memory", "bytes", oldest.resident)
		oldest.retire()
	}
	return true
}

// killLargest acts when busy workers exceed the budget by a quarter. The margin is for nested
// calls and deployments, which start workers without waiting for memory.
func (e *Engine) killLargest() {
	if e.used() <= e.cfg.Memory+e.cfg.Memory/4 {
		return
	}
	var largest *worker
	for w := range e.workers {
		if w.life.Err() == nil && (largest == nil || w.resident > largest.resident) {
			largest = w
		}
	}
	largest.stop(memoryError(fmt.Sprintf("was killed at %d MiB because the node's workers exceeded their memory budget of %d MiB",
		largest.resident>>20, e.cfg.Memory>>20)))
}

// Stats describes the running workers.
type Stats struct {
	Workers  int
	Memory   int64 // resident bytes, without shared files
	Failures int64 // workers that crashed, ran out of memory or got stuck
}

// Stats returns the current statistics.
func (e *Engine) Stats() Stats {
	e.mu.Lock()
	defer e.mu.Unlock()
	return Stats{Workers: len(e.workers), Memory: e.used(), Failures: e.failures.Load()}
}
