package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"

	"signalbox.internal/cluster"
	"signalbox.internal/cluster/discovery"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/storage/level"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
)

// openGossip binds the gossip port and builds what follows the cluster's members.
func (n *Node) openGossip(ctx context.Context) error {
	keys, err := cluster.OpenGossipKeys(filepath.Join(n.cfg.Dir, datadir.GossipKeys))
	if err != nil {
		return err
	}
	n.gossipKeys = keys
	n.seeds = joining.NewSeeds(n.cfg.Dir)
	tcp, udp, err := n.opts.Upgrade.ListenBoth("gossip", n.cfg.Gossip, func() (net.Listener, net.PacketConn, error) {
		return cluster.Listen(ctx, n.cfg.Gossip, n.cfg.GossipUDP, n.cfg.GossipFree)
	})
	if err != nil {
		return fmt.Errorf("listen on the gossip port %s: %w; choose another with --gossip", n.cfg.Gossip, err)
	}
	if usual := portOf(n.cfg.Gossip); n.cfg.GossipFree && usual != "0" && usual != portOf(tcp.Addr().String()) {
		n.log.InfoContext(ctx, "default gossip port is in use; using a free port", "address", n.cfg.Gossip)
	}
	n.roster, err = member.New(member.Config{
		ID:        n.identity.ID(),
		Name:      n.cfg.Name,
		Cluster:   n.authority.Cluster(),
		Store:     n.store,
		Keys:      keys,
		Listener:  tcp,
		Packets:   udp,
		Advertise: n.reach.Gossip(ctx, tcp.Addr()),
		Contact:   n.reach.ForOthers(tcp.Addr()),
		Profile:   cmp.Or(n.opts.Profile, cluster.Profile(n.cfg.Network)),
		Report:    n.report,
		Announce:  n.announceLevel,
		Meta:      n.meta,
		Probe:     n.peers.Probe,
		OnHint:    n.hinted,
		Rescued:   func() bool { return n.group.MayBeRescued() },
		OnChange: func(node, what string) {
			n.peerServer.Expel()
			n.events.Publish(statusapi.Event{Type: events.Node, Node: node, Text: what})
		},
		Seeds: n.seeds.List,
		Clock: n.clock,
		Cache: filepath.Join(n.cfg.Dir, datadir.Members),
		Log:   n.log,
	})
	if err != nil {
		if udp != nil {
			err = errors.Join(err, udp.Close())
		}
		return errors.Join(err, tcp.Close())
	}
	n.onClose(n.roster.Close)
	n.code.Peers = n.distribution.Holders
	n.store.Admit = func(ctx context.Context, changes []odb.Change) error { return n.gate().Admit(ctx, changes) }
	n.store.RequireUpgraded = n.requireUpgraded
	return nil
}

func (n *Node) gate() level.Gate {
	witnesses := func() ([]replica.Witness, error) { return n.group.Witnesses() }
	return level.Gate{ID: n.identity.ID(), Store: n.store, Witnesses: witnesses, OnTrial: n.upgrader.OnTrial()}
}

func (n *Node) requireUpgraded(ctx context.Context, usedBy string) error {
	return n.gate().RequireUpgraded(ctx, usedBy)
}

func (n *Node) announceLevel(ctx context.Context) error { return n.gate().Announce(ctx) }

func portOf(address string) string {
	_, port, _ := net.SplitHostPort(address)
	return port
}

// hinted is told of a revision that somebody says the ODB is at.
func (n *Node) hinted(revision int64) {
	if !n.opts.Deaf {
		n.rec.Heard(revision)
	}
}

// beacon is what the node announces on the local network.
func (n *Node) beacon() discovery.Beacon {
	return discovery.Beacon{
		Cluster: n.cfg.Cluster,
		CA:      n.authority.Fingerprint(),
		Node:    n.cfg.Name,
		Control: []string{n.reach.ControlForOthers()},
		Gossip:  n.roster.Address(),
	}
}

// report is what the node says of itself to the ODB.
func (n *Node) report() odb.MemberReport {
	return odb.MemberReport{
		Control: n.reach.ControlForOthers(),
		Traffic: n.reach.TrafficForOthers(),
		Roles:   n.cfg.RoleList(),
		Version: n.opts.Version,
	}
}

// meta is what the node says of itself by gossip.
func (n *Node) meta() cluster.Meta {
	m := cluster.Meta{
		Name:     n.cfg.Name,
		Control:  n.reach.ControlForOthers(),
		Traffic:  n.reach.TrafficForOthers(),
		Roles:    n.cfg.RoleList(),
		Version:  n.opts.Version,
		Hops:     true,
		Jobs:     !n.work.Held(),
		Features: true,
	}
	if n.rec != nil {
		_, away := n.rec.Health()
		m.Revision, m.Ready, m.ODB = n.rec.Snapshot().Revision(), n.isReady(), away == nil
		m.Partial = n.services.Incomplete()
		m.Load, m.Problems = member.RoundLoad(n.balancer.InFlight()), len(n.problems())
	}
	return m
}
