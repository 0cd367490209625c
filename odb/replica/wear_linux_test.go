package replica

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// maxWear is how many bytes a member may write for each run of a job.
const maxWear = 13_000

// wearEnv marks the process that writes runs, and nothing else.
const wearEnv = "REPLICA_TEST_WEARING"

// TestWear measures a member's disk writes per job run, which wear out flash storage.
func TestWear(t *testing.T) {
	testkit.Sequential(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	if !ownProcess(t) {
		return
	}
	b := newTestNode(t, "one")
	must(t, b.Begin(t.Context(), b.address))
	lease, err := b.TakeLease(t.Context(), "scheduler", "box1 "+odb.NewID(), time.Hour)
	must(t, err)
	const runs = 300 // some checkpoints
	before := written(t)
	for i := range runs {
		at := time.Date(2031, 1, 1, 0, 0, i, 0, time.UTC)
		r := odb.Run{
			ID: odb.NewID(), Job: "06habwmbq6r14d7yhns65ehk2r", Name: "sheep", Planned: at, Origin: odb.BySchedule, State: odb.RunClaimed,
			Term: lease.Term, Attempt: 1, Node: "box1", Claimed: at, CID: odb.NewID(), Service: "count.sheep",
		}
		must(t, b.WriteRuns(t.Context(), lease, odb.RunSet{New: []odb.Run{r}, Progress: &odb.Progress{Until: at, Revision: 3}}))
		r.State, r.Started, r.Finished = odb.RunDone, at, at.Add(time.Millisecond)
		r.Version, r.Size, r.Output = strings.Repeat("ab", 32), 50, `{"counted":1,"planned":"2031-01-01T00:00:00Z"}`
		must(t, b.WriteRuns(t.Context(), lease, odb.RunSet{Changed: []odb.Run{r}}))
	}
	each := (written(t) - before) / runs
	t.Logf("a run writes %d bytes", each)
	if each > maxWear {
		t.Errorf("a run writes %d bytes; want at most %d", each, maxWear)
	}
}

// TestAbsentMemberWear counts what a leader writes while a member that needs a snapshot is off.
func TestAbsentMemberWear(t *testing.T) {
	testkit.Sequential(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	if !ownProcess(t) {
		return
	}
	attempts := &logCounter{text: "failed to heartbeat"}
	one, two := newPair(t, attempts.option)
	one.fill(t, 100, time.Hour)
	must(t, two.Close())
	one.writeAndCompact(t, "2")
	before, earlier := written(t), attempts.Load()
	testkit.Eventually(t, "ten more attempts to reach it", func() bool { return attempts.Load() >= earlier+10 })
	bytes := written(t) - before
	t.Logf("%d attempts wrote %d bytes", attempts.Load()-earlier, bytes)
	if bytes > 1<<20 {
		t.Errorf("%d bytes were written; one copy of the state has more than 3 MB", bytes)
	}
	two.open(t)
	requireSameRows(t, []*testNode{one, two})
}

// ownProcess reports whether the test is the only one in its process. If not, it runs the test
// in a new one.
func ownProcess(t *testing.T) bool {
	t.Helper()
	if os.Getenv(wearEnv) != "" {
		return true
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v", "-test.timeout=15m")
	cmd.Env = append(os.Environ(), wearEnv+"=1")
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	must(t, err)
	return false
}

// written returns how many bytes this process has written.
func written(t testing.TB) (n int) {
	t.Helper()
	text, err := os.ReadFile("/proc/self/io")
	must(t, err)
	_, after, _ := strings.Cut(string(text), "wchar: ")
	_, err = fmt.Sscan(after, &n)
	must(t, err)
	return n
}
