package mesh_test

import (
	"log/slog"
	"net/http"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster"
	"signalbox.internal/lb"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/traffic/mesh"
	"signalbox.internal/odb"
)

// A node without the ODB leaves the rotation only while another node can do better.
func TestNodeWithoutODB(t *testing.T) {
	t.Parallel()
	testNodeWithoutODB(t, cluster.Wired, 3*time.Second)
	testNodeWithoutODB(t, cluster.Radio, 15*time.Second)
}

func testNodeWithoutODB(t *testing.T, profile cluster.Profile, grace time.Duration) {
	t.Helper()
	testkit.Bubble(t, func(t *testing.T) {
		views := make([]member.View, 2)
		for i, id := range []string{"self", "other"} {
			v := &views[i]
			v.ID, v.Name, v.Control, v.Roles, v.Weight, v.Rotation = id, id, "never dialled", []string{"server"}, odb.UsualWeight, odb.Online
			v.Local, v.State, v.Meta = i == 0, cluster.Up, cluster.Meta{ODB: true}
		}
		other, hasODB := &views[1], true
		b := newBalancer(t, func(http.ResponseWriter, *http.Request) {})
		defer b.SetRemotes(nil)
		m := mesh.New(mesh.Config{
			Profile: profile, Balancer: b, Nodes: peer.NewNodes(nil, func() []member.View { return views }),
			Revision: func() (int64, bool) { return 1, hasODB }, Log: slog.New(slog.DiscardHandler),
		})
		m.EnterRotation(t.Context())
		for _, step := range []struct {
			what   string
			change func()
			after  time.Duration
			want   lb.State
		}{
			{"it has just lost the ODB", func() { hasODB = false }, grace - time.Second, lb.Up},
			{"the other has lost it too", func() { other.Meta.ODB = false }, time.Minute, lb.Up},
			{"the other has just regained it", func() { other.Meta.ODB = true }, grace - time.Second, lb.Up},
			{"only the other has it", func() {}, grace, lb.Down},
			{"the other is drained", func() { other.Rotation = odb.Draining }, 0, lb.Up},
			{"the other is back", func() { other.Rotation = odb.Online }, grace, lb.Down},
			{"the other is down", func() { other.State = cluster.Down }, 0, lb.Up},
			{"the other is up", func() { other.State = cluster.Up }, grace, lb.Down},
			{"it has the ODB again", func() { hasODB = true }, 0, lb.Up},
		} {
			step.change()
			m.UpdateBackends()
			<-time.After(step.after)
			m.UpdateBackends()
			if got := b.Local().State(); got != step.want {
				t.Errorf("%s, %s: the node is %s, want %s", profile, step.what, got, step.want)
			}
		}
	})
}
