package node

import (
	"context"
	"slices"

	"signalbox.internal/cluster"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/clusterview"
	"signalbox.internal/node/internal/ops/flowmap"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/internal/ops/keysync"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/internal/ops/rolling"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/traffic/floating"
	"signalbox.internal/node/internal/traffic/mesh"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/odb/message"
)

// openCluster builds what concerns all nodes: how they are, their keys, restarts.
func (n *Node) openCluster(context.Context) error {
	n.mesh = n.newMesh()
	if !n.opts.Blind {
		n.balancer.Listen(n.access.Record)
	}
	n.floating = n.newFloating()
	n.cluster = n.newClusterView()
	n.flow = flowmap.New(flowmap.Config{
		Counter:       n.edges,
		Nodes:         n.peers,
		Services:      n.registry,
		Snapshot:      n.rec.Snapshot,
		Consumers:     n.cluster.Consumers,
		Subscriptions: n.topics.Subscriptions,
	})
	n.secretSync = keysync.NewSecrets(keysync.SecretsConfig{
		Ring:     n.keyring,
		Nodes:    n.peers,
		Refresh:  n.roster.Refresh,
		Snapshot: n.rec.Snapshot,
		Taken:    n.rec.Hint,
		Log:      n.log,

		BeforeForget: func(ctx context.Context) error { return n.messages.ReencryptLocalFailures(ctx) },
	})
	n.gossipSync = keysync.NewGossip(keysync.GossipConfig{Keys: n.gossipKeys, Nodes: n.peers, Rejoin: n.roster.Rejoin, Log: n.log})
	n.replacement = n.newKeyReplacement()
	n.admission = n.newAdmission()
	n.rolling = rolling.New(rolling.Config{
		Node:     n.cfg.Name,
		Store:    n.store,
		Cluster:  n.cluster,
		Restart:  n.Restart,
		Ended:    n.restartEnded,
		Log:      n.log,
		Active:   func() bool { return n.begun() && !n.stopping.Load() },
		Handover: n.upgrader.Handover(),
		Work:     &n.work,
		Drain:    n.cfg.DrainTimeout,
	})
	n.upgrades = rolling.NewUpgrades(rolling.UpgradesConfig{
		Node:      n.cfg.Name,
		Member:    n.upgrader,
		Store:     n.store,
		Topology:  n.cluster.Topology,
		Witnesses: n.group.Witnesses,
		Audit:     n.acted,
		Log:       n.log,
	})
	n.peerServer, n.troubled = peer.NewServer(n.trust, n.peerRoutes(), n.log), partsOf[troubled](n.parts()) // all are open now
	return nil
}

func (n *Node) newMesh() *mesh.Mesh {
	return mesh.New(mesh.Config{
		ID:              n.identity.ID(),
		Trust:           n.trust,
		Profile:         cluster.Profile(n.cfg.Network),
		Nodes:           n.peers,
		Balancer:        n.balancer,
		ForwardOnly:     !n.cfg.HasRole(config.RoleServer),
		MaxHeader:       int(n.cfg.MaxHeader),
		Log:             n.log,
		MissingServices: n.services.Incomplete,
		Revision: func() (int64, bool) {
			_, away := n.rec.Health()
			return n.rec.Snapshot().Revision(), away == nil
		},
	})
}

func (n *Node) newClusterView() *clusterview.Cluster {
	return clusterview.New(clusterview.Config{
		Name:   n.cfg.Cluster,
		Dir:    n.cfg.Dir,
		Memory: n.opts.Memory.Total,
		Self: clusterview.Self{
			ID:            n.identity.ID(),
			Name:          n.cfg.Name,
			Version:       n.opts.Version,
			Started:       n.started,
			Supervised:    n.opts.Supervised,
			Traffic:       n.reach.TrafficURL(),
			Control:       n.reach.ControlURL(),
			ProxyProtocol: n.cfg.ProxyProtocol,
		},
		Condition:  n.condition,
		Consumers:  n.intake.Status,
		Nodes:      n.peers,
		Roster:     n.roster,
		GossipKeys: n.gossipKeys,
		Authority:  n.authority.Certificate,
		Control:    n.certs.Get,
		Traffic:    n.certificates.Served,
		Configured: n.certificates.Configured,
		Store:      n.store,
		ODB: clusterview.ODB{
			Health:         n.rec.Health,
			Where:          n.store.Where,
			NoRoom:         n.store.NoRoom,
			Group:          n.group.View,
			ConfirmedGroup: n.group.ConfirmedView,
			Rescue:         n.group.ForceRecovery,
			PrepareRemoval: n.group.PrepareRemoval,
			Warnings: func(ctx context.Context) message.List {
				return slices.Concat(n.certificates.Warnings(), n.cache.Warnings(ctx, n.store), n.replacement.Warnings(ctx))
			},
			LastBackup: func(ctx context.Context) (*backupapi.LastBackup, error) { return recovery.LastBackup(ctx, n.store) },
		},
		Recorder:  n.recorder,
		Figures:   n.figures,
		Outgoings: n.outgoing,
		Balancer:  n.balancer,
		Requests:  n.access,
		Leader:    n.schedule.Leader,
		LastTick:  n.schedule.LastTick,
		Restart:   n.Restart,
		Rotated:   n.mesh.UpdateBackends,
		Redis:     n.redis.Status,
		Floating:  n.floating.View,
		Log:       n.log,
	})
}

func (n *Node) newKeyReplacement() *keysync.Replacement {
	return keysync.NewReplacement(keysync.ReplacementConfig{
		Node:      n.cfg.Name,
		Store:     n.store,
		Authority: n.authority,
		Ring:      n.keyring,
		Sealer:    n.sealer,
		Messages:  n.durable,
		Gossip:    n.gossipSync,
		Nodes:     n.peers,
		Refresh:   n.roster.Refresh,
		Remove:    n.cluster.Remove,
		Renew:     n.certs.Renew,
		Changed:   n.changed,
		Trusts:    n.authorityChanged,
		Active:    func() bool { return n.begun() && !n.stopping.Load() },
		Ended:     n.keysReplaced,
		Log:       n.log,
	})
}

func (n *Node) newAdmission() *joining.Admission {
	return joining.NewAdmission(joining.AdmissionConfig{
		Node:        n.cfg.Name,
		Cluster:     n.cfg.Cluster,
		Network:     n.cfg.Network,
		Floating:    n.cfg.FloatingAddress,
		Dir:         n.cfg.Dir,
		Control:     n.reach.ControlForOthers,
		CA:          n.authority.Fingerprint,
		GossipKeys:  n.gossipKeys,
		Roster:      n.roster,
		Store:       n.store,
		ODB:         n.store.Where,
		Now:         n.clock.Now,
		Log:         n.log,
		Probe:       n.peers.Probe,
		Witnesses:   n.group,
		Certify:     n.authority.Certify,
		UpgradeKeys: n.cfg.UpgradeKeys,
	})
}

func (n *Node) newFloating() *floating.Floating {
	address, on := n.cfg.Floating()
	return floating.New(floating.Config{
		Address:      address,
		Interface:    on,
		Network:      n.cfg.Network,
		Node:         n.cfg.Name,
		ID:           n.identity.ID(),
		Dir:          n.cfg.Dir,
		TrafficAddr:  n.traffic.Addr(),
		Leases:       n.store,
		Nodes:        n.peers,
		Ready:        n.isReady,
		MembersKnown: n.ready,
		AwaitResumed: n.rec.AwaitResumed,
		Log:          n.log,
		Idle:         func() bool { return n.balancer.InFlight() == 0 },
	})
}
