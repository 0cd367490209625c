package replica

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// image copies the disk of a node, which may be running.
func (b *testNode) image(t testing.TB) string {
	t.Helper()
	to := filepath.Join(t.TempDir(), "image")
	must(t, os.CopyFS(to, os.DirFS(b.cfg.Folder)))
	return to
}

// restore restores an image and starts the node.
func (b *testNode) restore(t testing.TB, image string) {
	t.Helper()
	must(t, b.Close())
	must(t, os.RemoveAll(b.cfg.Folder))
	must(t, os.CopyFS(b.cfg.Folder, os.DirFS(image)))
	b.open(t)
}

func (b *testNode) restart(t testing.TB) {
	t.Helper()
	must(t, b.Close())
	b.open(t)
}

// TestRestoreFromOldImage restores a node from an old image while the only other running node lacks a
// committed write. The two must not form a quorum, so nothing is lost.
func TestRestoreFromOldImage(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	all := newGroup(t)
	old, late, third := all[0], all[1], all[2]
	must(t, old.SetMark(t.Context(), "m", "1"))
	image := old.image(t)
	old.restart(t)
	testkit.Eventually(t, "the others to hear of the restart", func() bool {
		return late.knows(old) && third.knows(old)
	})
	must(t, late.Close())
	must(t, old.SetMark(t.Context(), "m", "2")) // the two others have it
	must(t, third.Close())
	old.restore(t, image)
	late.open(t)
	testkit.Eventually(t, "the old image to be recognised", func() bool {
		_, err := old.currentInstance()
		_, is := errors.AsType[*rollbackError](err)
		return is
	})
	late.Store.cfg.leaderWait = 4 * testPace
	if err := late.SetMark(t.Context(), "m", "3"); odb.KindOf(err) != odb.Unavailable {
		t.Errorf("written with the vote of an old image: %v", err)
	}
	late.Store.cfg.leaderWait = testPatience
	third.open(t)
	for _, b := range all {
		if m, err := b.Mark(t.Context(), "m"); err != nil || m.Value != "2" {
			t.Errorf("%s reads %+v, %v", b.cfg.ID, m, err)
		}
	}
	for _, b := range all { // raft denies its vote to a candidate whose promotion it has not received
		testkit.Eventually(t, b.cfg.ID+" to know three voters", func() bool { v, _ := countVoters(t, b); return v == 3 })
	}
	testkit.Eventually(t, "it to speak again", func() bool { return old.inst.noVoteUntil.Load() == 0 })
	must(t, third.Close())
	must(t, late.SetMark(t.Context(), "m", "4")) // its vote counts
	requireSameRows(t, all[:2])
}

// knows reports whether a node has seen another's current opening.
func (b *testNode) knows(other *testNode) bool {
	inst, err := b.acquire()
	if err != nil {
		return false
	}
	defer inst.release()
	inst.peers.mu.Lock()
	defer inst.peers.mu.Unlock()
	return inst.peers.get(other.cfg.ID).Count == other.starts.Count
}

// TestRestoreFromImageOfRunningNode uses an image from the latest opening, so only the entries acknowledged
// since then reveal the rollback.
func TestRestoreFromImageOfRunningNode(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	for name, leads := range map[string]bool{"follower": false, "leader": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			all := newGroup(t)
			i := leaderOf(t, all)
			if !leads {
				i = (i + 1) % 3
			}
			b := all[i]
			must(t, b.SetMark(t.Context(), "m", "1"))
			image := b.image(t)
			imaged, err := b.inst.logStore.LastIndex()
			must(t, err)
			must(t, b.SetMark(t.Context(), "m", "2")) // the two others can commit it before b has it
			testkit.Eventually(t, "the leader to know of an entry that the image lacks", func() bool {
				leader := all[leaderOf(t, all)]
				inst := leader.inst
				inst.peers.mu.Lock()
				defer inst.peers.mu.Unlock()
				last, err := b.inst.logStore.LastIndex()
				return err == nil && last > imaged && (leader == b || inst.peers.get(b.cfg.ID).Last == last)
			})
			count := b.starts.Count
			b.restore(t, image)
			testkit.Eventually(t, "it to begin anew", func() bool { return b.SetMark(t.Context(), "m", "3") == nil && b.count() > count+1 })
			requireSameRows(t, all)
		})
	}
}

func (s *Store) count() uint64 {
	inst, err := s.acquire()
	if err != nil {
		return 0
	}
	defer inst.release()
	return inst.starts.Count
}

// TestAllRestart restarts all nodes in a different order, and then with one missing. None may be
// mistaken for a restored image.
func TestAllRestart(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	all := newGroup(t)
	must(t, all[0].SetMark(t.Context(), "m", "1"))
	for _, missing := range []int{-1, 0, -1} {
		for _, b := range all {
			must(t, b.Close())
		}
		for i := range all {
			if i = 2 - i; i != missing {
				all[i].open(t)
			}
		}
		must(t, all[1].SetMark(t.Context(), "m", "2"))
		if missing >= 0 {
			all[missing].open(t)
		}
	}
	for _, b := range all {
		if c := b.count(); c != 4 {
			t.Errorf("%s was opened %d times", b.cfg.ID, c)
		}
	}
}

// TestLostDisk restarts a node with an empty disk. It follows, and votes once it is in sync.
func TestLostDisk(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	all := newGroup(t)
	must(t, all[0].SetMark(t.Context(), "m", "1"))
	lost := all[(leaderOf(t, all)+1)%3]
	lost.restart(t)
	must(t, lost.SetMark(t.Context(), "m", "2"))
	lost.restore(t, t.TempDir())
	testkit.Eventually(t, "it to have all", func() bool {
		m, err := lost.Mark(t.Context(), "m")
		return err == nil && m.Value == "2"
	})
	testkit.Eventually(t, "it to vote", func() bool { v, _ := countVoters(t, all[0]); return v == 3 && lost.inst.noVoteUntil.Load() == 0 })
	requireSameRows(t, all)
}
