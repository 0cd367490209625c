package clusterview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/runtime/drain"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// Nodes tells how all nodes are: what gossip, the ODB and each node itself say.
func (c *Cluster) Nodes(ctx context.Context) []nodeapi.Node { return c.describeAll(c.hellos(ctx)) }

// NodesWithDetails is [Cluster.Nodes] with the file names and run IDs of running work, if p allows it.
func (c *Cluster) NodesWithDetails(ctx context.Context, p content.Permission) []nodeapi.Node {
	replies := c.hellos(ctx)
	nodes := c.describeAll(replies)
	for i, r := range replies {
		if r.Err == nil && p.Granted() {
			nodes[i].Work = r.Answer.Work
		}
	}
	return nodes
}

// Problems are the definitions that are not in force, on every node that answers.
func (c *Cluster) Problems(ctx context.Context) []statusapi.NodeProblem {
	var out []statusapi.NodeProblem
	for _, r := range c.hellos(ctx) {
		for _, p := range r.Answer.Problems {
			out = append(out, statusapi.NodeProblem{Node: r.Node.Name, Problem: p})
		}
	}
	return out
}

// GossipKeys lists the ids of each node's keys.
func (c *Cluster) GossipKeys(ctx context.Context) []keyapi.KeyedNode {
	var out []keyapi.KeyedNode
	for _, r := range c.hellos(ctx) {
		k := keyapi.KeyedNode{Name: r.Node.Name, Keys: r.Answer.GossipKeys}
		if r.Err != nil {
			k.Error = r.Err.Error()
		}
		if k.Keys == nil {
			k.Keys = []string{}
		}
		out = append(out, k)
	}
	return out
}

// Look asks a node, by id, how it is. An error means that it is no member.
func (c *Cluster) Look(ctx context.Context, id string) (nodeapi.Node, error) {
	v, ok := c.cfg.Nodes.View(id)
	if !ok {
		return nodeapi.Node{}, errors.New("it is no longer a member of the cluster")
	}
	r := peer.Reply[hello]{Node: v}
	if v.Local {
		r.Answer = c.hello()
	} else {
		ctx, cancel := context.WithTimeout(ctx, peer.Patience)
		defer cancel()
		r.Err = c.cfg.Nodes.Ask(ctx, v, "/hello", nil, &r.Answer)
		r.Node = c.silent.correct(v, r.Err)
	}
	return c.describe(r), nil
}

// describeAll describes the nodes and who of them hears whom.
func (c *Cluster) describeAll(all []peer.Reply[hello]) []nodeapi.Node {
	var out []nodeapi.Node
	for _, r := range all {
		n := c.describe(r)
		n.SeenBy = seenBy(all, n.ID)
		out = append(out, n)
	}
	return out
}

// seenBy names the nodes that hear another.
func seenBy(all []peer.Reply[hello], id string) []string {
	names := []string{}
	for _, r := range all {
		for _, heard := range r.Answer.Hears {
			if heard == id && r.Node.ID != id {
				names = append(names, r.Node.Name)
			}
		}
	}
	return names
}

// describe joins what is known of a node with what it says itself.
func (c *Cluster) describe(r peer.Reply[hello]) nodeapi.Node {
	v, h := r.Node, r.Answer
	n := nodeapi.Node{
		Name: v.Name, ID: v.ID, State: string(v.State), Since: v.Since, Rotation: string(v.Rotation), Weight: v.Weight, Roles: v.Roles,
		Revision: v.Meta.Revision, Ready: v.Meta.Ready && v.State == cluster.Up, Version: cmp.Or(v.Meta.Version, v.Version),
		InFlight: int64(v.Meta.Load), Traffic: c.trafficURL(v, h.Scheme), Control: url("https", v.Control), Gossip: v.Gossip, Joined: v.Joined,
		Heard: v.Heard, Why: v.Why, Local: v.Local, Joining: v.Joining,
	}
	switch {
	case r.Err == nil:
		n.Revision, n.Ready, n.InFlight, n.PID, n.Problems = h.Revision, h.Ready, h.InFlight, h.PID, len(h.Problems)
		n.Started, n.Supervised, n.Floating, n.ProxyProtocol = h.Started, h.Supervised, h.Floating, h.ProxyProtocol
		n.Resources, n.Work = h.Resources, h.Work.Summary(drain.MaxItems)
		n.Drained = v.Rotation == odb.Draining && !h.Ready && h.Work != nil && h.Work.Count == 0
		if !h.Certificate.IsZero() {
			n.CertificateEnds = &h.Certificate
		}
		if !h.Ready && v.Meta.Partial {
			n.Why = cmp.Or(n.Why, "it cannot run all deployed Python services; see signalbox status")
		}
		if h.ODB != odbUp {
			n.Why = "it cannot use the ODB: " + h.ODB
		}
	case v.State == cluster.Up:
		n.Ready = false
		n.Why = fmt.Sprintf("it is up but does not respond on its control port: %v", r.Err)
	}
	if leader, term := c.cfg.Leader(); leader == v.Name {
		n.Leader, n.Term = true, term
	}
	if v.Local {
		self := c.cfg.Self
		n.Traffic, n.Control, n.PID, n.Since = self.Traffic, self.Control, os.Getpid(), self.Started
	}
	return n
}

// trafficURL takes the traffic port of a node that does not say what it speaks to speak as
// this one's does.
func (c *Cluster) trafficURL(v member.View, scheme string) string {
	if scheme == "" {
		scheme, _, _ = strings.Cut(c.cfg.Self.Traffic, "://")
	}
	return url(scheme, v.Traffic)
}

func url(scheme, address string) string {
	if address == "" {
		return ""
	}
	return scheme + "://" + address
}

func (c *Cluster) find(op, name string) (member.View, error) {
	v, ok := c.cfg.Nodes.View(name)
	if !ok {
		return v, odb.Errorf(odb.NotFound, op, name, "no such node")
	}
	return v, nil
}
