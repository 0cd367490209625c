package replica

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// countVoters counts the voters and members that a node knows.
func countVoters(t testing.TB, b *testNode) (voters, members int) {
	t.Helper()
	all, err := b.Members()
	must(t, err)
	for _, m := range all {
		if m.Voter {
			voters++
		}
	}
	return voters, len(all)
}

// TestGroupLifecycle bootstraps a group, grows and shrinks it, and loses all members but one.
func TestGroupLifecycle(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	one, two, three := newTestNode(t, "one"), newTestNode(t, "two"), newTestNode(t, "three")
	must(t, one.Begin(t.Context(), one.address))
	must(t, one.SetMark(t.Context(), "m", "alone"))
	must(t, one.Add(t.Context(), "two", two.address))
	if m, err := two.Mark(t.Context(), "m"); err != nil || m.Value != "alone" {
		t.Errorf("the second one reads %+v, %v", m, err)
	}
	if v, n := countVoters(t, one); v != 1 || n != 2 {
		t.Errorf("of %d members %d vote", n, v)
	}
	must(t, two.Add(t.Context(), "three", three.address))
	votes := func(b *testNode, want int) func() bool {
		return func() bool { v, _ := countVoters(t, b); return v == want }
	}
	testkit.Eventually(t, "three voters", votes(one, 3))

	must(t, two.Remove(t.Context(), "three"))
	testkit.Eventually(t, "one voter", votes(one, 1))
	if err := one.Remove(t.Context(), "three"); odb.KindOf(err) != odb.NotFound || err == nil {
		t.Errorf("removed twice: %v", err)
	}
	if leaderOf(t, []*testNode{one, two}) == 1 { // an election while three voted made two the remaining voter
		one, two = two, one
	}
	must(t, three.Close())
	must(t, two.SetMark(t.Context(), "m", "before"))
	if m, err := two.Mark(t.Context(), "m"); err != nil || m.Value != "before" {
		t.Fatalf("the follower reads %+v, %v", m, err)
	}

	must(t, one.Close()) // the only voter
	two.Store.cfg.leaderWait = testPace
	if err := two.SetMark(t.Context(), "m", "nobody"); odb.KindOf(err) != odb.Unavailable {
		t.Errorf("written without a majority: %v", err)
	}
	if _, err := two.Mark(t.Context(), "m"); odb.KindOf(err) != odb.Unavailable {
		t.Errorf("read without a majority: %v", err)
	} else if _, nothing := errors.AsType[*odb.Away](err); !nothing {
		t.Errorf("it does not say that nothing was done: %v", err)
	}
	two.Store.cfg.leaderWait = testPatience
	if _, err := two.Alone(t.Context(), two.address); err != nil {
		t.Fatal(err)
	}
	if m, err := two.Mark(t.Context(), "m"); err != nil || m.Value != "before" {
		t.Errorf("alone it reads %+v, %v", m, err)
	}
	must(t, two.SetMark(t.Context(), "m", "after"))
}

// TestRepeatedCommand has a command written twice: it counts once, also when another
// member is asked the second time.
func TestRepeatedCommand(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	t.Parallel()
	all := newGroup(t, steady)
	ctx := WithID(t.Context(), odb.NewID())
	first, err := all[0].AppendAudit(ctx, []odb.AuditEntry{{Action: "once", Outcome: odb.AuditDone}})
	must(t, err)
	second, err := all[1].AppendAudit(ctx, []odb.AuditEntry{{Action: "once", Outcome: odb.AuditDone}})
	must(t, err)
	if first[0] != second[0] {
		t.Errorf("the second time it is %+v, not %+v", second[0], first[0])
	}
	if head, err := all[2].AuditHead(t.Context()); err != nil || head.Seq != 1 {
		t.Errorf("the log ends at %+v, %v", head, err)
	}
}

// TestFullDisk fills the disk of a follower and then of all members. Each stops, reports why, and
// resumes when it has space.
func TestFullDisk(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	var full [3]atomic.Bool
	errFull := errors.New("no space left on device")
	all := newGroup(t)
	for i, b := range all {
		b.cfg.writeHook = func() error {
			if full[i].Load() {
				return errFull
			}
			return nil
		}
		b.Store.cfg.writeHook = b.cfg.writeHook
		must(t, b.reopen(t.Context(), nil))
	}
	follower := (leaderOf(t, all) + 1) % 3
	full[follower].Store(true)
	other := all[(follower+1)%3]
	must(t, other.SetMark(t.Context(), "m", "1"))
	testkit.Eventually(t, "the follower to stop", func() bool {
		inst, err := all[follower].acquire()
		if err == nil {
			inst.release()
		}
		return errors.Is(err, errFull)
	})
	must(t, other.SetMark(t.Context(), "m", "2"))
	full[follower].Store(false)
	if m, err := all[follower].Mark(t.Context(), "m"); err != nil || m.Value != "2" {
		testkit.Eventually(t, "the follower to go on", func() bool {
			m, err := all[follower].Mark(t.Context(), "m")
			return err == nil && m.Value == "2"
		})
	}
	for i := range full {
		full[i].Store(true)
	}
	other.Store.cfg.leaderWait = testPace
	if err := other.SetMark(t.Context(), "m", "3"); odb.KindOf(err) != odb.Unavailable {
		t.Errorf("written to full disks: %v", err)
	}
	other.Store.cfg.leaderWait = testPatience
	for i := range full {
		full[i].Store(false)
	}
	testkit.Eventually(t, "all to go on", func() bool { return other.SetMark(t.Context(), "m", "4") == nil })
	requireSameRows(t, all)
}

// TestNewerCommand logs a command from a newer release. The replica stops and reports why.
func TestNewerCommand(t *testing.T) {
	t.Parallel()
	b := newTestNode(t, "one")
	must(t, b.Begin(t.Context(), b.address))
	must(t, b.SetMark(t.Context(), "m", "1"))
	inst, err := b.acquire()
	must(t, err)
	f := inst.raft.Apply(encode(command{Format: newestFormat + 1, ID: "x", Name: "set mark", At: time.Now()}), testkit.Patience)
	_ = f.Error() // it depends on how far the stop has come
	inst.release()
	if _, err := b.Mark(t.Context(), "m"); odb.KindOf(err) != odb.Unavailable || !errors.Is(err, errNewerFormat) {
		t.Errorf("it goes on: %v", err)
	}
}

// countCommands counts the commands in a node's log.
func countCommands(t testing.TB, b *testNode) (n int) {
	t.Helper()
	_, err := b.Revision(t.Context())
	must(t, err)
	last, err := b.inst.logStore.LastIndex()
	must(t, err)
	for i := uint64(1); i <= last; i++ {
		var l raft.Log
		must(t, b.inst.logStore.GetLog(i, &l))
		if l.Type == raft.LogCommand {
			n++
		}
	}
	return n
}

// TestIdle has an idle cluster write nothing: leases are renewed, members report, and all
// is read, as nodes do all the time.
func TestIdle(t *testing.T) {
	t.Parallel()
	all := newGroup(t, steady)
	must(t, all[0].EnrolMember(t.Context(), odb.Member{ID: odb.NewID(), Name: "box"}))
	members, err := all[0].ListMembers(t.Context())
	must(t, err)
	lease, err := all[1].TakeLease(t.Context(), "scheduler", "h", time.Minute)
	must(t, err)
	report := odb.MemberReport{Control: "10.0.0.1:1"}
	must(t, all[2].ReportMember(t.Context(), members[0].ID, report))
	before := countCommands(t, all[0])
	for _, b := range all {
		for range 10 {
			lease, err = b.RenewLease(t.Context(), lease, time.Minute)
			must(t, err)
			must(t, b.ReportMember(t.Context(), members[0].ID, report))
			_, err = b.Revision(t.Context())
			must(t, err)
		}
	}
	if after := countCommands(t, all[0]); after != before {
		t.Errorf("an idle cluster wrote %d entries", after-before)
	}
	again, err := all[0].ListMembers(t.Context())
	if err != nil || !again[0].Seen.After(members[0].Seen) {
		t.Errorf("it was seen at %v, then at %v, %v", members[0].Seen, again[0].Seen, err)
	}
}

// TestLeaseOutlivesLeader stops the leader. The lease continues with its latest TTL, and its terms
// keep increasing.
func TestLeaseOutlivesLeader(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := newGroup(t)
	leader := leaderOf(t, all)
	left := []*testNode{all[(leader+1)%3], all[(leader+2)%3]}
	const ttl = 10 * time.Minute
	mine, err := left[0].TakeLease(t.Context(), "l", "h1", time.Hour)
	must(t, err)
	mine, err = left[0].RenewLease(t.Context(), mine, ttl)
	must(t, err)
	must(t, all[leader].Close())
	held, err := left[1].TakeLease(t.Context(), "l", "h2", ttl)
	if odb.KindOf(err) != odb.Conflict || held.Holder != "h1" || held.Left > ttl {
		t.Fatalf("taken from its holder: %+v, %v", held, err)
	}
	if mine, err = left[1].RenewLease(t.Context(), mine, ttl); err != nil || mine.Term != 1 {
		t.Errorf("renewed: %+v, %v", mine, err)
	}
	must(t, left[0].WriteRuns(t.Context(), mine, odb.RunSet{Progress: &odb.Progress{Revision: 1}}))
	must(t, left[0].ReleaseLease(t.Context(), mine))
	next, err := left[1].TakeLease(t.Context(), "l", "h2", ttl)
	if err != nil || next.Term != 2 {
		t.Errorf("the next term: %+v, %v", next, err)
	}
	if err := left[0].WriteRuns(t.Context(), mine, odb.RunSet{}); odb.KindOf(err) != odb.Conflict {
		t.Errorf("written by an older term: %v", err)
	}
}

// TestLeaderRemoved removes a leader that is the only voter.
func TestLeaderRemoved(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	one, two := newTestNode(t, "one", steady), newTestNode(t, "two", steady)
	must(t, one.Begin(t.Context(), one.address))
	must(t, one.SetMark(t.Context(), "m", "1"))
	must(t, one.Add(t.Context(), "two", two.address))
	must(t, two.Remove(t.Context(), "one"))
	must(t, one.Close())
	if m, err := two.Mark(t.Context(), "m"); err != nil || m.Value != "1" {
		t.Errorf("the one that is left reads %+v, %v", m, err)
	}
	if v, n := countVoters(t, two); v != 1 || n != 1 {
		t.Errorf("of %d members %d vote", n, v)
	}
	if err := two.Remove(t.Context(), "two"); odb.KindOf(err) != odb.Conflict {
		t.Errorf("the last one was removed: %v", err)
	}
}
