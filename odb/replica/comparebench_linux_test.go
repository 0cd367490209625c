package replica

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strconv"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// TestComparisonCost compares three replicas of 1 GB, or of SIGNALBOX_BENCH_REPLICA_MB, while a client writes.
// All three run in this process and share the host's cores, so the memory is their sum.
func TestComparisonCost(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	megabytes, err := strconv.Atoi(cmp.Or(os.Getenv("SIGNALBOX_BENCH_REPLICA_MB"), "1024"))
	must(t, err)
	all := newGroup(t, steady, func(c *Config) { c.Folder = filepath.Join(t.TempDir(), c.ID) })
	b := all[leaderOf(t, all)]
	fillReplicas(t, b, int64(megabytes)<<20)
	for _, member := range all {
		must(t, member.awaitWrites(t.Context(), "test"))
		must(t, member.inst.snapshotRetaining(1))
	}

	const baselineWrites = 2000
	debug.FreeOSMemory()
	resetPeakMemory(t)
	written := 0
	usual := writeP99(t, b, func() bool { written++; return written <= baselineWrites })
	before := peakMemory(t)

	compared := make(chan error, 1)
	start := time.Now()
	go func() {
		_, err := comparer{b.Store}.Compare(t.Context(), "")
		compared <- err
	}()
	meanwhile := writeP99(t, b, func() bool { return len(compared) == 0 })
	must(t, <-compared)
	if v := b.verdict(); len(v.Majority) != len(all) {
		t.Fatalf("the verdict is %+v", v)
	}
	work := "compare three replicas of " + strconv.Itoa(megabytes) + " MB"
	testkit.Report(t, testkit.Took(work, time.Since(start)))
	testkit.Report(t, testkit.Measured(work+": added memory per replica", (peakMemory(t)-before)/float64(len(all)), "MB").Under(50))
	testkit.Report(t, testkit.Took(work+": p99 of writes", meanwhile).Against("without a comparison", usual.Seconds()).AtMost(2))
}

// fillReplicas stores half of the size in audit entries, whose dump would need memory for every row, and half in messages.
func fillReplicas(t *testing.T, b *testNode, size int64) {
	t.Helper()
	entries := slices.Repeat([]odb.AuditEntry{{Action: "fill", Outcome: odb.AuditDone, Detail: string(slices.Repeat([]byte("x"), 300))}}, 1000)
	for {
		stored, err := b.inst.fsm.size(t.Context())
		must(t, err)
		switch {
		case stored >= size:
			return
		case stored < size/2:
			_, err = b.AppendAudit(t.Context(), entries)
		default:
			err = b.publish(t.Context(), 200, 4096)
		}
		must(t, err)
	}
}

// writeP99 publishes a message every few milliseconds while more returns true, and returns the p99 of their durations.
func writeP99(t *testing.T, b *testNode, more func() bool) time.Duration {
	t.Helper()
	var took []time.Duration
	for len(took) == 0 || more() {
		start := time.Now()
		must(t, b.publish(t.Context(), 1, 1024))
		took = append(took, time.Since(start))
		backoff.Sleep(t.Context(), 5*time.Millisecond)
	}
	slices.Sort(took)
	return took[len(took)*99/100]
}

func resetPeakMemory(t *testing.T) {
	t.Helper()
	must(t, os.WriteFile("/proc/self/clear_refs", []byte("5"), 0o600))
}

// peakMemory returns the process's highest resident memory since the last reset, in MB.
func peakMemory(t *testing.T) float64 {
	t.Helper()
	status, err := os.ReadFile("/proc/self/status")
	must(t, err)
	kilobytes, err := strconv.ParseFloat(string(regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(status)[1]), 64)
	must(t, err)
	return kilobytes / 1024
}
