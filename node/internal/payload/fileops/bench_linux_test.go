package fileops

import (
	"bytes"
	"runtime"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

func cpuTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func TestReadingAllSheetsIsLinear(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	rows := Operations("")["xlsx.rows"]
	measure := func(sheets int) func() time.Duration {
		file := distinctSheets(sheets, 500)
		return func() time.Duration {
			blobs, _ := newBlobs(t, 0)
			defer blobs.Close()
			book, _ := blobs.Attach(bytes.NewReader(file), int64(len(file)), "", "", nil)
			runtime.GC()
			start := cpuTime()
			for sheet := 1; sheet <= sheets; sheet++ {
				readSheet(t, rows, blobs, book, sheet)
			}
			return cpuTime() - start
		}
	}
	few, many := testkit.Medians(5, measure(12), measure(120))
	testkit.Report(t, testkit.Took("CPU time to read 120 sheets", many).Against("12 sheets", few.Seconds()).AtMost(15))
}
