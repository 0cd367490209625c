package replica

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb/sqldb"
)

func reads(b *box, want string) func() bool {
	return func() bool {
		m, err := b.Mark(context.Background(), "m")
		return err == nil && m.Value == want
	}
}

// TestLostOnesReturn has one of three go on alone, and the two others come back with their
// old folders: together they are a majority of what the group was. They follow as soon as
// they are asked to, and what they had is kept in a file.
func TestLostOnesReturn(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	all := newGroup(t)
	must(t, all[0].SetMark(t.Context(), "m", "common"))
	for _, b := range all {
		testkit.Eventually(t, b.cfg.ID+" to have it", reads(b, "common"))
	}
	testkit.Succeeds(t, func() error { return all[leaderOf(t, all)].HandOver(t.Context()) }) // the log ends with what is no command
	testkit.Eventually(t, "the entry of the next leader", func() bool {
		l := all[0].life
		last := l.raft.LastIndex()
		l.machine.writing.Lock()
		defer l.machine.writing.Unlock()
		return last > l.machine.reached
	})
	must(t, all[1].Close())
	must(t, all[2].Close())
	saved, err := all[0].Alone(t.Context(), all[0].address)
	must(t, err)
	if m, err := all[0].Mark(t.Context(), "m"); err != nil || m.Value != "common" { // before anything is written
		t.Fatalf("alone it reads %+v, %v", m, err)
	}
	must(t, all[0].SetMark(t.Context(), "m", "alone"))
	if _, err := os.Stat(filepath.Join(saved, "log.sqlite")); err != nil {
		t.Errorf("no copy was kept: %v", err)
	}

	all[1].open(t)
	all[2].open(t)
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
	testkit.Eventually(t, "three voters", func() bool { v, _ := voting(t, all[0]); return v == 3 })
	must(t, all[2].SetMark(t.Context(), "m", "together"))
	same(t, all)

	before, err := sqldb.OpenReplica(t.Context(), filepath.Join(all[1].cfg.Folder, givenUp), time.Now, testLog(t))
	must(t, err)
	defer before.Close()
	if m, err := before.Mark(t.Context(), "m"); err != nil || m.Value != "old" {
		t.Errorf("what it had is %+v, %v", m, err)
	}
}

// TestAloneAfterPowerCut has the power fail after a replica began to go on alone.
func TestAloneAfterPowerCut(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := newGroup(t)
	must(t, all[0].SetMark(t.Context(), "m", "common"))
	testkit.Eventually(t, "all to have it", reads(all[0], "common"))
	must(t, all[1].Close())
	must(t, all[2].Close())
	must(t, all[0].life.journal.write("go on alone", func() error { return all[0].life.journal.put(aloneName, []byte(all[0].address)) }))
	must(t, all[0].Close())
	all[0].open(t)
	must(t, all[0].SetMark(t.Context(), "m", "alone"))
	if e := all[0].life.era; e.Number != 1 || e.Mark == 0 {
		t.Errorf("it is of the era %+v", e)
	}
	one := newBox(t, "new")
	if _, err := one.Alone(t.Context(), one.address); err == nil {
		t.Error("a replica without a group goes on alone")
	}
}

// TestSilentMember has a group of one take in a box that is there and one that is not: two
// voters would stop when either fails.
func TestSilentMember(t *testing.T) {
	t.Parallel()
	one, two, three := newBox(t, "one"), newBox(t, "two"), newBox(t, "three")
	must(t, one.Begin(t.Context(), one.address))
	must(t, three.Close())
	must(t, one.Add(t.Context(), "three", three.address))
	testkit.Eventually(t, "it to be missed", func() bool { return len(one.life.voters.silent()) == 1 })
	must(t, one.Add(t.Context(), "two", two.address))
	must(t, one.SetMark(t.Context(), "m", "1"))
	testkit.Eventually(t, "the second one to follow", reads(two, "1"))
	for range 3 {
		must(t, one.elect(t.Context(), one.life))
	}
	if v, n := voting(t, one); v != 1 || n != 3 {
		t.Errorf("%d of %d vote while one is silent", v, n)
	}
	three.open(t)
	testkit.Eventually(t, "three voters", func() bool { v, _ := voting(t, one); return v == 3 })
}

// TestVotersComeTogether has a group of one grow to three: with two voters in between it would
// stop when either of them does.
func TestVotersComeTogether(t *testing.T) {
	t.Parallel()
	var all []*box
	for _, id := range []string{"one", "two", "three"} {
		all = append(all, newBox(t, id, func(c *Config) { c.Pace = time.Hour })) // only the test calls elect
	}
	one := all[0]
	must(t, one.Begin(t.Context(), one.address))
	for _, b := range all[1:] {
		must(t, one.Add(t.Context(), b.cfg.ID, b.address))
	}
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience) // elect waits up to one pace for a follower
	defer cancel()
	testkit.Eventually(t, "three voters", func() bool {
		must(t, one.elect(ctx, one.life))
		v, _ := voting(t, one)
		if v == 2 {
			t.Fatal("two of three vote")
		}
		return v == 3
	})
	must(t, one.Remove(t.Context(), "three"))
	must(t, one.elect(ctx, one.life))
	if v, n := voting(t, one); v != 1 || n != 2 {
		t.Errorf("%d of %d vote", v, n)
	}
}
