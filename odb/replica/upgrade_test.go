package replica

import (
	"errors"
	"testing"

	"signalbox.internal/build/testkit"
)

// TestRollingUpgrade updates two members of three: the old one leads, whatever happens, as
// long as it answers. When it does not, the others go on, and it stops when it returns.
func TestRollingUpgrade(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	// A new leader waits a quarter of a pace for the other members to report their format.
	all := newGroup(t, steady, func(c *Config) {
		if c.ID != "box0" {
			c.format = 2
		}
	})
	for _, b := range all {
		b.takeLead(t)
		must(t, b.SetMark(t.Context(), "m", b.cfg.ID))
		testkit.Eventually(t, "the old one leads after a write on "+b.cfg.ID, func() bool { return leaderOf(t, all) == 0 })
		same(t, all)
	}
	must(t, all[0].Close())
	all[1].takeLead(t)
	must(t, all[1].SetMark(t.Context(), "m", "newer"))
	all[0].open(t)
	testkit.Eventually(t, "the old one stops", func() bool {
		must(t, all[1].SetMark(t.Context(), "m", "newer")) // each write triggers replication
		_, err := all[0].present()
		return errors.Is(err, errNewer)
	})
	must(t, all[1].SetMark(t.Context(), "m", "goes on"))
	must(t, all[0].Close())
	all[0].cfg.format = 2
	all[0].open(t)
	stopped := all[1].life.raft.LastIndex()
	testkit.Eventually(t, "the upgraded one catches up", func() bool {
		must(t, all[1].SetMark(t.Context(), "m", "upgraded"))
		return all[0].life.raft.LastIndex() > stopped
	})
	same(t, all)
}
