package mesh

import (
	"context"
	"net"
	"slices"

	"signalbox.internal/cluster"
	"signalbox.internal/lb"
	"signalbox.internal/lb/trunk"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/odb"
)

// backend is another node as the balancer is told of it.
type backend struct {
	id, name, control string
	weight            int
	state             lb.State
	why               string
}

// tellOthers tells the balancer who the other nodes are, if that has changed. The caller
// holds mu.
func (m *Mesh) tellOthers(views []member.View) {
	var now []backend
	for _, v := range views {
		if v.Local {
			continue
		}
		state, why := m.stateOf(v)
		now = append(now, backend{v.ID, v.Name, v.Control, v.Weight, state, why})
	}
	if slices.Equal(now, m.told) {
		return
	}
	m.told = now
	remotes, ways := make([]lb.Remote, len(now)), map[way]*trunk.Dialer{}
	for i, b := range now {
		to := way{b.id, b.control}
		d := m.ways[to]
		if d == nil {
			d = &trunk.Dialer{Connect: func(ctx context.Context) (net.Conn, bool, error) { return m.dial(ctx, to) }}
		}
		ways[to] = d
		remotes[i] = lb.Remote{ID: b.id, Name: b.name, Weight: b.weight, State: b.state, Why: b.why, Dial: d.Dial}
	}
	m.ways = ways
	m.cfg.Balancer.SetRemotes(remotes)
}

// way is where another node is reached.
type way struct{ id, control string }

// stateOf is what membership says of another node, and why it is not up. Whether it answers
// is for the balancer to find out.
func (m *Mesh) stateOf(v member.View) (lb.State, string) {
	switch {
	case v.State == cluster.Down:
		return lb.Down, v.Why
	case v.Control == "":
		return lb.Down, "its address is not known yet"
	case v.Gossips && !v.Meta.Hops:
		return lb.Down, "it runs an older release that does not accept forwarded requests; upgrade it"
	case m.stops(v.ID):
		return lb.Draining, "it is stopping"
	case !v.HasRole("server"):
		return lb.Maintenance, noServer
	}
	return rotationOf(v.Member)
}

// noServer is why a node gets no requests.
const noServer = "it does not have the server role"

// Problems says what is wrong with the other nodes though they are up.
func (m *Mesh) Problems() []odb.Problem {
	var all []odb.Problem
	for _, w := range m.cfg.Balancer.Warnings() {
		all = append(all, odb.Problem{Kind: "balancer", Name: w.Node, Reason: w.Text})
	}
	return all
}
