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

// mostWorn is how many bytes a member may write for each run of a job.
const mostWorn = 13_000

// wearing marks the process that writes runs, and nothing else.
const wearing = "REPLICA_TEST_WEARING"

// TestWear counts what a member writes to its disk for a run of a job: cards wear out by it.
func TestWear(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	if os.Getenv(wearing) == "" {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestWear$", "-test.v")
		cmd.Env = append(os.Environ(), wearing+"=1")
		out, err := cmd.CombinedOutput()
		t.Logf("%s", out)
		must(t, err)
		return
	}
	b := newBox(t, "one")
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
	if each > mostWorn {
		t.Errorf("a run writes %d bytes; want at most %d", each, mostWorn)
	}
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
