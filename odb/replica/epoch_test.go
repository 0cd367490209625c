package replica

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

func reads(b *testNode, want string) func() bool {
	return func() bool {
		m, err := b.Mark(context.Background(), "m")
		return err == nil && m.Value == want
	}
}

// TestLostMembersRejoinAfterRecovery recovers one of three nodes with Alone. The other two return with their old
// folders, forming a quorum of the old group. They follow once added, and save their old state.
func TestLostMembersRejoinAfterRecovery(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	all := newGroup(t)
	startRun(t, all[0], "common", time.Hour)
	must(t, all[0].SetMark(t.Context(), "m", "common"))
	for _, b := range all {
		testkit.Eventually(t, b.cfg.ID+" to have it", reads(b, "common"))
	}
	testkit.Succeeds(t, func() error { return all[leaderOf(t, all)].HandOver(t.Context()) }) // the last log entry is not a command
	testkit.Eventually(t, "the entry of the next leader", func() bool {
		inst := all[0].inst
		last := inst.raft.LastIndex()
		inst.fsm.applyMu.Lock()
		defer inst.fsm.applyMu.Unlock()
		return last > inst.fsm.applied
	})
	must(t, all[1].Close())
	must(t, all[2].Close())
	saved, err := all[0].Alone(t.Context(), all[0].address)
	must(t, err)
	if m, err := all[0].Mark(t.Context(), "m"); err != nil || m.Value != "common" { // before anything is written
		t.Fatalf("alone it reads %+v, %v", m, err)
	}
	paused, err := all[0].ListWorkflowRuns(t.Context(), odb.WorkflowQuery{States: []odb.WorkflowState{odb.WorkflowPaused}})
	if err != nil || len(paused) != 1 {
		t.Fatalf("got %+v, %v; want a paused run", paused, err)
	}
	must(t, all[0].SetMark(t.Context(), "m", "alone"))
	if _, err := os.Stat(filepath.Join(saved, "log.sqlite")); err != nil {
		t.Errorf("no copy was kept: %v", err)
	}

	all[1].open(t)
	all[2].open(t)
	startRun(t, all[1], "old", time.Hour)
	must(t, all[1].SetMark(t.Context(), "m", "old"))
	testkit.Eventually(t, "the old group to have it", reads(all[1], "old"))
	if m, err := all[0].Mark(t.Context(), "m"); err != nil || m.Value != "alone" {
		t.Fatalf("they are heard: %+v, %v", m, err)
	}
	for _, b := range all[1:] {
		must(t, all[0].Add(t.Context(), b.cfg.ID, b.address))
	}
	for _, b := range all[1:] {
		testkit.Eventually(t, b.cfg.ID+" to follow", reads(b, "alone"))
	}
	testkit.Eventually(t, "three voters", func() bool { v, _ := countVoters(t, all[0]); return v == 3 })
	must(t, all[2].SetMark(t.Context(), "m", "together"))
	requireSameRows(t, all)

	before, err := sqldb.OpenReplica(t.Context(), all[1].Superseded()[0], time.Now, testLog(t))
	must(t, err)
	defer before.Close()
	if runs, n, err := before.WorkflowRunsChangedAfter(t.Context(), paused[0].Updated, 10); err != nil || n != 1 || runs[0].ID != "old" {
		t.Errorf("got %+v, %v; want the run of the old group", runs, err)
	}
	if m, err := before.Mark(t.Context(), "m"); err != nil || m.Value != "old" {
		t.Errorf("what it had is %+v, %v", m, err)
	}
}

// A crash can leave acknowledged writes only in the log, which the reset for a later epoch deletes.
func TestSupersededStateHasTheWholeLog(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	ctx, cfg := t.Context(), Config{ID: "a", Folder: t.TempDir(), Log: testLog(t)}
	state := filepath.Join(cfg.Folder, stateFile(nil))
	write := func(value string) *Store {
		s, err := Found(ctx, cfg)
		must(t, err)
		must(t, s.SetMark(ctx, "m", value))
		must(t, s.Close())
		return s
	}
	write("early")
	early, err := os.ReadFile(state)
	must(t, err)
	s := write("late")
	must(t, os.WriteFile(state, early, 0o600))
	ls, err := openLogStore(filepath.Join(cfg.Folder, logFile), newStopper(func() {}))
	must(t, err)
	s.nextEpoch = epoch{}.next()
	must(t, s.resetForNewEpoch(ctx, ls))
	must(t, ls.close())
	retained, err := sqldb.OpenReplica(ctx, s.Superseded()[0], time.Now, cfg.Log)
	must(t, err)
	defer retained.Close()
	if m, err := retained.Mark(ctx, "m"); err != nil || m.Value != "late" {
		t.Errorf("got %+v, %v, want the last write", m, err)
	}
}

// TestAloneAfterPowerCut interrupts Alone with a power failure.
func TestAloneAfterPowerCut(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	t.Parallel()
	all := newGroup(t)
	must(t, all[0].SetMark(t.Context(), "m", "common"))
	testkit.Eventually(t, "all to have it", reads(all[0], "common"))
	must(t, all[1].Close())
	must(t, all[2].Close())
	must(t, all[0].inst.logStore.write("go on alone", func() error { return all[0].inst.logStore.put(recoveryKey, []byte(all[0].address)) }))
	must(t, all[0].Close())
	all[0].open(t)
	must(t, all[0].SetMark(t.Context(), "m", "alone"))
	if e := all[0].inst.epoch; e.Number != 1 || e.Mark == 0 {
		t.Errorf("it is of the epoch %+v", e)
	}
	one := newTestNode(t, "new")
	if _, err := one.Alone(t.Context(), one.address); err == nil {
		t.Error("a replica without a group goes on alone")
	}
}

// TestSilentMember adds a reachable and an unreachable node to a group of one. Neither may be
// promoted, because two voters stop when either fails.
func TestSilentMember(t *testing.T) {
	t.Parallel()
	one, two, three := newTestNode(t, "one"), newTestNode(t, "two"), newTestNode(t, "three")
	must(t, one.Begin(t.Context(), one.address))
	must(t, three.Close())
	must(t, one.Add(t.Context(), "three", three.address))
	testkit.Eventually(t, "it to be missed", func() bool { return len(one.inst.heartbeats.unreachable()) == 1 })
	must(t, one.Add(t.Context(), "two", two.address))
	must(t, one.SetMark(t.Context(), "m", "1"))
	testkit.Eventually(t, "the second one to follow", reads(two, "1"))
	for range 3 {
		must(t, one.reconcileVoters(t.Context(), one.inst))
	}
	if v, n := countVoters(t, one); v != 1 || n != 3 {
		t.Errorf("%d of %d vote while one is silent", v, n)
	}
	three.open(t)
	testkit.Eventually(t, "three voters", func() bool { v, _ := countVoters(t, one); return v == 3 })
}

// TestVotersArePromotedTogether grows a group from one voter to three in one step, because two voters stop
// when either fails.
func TestVotersArePromotedTogether(t *testing.T) {
	t.Parallel()
	var all []*testNode
	for _, id := range []string{"one", "two", "three"} {
		all = append(all, newTestNode(t, id, func(c *Config) { c.Pace = time.Hour })) // only the test calls reconcileVoters
	}
	one := all[0]
	must(t, one.Begin(t.Context(), one.address))
	for _, b := range all[1:] {
		must(t, one.Add(t.Context(), b.cfg.ID, b.address))
	}
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience) // reconcileVoters waits up to one pace for a follower
	defer cancel()
	testkit.Eventually(t, "three voters", func() bool {
		must(t, one.reconcileVoters(ctx, one.inst))
		v, _ := countVoters(t, one)
		if v == 2 {
			t.Fatal("two of three vote")
		}
		return v == 3
	})
	must(t, one.Remove(t.Context(), "three"))
	must(t, one.reconcileVoters(ctx, one.inst))
	if v, n := countVoters(t, one); v != 1 || n != 2 {
		t.Errorf("%d of %d vote", v, n)
	}
}
