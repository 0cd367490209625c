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

// backend describes another node as a target of the load balancer.
type backend struct {
	id, name, control string
	weight            int
	state             lb.State
	reason            string
}

// updateRemotes updates the balancer's remote backends from the member list, if they have changed.
// The caller holds mu.
func (m *Mesh) updateRemotes(views []member.View) {
	var current []backend
	for _, v := range views {
		if v.Local {
			continue
		}
		state, why := m.stateOf(v)
		current = append(current, backend{v.ID, v.Name, v.Control, v.Weight, state, why})
	}
	if slices.Equal(current, m.remotes) {
		return
	}
	m.remotes = current
	remotes, dialers := make([]lb.Remote, len(current)), map[peerAddr]*trunk.Dialer{}
	for i, b := range current {
		to := peerAddr{b.id, b.control}
		d := m.dialers[to]
		if d == nil {
			d = &trunk.Dialer{Connect: func(ctx context.Context) (net.Conn, error) { return m.dial(ctx, to) }}
		}
		dialers[to] = d
		remotes[i] = lb.Remote{ID: b.id, Name: b.name, Weight: b.weight, State: b.state, Why: b.reason, Dial: d.Dial}
	}
	m.dialers = dialers
	m.cfg.Balancer.SetRemotes(remotes)
}

// peerAddr is the ID and control address of another node.
type peerAddr struct{ id, control string }

// stateOf returns the balancer state of another node according to the member list, and the reason
// if the node is not up. The balancer checks separately whether the node responds.
func (m *Mesh) stateOf(v member.View) (lb.State, string) {
	switch {
	case v.State == cluster.Down:
		return lb.Down, v.Why
	case v.Control == "":
		return lb.Down, "its address is not known yet"
	case m.isStopping(v.ID):
		return lb.Draining, "it is stopping"
	case !v.HasRole("server"):
		return lb.Maintenance, reasonNoServerRole
	}
	return rotationOf(v.Member)
}

// reasonNoServerRole is the reason shown when a node is out of rotation because it lacks the server
// role.
const reasonNoServerRole = "it does not have the server role"

// Problems reports the balancer's warnings about other nodes that are up.
func (m *Mesh) Problems() []odb.Problem {
	var all []odb.Problem
	for _, w := range m.cfg.Balancer.Warnings() {
		all = append(all, odb.Problem{Kind: "balancer", Name: w.Node, Reason: w.Text})
	}
	return all
}
