package node

import (
	"context"
	"errors"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/ops/rolling"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/upgrade"
)

// newUpgradeMember builds the node's part in cluster upgrades, before the parts that it calls.
func (n *Node) newUpgradeMember() *rolling.Member {
	return rolling.NewMember(rolling.MemberConfig{
		ID:       n.identity.ID(),
		Version:  n.opts.Version,
		Binaries: binstore.New(n.cfg.Dir, n.cfg.UpgradeKeys),
		Store:    n.store,
		Work:     &n.work,
		Log:      n.log,
		Process:  upgrade.Member{Process: n.opts.Upgrade, ODB: n.store.Where, Restart: n.requestRestart},
		Active:   func() bool { return n.begun() && !n.stopping.Load() },
		Announce: func(ctx context.Context) error { return errors.Join(n.announceLevel(ctx), n.defineCompiled(ctx)) },
		Fetch:    rolling.FetchFrom(func() cluster.PeerConfig { return n.trust }, func() []member.View { return n.roster.Views() }),
		Problems: func(ctx context.Context) map[string]string {
			self, _ := n.roster.Self()
			problems := append(n.tunnels.Unconfirmed(), n.rec.Problems()...)
			ready := n.isReady() || rolling.TakenOutOfRotation(self.Rotation)
			return rolling.NodeProblems(problems, ready, n.Alive(ctx))
		},
	})
}

// keepsSchema reports whether the previous binary may still take over again.
func (n *Node) keepsSchema() bool {
	m := n.upgrader
	if m == nil { // the node is still following a moved ODB, so only the stored state is available
		m = rolling.NewMember(rolling.MemberConfig{
			Binaries: binstore.New(n.cfg.Dir, n.cfg.UpgradeKeys),
			Process:  upgrade.Member{Process: n.opts.Upgrade},
		})
	}
	return n.opts.Upgrade.OnTrial() || m.OnTrial()
}
