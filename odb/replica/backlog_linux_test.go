package replica

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// The load of the targets: one transaction for each round of 64 publishers, and a stored body of
// 1 kB with its envelope and encryption.
const (
	publishers = 64
	storedBody = 1200
)

// onDiskNode returns a group of one on a real disk.
func onDiskNode(t *testing.T) *testNode {
	t.Helper()
	b := newTestNode(t, "one", func(c *Config) { c.Folder, c.Pace = filepath.Join(t.TempDir(), "one"), time.Second })
	must(t, b.Begin(t.Context(), b.address))
	return b
}

// flow publishes, reads and settles about n messages, and returns the time for each.
func (b *testNode) flow(t *testing.T, n int) time.Duration {
	t.Helper()
	began, after := time.Now(), int64(0)
	for range n / publishers {
		must(t, b.publish(t.Context(), publishers, storedBody))
		messages, err := b.ReadQueue(t.Context(), odb.QueueQuery{Queue: "q", After: after, Limit: publishers})
		if must(t, err); len(messages) != publishers {
			t.Fatalf("read %d messages", len(messages))
		}
		var done []odb.Settlement
		for _, m := range messages {
			after, done = m.Seq, append(done, odb.Settlement{Queue: "q", Seq: m.Seq})
		}
		must(t, b.SettleQueued(t.Context(), done))
	}
	return time.Since(began) / time.Duration(n/publishers*publishers)
}

// TestMessageWear counts what a member writes for a message that passes through a backlog.
func TestMessageWear(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	if !ownProcess(t) {
		return
	}
	const messages = 64_000 // several compactions of the log
	b := onDiskNode(t)
	for _, backlog := range []int{0, 4000} {
		must(t, b.publish(t.Context(), backlog, storedBody))
		before := written(t)
		took := b.flow(t, messages)
		each := (written(t) - before) / messages
		work := fmt.Sprint("backlog of ", backlog)
		testkit.Report(t, testkit.Measured(work+": messages", 1/took.Seconds(), "/s").AtLeast(1700))
		testkit.Report(t, testkit.Measured(work+": written per message", float64(each), "B").Under(8000))
	}
}

// TestBacklog compares the rate and memory at a backlog of 100,000 and of 1,000,000 messages.
// REPLICA_TEST_BACKLOG replaces the smaller number.
func TestBacklog(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	if !ownProcess(t) {
		return
	}
	small, err := strconv.Atoi(os.Getenv("REPLICA_TEST_BACKLOG"))
	if err != nil {
		small = 100_000
	}
	b, stored := onDiskNode(t), 0
	measure := func(backlog int) (took time.Duration, wrote, rss int) {
		for ; stored < backlog; stored += 500 {
			must(t, b.publish(t.Context(), 500, storedBody))
		}
		// The median excludes a stall while the disk stores the backlog. The bytes include all periodic work.
		rounds, before := make([]time.Duration, 9), written(t)
		for i := range rounds {
			rounds[i] = b.flow(t, small/10)
		}
		took, wrote, rss = slices.Sorted(slices.Values(rounds))[len(rounds)/2], written(t)-before, residentKB(t)
		t.Logf("backlog %d: %d messages/s, %d MB written, RSS %d MB; rounds: %v", backlog, time.Second/took, wrote>>20, rss>>10, rounds)
		return took, wrote, rss
	}
	took, wrote, rss := measure(small)
	tookLarge, wroteLarge, rssLarge := measure(10 * small)
	const baseline = "small backlog"
	testkit.Report(t, testkit.Measured("large backlog: messages", 1/tookLarge.Seconds(), "/s").Against(baseline, 1/took.Seconds()).AtLeast(0.6).Target(0.8))
	testkit.Report(t, testkit.Measured("large backlog: written", float64(wroteLarge)/1e6, "MB").Against(baseline, float64(wrote)/1e6).AtMost(1.2))
	testkit.Report(t, testkit.Measured("large backlog: RSS", float64(rssLarge), "kB").Against(baseline, float64(rss)).AtMost(1.2))
}

// residentKB returns the resident memory of this process after a garbage collection.
func residentKB(t *testing.T) (n int) {
	t.Helper()
	debug.FreeOSMemory()
	text, err := os.ReadFile("/proc/self/status")
	must(t, err)
	_, after, _ := strings.Cut(string(text), "VmRSS:")
	_, err = fmt.Sscan(after, &n)
	must(t, err)
	return n
}
