package replica

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// snapshotAndCompact takes a snapshot and discards the log before it.
func (b *testNode) snapshotAndCompact(t testing.TB) {
	t.Helper()
	c := b.inst.raft.ReloadableConfig()
	c.TrailingLogs = 0
	must(t, b.inst.raft.ReloadConfig(c))
	must(t, b.inst.raft.Snapshot().Error())
	if first, err := b.inst.logStore.FirstIndex(); err != nil || first == 1 {
		t.Fatalf("the log begins at %d, %v", first, err)
	}
}

// TestSnapshot has a new member catch up from a snapshot, and restarts a member whose state lost
// its latest writes, as after a power failure.
func TestSnapshot(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	one, two := newTestNode(t, "one"), newTestNode(t, "two")
	must(t, one.Begin(t.Context(), one.address))
	for i := range 10 {
		must(t, one.SetMark(t.Context(), fmt.Sprint("m", i), "old"))
	}
	one.snapshotAndCompact(t)
	must(t, one.SetMark(t.Context(), "m1", "new"))
	must(t, one.Add(t.Context(), "two", two.address))
	for _, want := range [][2]string{{"m0", "old"}, {"m1", "new"}} {
		if m, err := two.Mark(t.Context(), want[0]); err != nil || m.Value != want[1] {
			t.Errorf("the new member has %s: %+v, %v", want[0], m, err)
		}
	}
	requireSameRows(t, []*testNode{one, two})
	must(t, two.Close())
	two.open(t) // from the file that the snapshot became
	requireSameRows(t, []*testNode{one, two})

	must(t, one.Close())
	files, err := filepath.Glob(filepath.Join(one.cfg.Folder, "state*"))
	must(t, err)
	for _, f := range files {
		must(t, os.Remove(f))
	}
	one.open(t)
	requireSameRows(t, []*testNode{one, two})
}

// TestLargeState transfers a state whose snapshot has no content.
func TestLargeState(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	t.Parallel()
	one, two := newTestNode(t, "one"), newTestNode(t, "two")
	one.cfg.maxCopySize = 1
	must(t, one.Close())
	one.open(t)
	must(t, one.Begin(t.Context(), one.address))
	must(t, one.SetMark(t.Context(), "m1", "old"))
	one.snapshotAndCompact(t)
	kept, err := one.inst.snapshots.List()
	if err != nil || kept[0].Size > 0 {
		t.Fatalf("the snapshot is %+v, %v", kept, err)
	}
	must(t, one.SetMark(t.Context(), "m2", "new"))
	must(t, one.Add(t.Context(), "two", two.address))
	for name, want := range map[string]string{"m1": "old", "m2": "new"} {
		if m, err := two.Mark(t.Context(), name); err != nil || m.Value != want {
			t.Errorf("the new member has %s: %+v, %v", name, m, err)
		}
	}
	requireSameRows(t, []*testNode{one, two})
	testkit.Eventually(t, "the leader removes the copy that it sent", func() bool {
		left, err := filepath.Glob(filepath.Join(one.cfg.Folder, "*.copy"))
		return err == nil && len(left) == 0
	})
	if _, err := one.Alone(t.Context(), one.address); err != nil {
		t.Fatal(err)
	}
	must(t, one.SetMark(t.Context(), "m3", "alone"))
	must(t, one.Close())
	one.open(t)
	if m, err := one.Mark(t.Context(), "m3"); err != nil || m.Value != "alone" {
		t.Errorf("after it went on alone it has %+v, %v", m, err)
	}
	must(t, one.Close())
	files, err := filepath.Glob(filepath.Join(one.cfg.Folder, "state*"))
	must(t, err)
	for _, f := range files {
		must(t, os.Remove(f))
	}
	one.listen(t)
	if _, err := Open(t.Context(), one.cfg); err == nil || !strings.Contains(err.Error(), "restore a backup") {
		t.Errorf("without its state it opens: %v", err)
	}
}

// TestBrokenJournal injects every log store failure on which raft would panic. The replica must
// instead close its connections and stop.
func TestBrokenJournal(t *testing.T) {
	t.Parallel()
	cut := false
	b := newStopper(func() { cut = true })
	j, err := openLogStore(filepath.Join(t.TempDir(), "log"), b)
	must(t, err)
	if err := j.GetLog(0, new(raft.Log)); !errors.Is(err, raft.ErrLogNotFound) || b.stopped() != nil {
		t.Errorf("the entry before the first one is %v, stopped by %v", err, b.stopped())
	}
	must(t, j.StoreLogs([]*raft.Log{{Index: 1, Term: 1, Data: []byte("a")}, {Index: 2, Term: 1, Data: []byte("b")}}))
	must(t, j.DeleteRange(1, 1))
	var l raft.Log
	if err := j.GetLog(1, &l); !errors.Is(err, raft.ErrLogNotFound) {
		t.Errorf("a removed entry is %+v, %v", l, err)
	}
	if err := j.GetLog(2, &l); err != nil || string(l.Data) != "b" || l.Term != 1 {
		t.Errorf("entry 2 is %+v, %v", l, err)
	}
	must(t, j.SetUint64([]byte("n"), 7))
	broken := errors.New("input/output error")
	j.writeHook = func() error { return broken }
	must(t, j.SetUint64([]byte("n"), 8)) // the term of an election
	if !cut || !errors.Is(b.stopped(), broken) {
		t.Errorf("cut is %v, stopped by %v", cut, b.stopped())
	}
	j.writeHook = nil
	if n, err := j.GetUint64([]byte("n")); n != 7 || err != nil {
		t.Errorf("a value that was not stored is %d, %v", n, err)
	}
	must(t, j.GetLog(99, &l)) // a committed entry that cannot be read
	if err := j.StoreLog(&raft.Log{Index: 3}); !errors.Is(err, broken) {
		t.Errorf("stored after the stop: %v", err)
	}
	must(t, j.close())
}

// TestNoGroup calls a replica that has not been added to a group. It reports that nothing was done.
func TestNoGroup(t *testing.T) {
	t.Parallel()
	b := newTestNode(t, "one") // which belongs to no group
	b.Store.cfg.leaderWait = testPace
	_, err := b.Revision(t.Context())
	if away, ok := errors.AsType[*odb.Away](err); !ok || odb.KindOf(err) != odb.Unavailable || away.Err == nil {
		t.Errorf("without a group: %v", err)
	}
}
