package replica

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// truncateFile shortens the file that matches a pattern to a part of its size and returns its new content.
func (b *testNode) truncateFile(t testing.TB, pattern string, part float64) []byte {
	t.Helper()
	files, err := globIn(b.cfg.Folder, pattern)
	if err != nil || len(files) != 1 {
		t.Fatalf("%s matches %q, %v", pattern, files, err)
	}
	content, err := os.ReadFile(files[0])
	must(t, err)
	content = content[:int(float64(len(content))*part)]
	must(t, os.WriteFile(files[0], content, 0o600))
	return content
}

// retains reports whether the replica has set aside a file with that content.
func (b *testNode) retains(t testing.TB, pattern string, content []byte) bool {
	t.Helper()
	files, err := globIn(b.cfg.Folder, filepath.Join(damagedPrefix+"*", pattern))
	must(t, err)
	return slices.ContainsFunc(files, func(f string) bool {
		kept, err := os.ReadFile(f)
		return err == nil && bytes.Equal(kept, content)
	})
}

// TestDamagedReplica damages a stopped member's files in different ways.
func TestDamagedReplica(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	t.Parallel()
	for name, tc := range map[string]struct {
		file     string
		part     float64
		snapshot bool
	}{
		"halved log":                {logFile, 0.5, false},
		"empty log":                 {logFile, 0, false},
		"empty log after snapshot":  {logFile, 0, true},
		"halved state":              {"state*.sqlite", 0.5, false},
		"halved state, log is gone": {"state*.sqlite", 0.5, true},
		"empty state, log is gone":  {"state*.sqlite", 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			one, two := newPair(t, large)
			if tc.snapshot {
				testkit.Succeeds(t, func() error { return two.inst.raft.Snapshot().Error() }) // raft applies later than a read
			}
			must(t, two.Close())
			content := two.truncateFile(t, tc.file, tc.part)
			must(t, one.SetMark(t.Context(), "m", "2"))
			two.open(t)
			two.has(t, "2")
			requireSameRows(t, []*testNode{one, two})
			if len(content) > 0 && !two.retains(t, tc.file, content) {
				t.Error("the damaged file is not retained")
			}
			if !slices.ContainsFunc(two.Check(t.Context()).Findings, func(f odb.Finding) bool { return f.Check == "damaged files" }) {
				t.Error("the check does not report the damaged files")
			}
		})
	}
}

// TestDamageWhileRunning has a read find the damage.
func TestDamageWhileRunning(t *testing.T) {
	testkit.Sequential(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	one, two := newPair(t)
	one.fill(t, 100, time.Hour) // more than SQLite caches
	requireSameRows(t, []*testNode{one, two})
	two.restart(t)
	two.truncateFile(t, "state*.sqlite", 0.1)
	requireSameRows(t, []*testNode{one, two})
	if len(two.quarantineFolders()) != 1 {
		t.Errorf("damaged files are in %q", two.quarantineFolders())
	}
}

// TestOnlyReplicaDamaged rebuilds the state from a snapshot and the log. A lost log cannot be
// replaced, so the files stay and the error names the remedy.
func TestOnlyReplicaDamaged(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	b := newTestNode(t, "one")
	must(t, b.Begin(t.Context(), b.address))
	b.writeAndCompact(t, "1")
	must(t, b.SetMark(t.Context(), "m", "2"))
	must(t, b.Close())
	b.truncateFile(t, "state*.sqlite", 0.5)
	b.open(t)
	b.has(t, "2")
	must(t, b.Close())
	b.truncateFile(t, logFile, 0)
	if _, err := OpenStopped(t.Context(), b.cfg); err == nil || !strings.Contains(err.Error(), "restore a backup") {
		t.Errorf("opened while stopped: %v", err)
	}
	b.open(t)
	if all := b.Standing(t.Context()).Members; len(all) != 1 || !strings.Contains(all[0].Error, "restore a backup") {
		t.Errorf("the members are %+v", all)
	}
	if files, err := globIn(b.cfg.Folder, "state*.sqlite"); err != nil || len(files) != 1 {
		t.Errorf("the state is in %q, %v", files, err)
	}
}

// TestDamagedVoter has a voter lose a write that only it and one other have. While that other is
// off, it must not form a quorum with the third, even though the third cannot tell that it forgot.
func TestDamagedVoter(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	all := newGroup(t)
	victim, late, holder := all[0], all[1], all[2]
	must(t, victim.SetMark(t.Context(), "m", "1"))
	late.has(t, "1")
	must(t, late.Close())
	must(t, victim.SetMark(t.Context(), "m", "2"))
	must(t, errors.Join(holder.Close(), victim.Close()))
	victim.truncateFile(t, logFile, 0)
	j, err := openLogStore(filepath.Join(late.cfg.Folder, logFile), newStopper(func() {}))
	must(t, err)
	must(t, errors.Join(j.Set(peerKey(victim.cfg.ID), nil), j.close()))
	victim.open(t)
	late.open(t)
	late.Store.cfg.leaderWait = 4 * testPace
	if err := late.SetMark(t.Context(), "m", "3"); odb.KindOf(err) != odb.Unavailable {
		t.Errorf("written with the vote of a damaged replica: %v", err)
	}
	if moved := victim.quarantineFolders(); len(moved) > 0 {
		t.Errorf("its files were moved without a quorum: %q", moved)
	}
	late.Store.cfg.leaderWait = testPatience
	holder.open(t)
	for _, b := range all {
		b.has(t, "2")
	}
	awaitVote(t, victim, late)
	must(t, late.SetMark(t.Context(), "m", "promoted")) // a member lists a promotion before it is committed
	victim.has(t, "promoted")
	must(t, holder.Close())
	must(t, late.SetMark(t.Context(), "m", "4"))
	requireSameRows(t, all[:2])
}

// TestReplacedReplicaIsKnownToAll replaces a replica through a leader that has missed its last
// restarts. The follower that saw them first meets the new copy when the leader is lost, and
// must not reject it as an old disk then.
func TestReplacedReplicaIsKnownToAll(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := newGroup(t)
	i := leaderOf(t, all)
	leader, follower, victim := all[i], all[(i+1)%3], all[(i+2)%3]
	must(t, leader.SetMark(t.Context(), "m", "1"))
	victim.has(t, "1")
	must(t, victim.Close())
	victim.truncateFile(t, logFile, 0)
	inst, err := follower.currentInstance()
	must(t, err)
	inst.peers.checkRollback(introduction{ID: victim.cfg.ID, Openings: openings{Count: 5, Marks: []uint64{1}}})
	victim.open(t)
	victim.has(t, "1")
	awaitVote(t, victim, follower)
	must(t, leader.Close())
	must(t, follower.SetMark(t.Context(), "m", "2"))
	victim.has(t, "2")
}

// awaitVote waits until a replaced replica votes again, and another member knows that.
func awaitVote(t *testing.T, replaced, other *testNode) {
	t.Helper()
	testkit.Eventually(t, "it to vote again", func() bool {
		inst, err := replaced.currentInstance()
		if err != nil || inst.noVoteUntil.Load() != 0 {
			return false
		}
		seenByOther, _ := countVoters(t, other)
		seenByItself, _ := countVoters(t, replaced)
		return seenByOther == 3 && seenByItself == 3
	})
}

// TestFencesAfterRescue rescues from a replica that missed the last locks.
func TestFencesAfterRescue(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	t.Parallel()
	one, two := newPair(t)
	take := func(b *testNode, name string) int64 {
		l, err := b.TakeLease(t.Context(), odb.LockPrefix+name, "holder", time.Hour)
		must(t, err)
		must(t, b.ReleaseLease(t.Context(), l))
		return l.Term
	}
	take(two, "known")
	two.has(t, "1")
	must(t, two.Close())
	last := map[string]int64{}
	for _, name := range []string{"known", "known", "new", "new"} {
		last[name] = take(one, name)
	}
	must(t, one.Close())
	two.open(t)
	_, err := two.Alone(t.Context(), two.address)
	must(t, err)
	for name, before := range last {
		if now := take(two, name); now <= before {
			t.Errorf("fence %d of lock %q follows fence %d", now, name, before)
		}
	}
}
