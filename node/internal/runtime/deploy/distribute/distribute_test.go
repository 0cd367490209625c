package distribute

import (
	"testing"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
)

// A node that comes up while others prepare a deployment was not asked, and does not
// refuse it: it is ready only when it is level.
func TestComingUpRefusesNoDeployment(t *testing.T) {
	t.Parallel()
	for _, state := range []cluster.State{cluster.Unknown, cluster.Down} {
		// Without a node behind it, a second look at how it is now would panic.
		if (&Peers{}).counts(t.Context(), member.View{State: state}, errNotUp) {
			t.Errorf("a node that was %s at the beginning counts", state)
		}
	}
}
