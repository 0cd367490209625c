package replica

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// large makes every state count as too large for a stored snapshot.
func large(c *Config) { c.maxCopySize = 1 }

// logCounter counts the log lines that contain a text.
type logCounter struct {
	text string
	atomic.Int64
}

func (c *logCounter) Write(line []byte) (int, error) {
	if strings.Contains(string(line), c.text) {
		c.Add(1)
	}
	return len(line), nil
}

func (c *logCounter) option(cfg *Config) {
	cfg.Log = slog.New(slog.NewTextHandler(c, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

// fill stores once results of 32 KiB each, which expire after keep.
func (b *testNode) fill(t testing.TB, results int, keep time.Duration) {
	t.Helper()
	for i := range results {
		o, err := b.BeginOnce(t.Context(), fmt.Sprint("key", i), "holder", time.Hour, false)
		must(t, err)
		o.Answer = fmt.Appendf(nil, "%q", strings.Repeat("x", 32<<10))
		must(t, b.EndOnce(t.Context(), o, keep))
	}
}

// newPair returns a leader and a follower without a vote, so no election can interfere.
func newPair(t testing.TB, options ...func(*Config)) (one, two *testNode) {
	t.Helper()
	one, two = newTestNode(t, "one", options...), newTestNode(t, "two", options...)
	must(t, one.Begin(t.Context(), one.address))
	must(t, one.Add(t.Context(), "two", two.address))
	must(t, two.SetMark(t.Context(), "m", "1"))
	two.has(t, "1")
	return one, two
}

// has waits until a replica reads a value of the mark "m".
func (b *testNode) has(t testing.TB, want string) {
	t.Helper()
	if m, err := b.Mark(t.Context(), "m"); err != nil || m.Value != want {
		t.Fatalf("%s reads %q, %v; want %q", b.cfg.ID, m.Value, err, want)
	}
}

// writeAndCompact writes while a member is absent, and discards the log that it would need.
func (b *testNode) writeAndCompact(t testing.TB, value string) {
	t.Helper()
	for range 3 {
		must(t, b.SetMark(t.Context(), "m", value))
	}
	b.snapshotAndCompact(t)
	must(t, b.SetMark(t.Context(), "m", value)) // a leader's log is never empty
}

// TestNoGapAfterSnapshot has a member catch up by snapshot, then lead and admit another.
func TestNoGapAfterSnapshot(t *testing.T) {
	t.Parallel()
	one, two := newPair(t, large)
	must(t, two.Close())
	one.writeAndCompact(t, "2")
	two.open(t)
	must(t, one.SetMark(t.Context(), "m", "3"))
	two.has(t, "3")
	must(t, two.Remove(t.Context(), "one"))
	must(t, one.Close())
	two.has(t, "3")
	leading, err := two.currentInstance()
	must(t, err)
	three := newTestNode(t, "three")
	must(t, two.Add(t.Context(), "three", three.address))
	three.has(t, "3")
	if err := leading.stopper.stopped(); err != nil {
		t.Errorf("the leader stopped: %v", err)
	}
}

// TestStoredGap opens logs as an earlier release or a crash left them after a snapshot.
func TestStoredGap(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		entries  []uint64
		snapshot uint64
		first    uint64
		damaged  bool
	}{
		"no gap":            {[]uint64{8, 9, 10, 11}, 10, 8, false},
		"covered gaps":      {[]uint64{1, 2, 5, 11, 12}, 10, 11, false},
		"only old entries":  {[]uint64{1, 2}, 10, 0, false},
		"gap in the tail":   {[]uint64{10, 11, 13}, 10, 10, true},
		"gap to a snapshot": {[]uint64{1, 12, 13}, 10, 12, true},
	} {
		j, err := openLogStore(filepath.Join(tempFolder(t), logFile), newStopper(func() {}))
		must(t, err)
		for _, index := range tc.entries {
			must(t, j.StoreLog(&raft.Log{Index: index, Term: 1}))
		}
		if err := j.check(tc.snapshot); (err != nil) != tc.damaged || isCorrupt(err) != tc.damaged || j.first != tc.first {
			t.Errorf("%s: the log starts at %d: %v", name, j.first, err)
		}
		must(t, j.close())
	}
}

// TestFailedTransferReusesCopy has a member respond but fail to store snapshots.
func TestFailedTransferReusesCopy(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	failures := &logCounter{text: "cannot send a snapshot"}
	one, two := newTestNode(t, "one", large, failures.option), newTestNode(t, "two")
	must(t, one.Begin(t.Context(), one.address))
	one.writeAndCompact(t, "1")
	blocked := filepath.Join(two.cfg.Folder, snapshotFolder)
	must(t, os.Remove(blocked))
	writeEmpty(t, blocked)
	must(t, one.Add(t.Context(), "two", two.address))
	copyAfter := func(n int64) string {
		testkit.Eventually(t, "a failed transfer", func() bool { return failures.Load() >= n })
		files, err := globIn(one.cfg.Folder, "*.copy")
		must(t, err)
		return strings.Join(files, " ")
	}
	if first, second := copyAfter(1), copyAfter(2); first == "" || first != second {
		t.Errorf("the copy is %q, then %q", first, second)
	}
	must(t, os.Remove(blocked))
	must(t, one.SetMark(t.Context(), "m", "2"))
	two.has(t, "2")
}

// TestNoPipeline guards against raft's pipeline, whose sender blocks forever once its decoder
// has returned with two requests in flight.
func TestNoPipeline(t *testing.T) {
	t.Parallel()
	b := newTestNode(t, "one")
	if _, err := b.inst.transport.AppendEntriesPipeline("one", raft.ServerAddress(b.address)); !errors.Is(err, raft.ErrPipelineReplicationNotSupported) {
		t.Errorf("opening a pipeline: %v", err)
	}
}

// TestCopyDuringWrite copies the state while a write transaction is open.
func TestCopyDuringWrite(t *testing.T) {
	t.Parallel()
	b := newTestNode(t, "one", large)
	must(t, b.Begin(t.Context(), b.address))
	b.writeAndCompact(t, "1")
	m := b.inst.fsm
	m.applyMu.Lock()
	defer m.applyMu.Unlock()
	before := m.applied
	_, err := m.db.Replay(t.Context(), []sqldb.Operation{{Position: before + 1, ID: odb.NewID(), Do: func(context.Context, *sqldb.DB) []byte {
		meta, r, err := b.inst.snapshots.openNewest()
		must(t, err)
		must(t, r.Close())
		if meta.Index != before || meta.Size == 0 {
			t.Errorf("the copy is %+v, want index %d", meta, before)
		}
		return nil
	}}})
	must(t, err)
}

// TestFilesShrink frees expired once results: the files of all members become small again.
func TestFilesShrink(t *testing.T) {
	testkit.Sequential(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	one, two := newPair(t)
	const results, small = 100, 1 << 20
	one.fill(t, results, time.Millisecond)
	size := func(b *testNode, pattern string) (bytes int64) {
		files, err := globIn(b.cfg.Folder, pattern)
		must(t, err)
		for _, f := range files {
			if info, err := os.Stat(f); err == nil {
				bytes += info.Size()
			}
		}
		return bytes
	}
	must(t, one.inst.fsm.flush(t.Context()))
	if state, log := size(one, stateFilePattern), size(one, logFile+"*"); state < 2*small || log < 2*small {
		t.Fatalf("the state has only %d bytes, and the log %d", state, log)
	}
	keep := odb.Retention{}
	testkit.Eventually(t, "all results to expire", func() bool {
		s, err := one.Storage(t.Context(), keep, 0)
		must(t, err)
		once := s.Stored[len(s.Stored)-1]
		return once.What == "once" && once.Kept == results && once.Spare == results && once.Bytes > 2*small
	})
	freed, err := one.Free(t.Context(), keep, 0)
	if err != nil || freed.Removed() != "100 once keys" || freed.FileBytes > small {
		t.Errorf("freed %+v, %v", freed, err)
	}
	for _, b := range []*testNode{one, two} {
		testkit.Eventually(t, "a small state", func() bool { return size(b, stateFilePattern) < small })
	}
	one.snapshotAndCompact(t)
	if log := size(one, logFile+"*"); log > small {
		t.Errorf("the log has %d bytes", log)
	}
}
