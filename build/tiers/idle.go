package main

import (
	"context"
	"time"

	"github.com/prometheus/procfs"
)

const (
	idleWindow = 3 * time.Second // long enough to see the build of the suite that started last
	spareCores = 0.5             // how much must be idle for another suite to start
)

// hasSpareCPU watches the machine for idleWindow. It reports false where there is no /proc,
// so that suites run in sequence there.
func hasSpareCPU(ctx context.Context) bool {
	before := idleSeconds()
	select {
	case <-ctx.Done():
	case <-time.After(idleWindow):
	}
	return before > 0 && idleSeconds()-before >= spareCores*idleWindow.Seconds()
}

// idleSeconds returns the CPU time since boot that was unused or given to low-priority work, or 0 if it is unknown.
func idleSeconds() float64 {
	fs, err := procfs.NewDefaultFS()
	if err != nil {
		return 0
	}
	stat, err := fs.Stat()
	if err != nil {
		return 0
	}
	return stat.CPUTotal.Idle + stat.CPUTotal.Nice
}
