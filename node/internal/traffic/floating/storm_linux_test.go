package floating_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"signalbox.internal/build/ownnet"
	"signalbox.internal/build/testkit"
)

// Nodes and the ODB fail and recover at random for two minutes. Two nodes never share the address
// for longer than its lifetime, and one has it soon after the last recovery.
func TestRandomFailures(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	if !ownnet.Inside(t) {
		return
	}
	rng := testkit.Rand(t)
	n := newNetwork(t, "10.0.0.100/24")
	all := failures()
	all = all[:len(all)-1] // a killed node does not come back
	suffers := map[*testNode]*failure{}
	away := false
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); {
		b := n.boxes[rng.IntN(len(n.boxes))]
		switch now := suffers[b]; {
		case rng.IntN(3) == 0:
			if away {
				n.openODB()
			} else {
				n.closeODB()
			}
			away = !away
			t.Logf("%s away %v", time.Now().UTC().Format(time.TimeOnly), away)
		case now != nil:
			now.after(n, b)
			t.Logf("%s %s is well", time.Now().UTC().Format(time.TimeOnly), b.name)
			delete(suffers, b)
		default:
			next := &all[rng.IntN(len(all))]
			// Two mute nodes are isolated from each other, so both may take the address; see DESIGN.md.
			if next.name == "mute" && slices.Contains(slices.Collect(maps.Values(suffers)), next) {
				continue
			}
			suffers[b] = next
			suffers[b].failure(n, b)
			t.Logf("%s %s %s", time.Now().UTC().Format(time.TimeOnly), b.name, suffers[b].name)
		}
		n.lasts(time.Duration(rng.IntN(6000)) * time.Millisecond)
	}
	for b, s := range suffers {
		s.after(n, b)
	}
	if away {
		n.openODB()
	}
	n.lasts(12 * time.Second)
	n.answers()
	n.neverTwo(lifetime)
}
