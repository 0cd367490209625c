package node

import (
	"context"
	"path/filepath"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/lb"
	"signalbox.internal/node/internal/ops/tunnel"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/storage/adoption"
	"signalbox.internal/node/internal/storage/level"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/internal/storage/reconcile"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/node/internal/traffic/channel"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/internal/traffic/limits"
	"signalbox.internal/node/internal/traffic/mesh"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// openEdges builds what requests come in through, and what keeps all of it
// following the configuration.
func (n *Node) openEdges(ctx context.Context) (err error) {
	n.channels, err = n.newChannels()
	if err != nil {
		return err
	}
	n.intake, err = n.newIntake()
	if err != nil {
		return err
	}
	n.samples = n.newSamples()
	n.rehearsals = n.newRehearsals()
	n.limits = limits.New()
	n.adoption = n.newAdoption()
	n.balancer, err = n.newBalancer()
	if err != nil {
		return err
	}
	n.acme = n.newACME()
	n.front = n.trafficServer()
	if n.cfg.DeployFolder {
		n.watcher = deploy.NewWatcher(deploy.WatcherConfig{
			Dir:      filepath.Join(n.cfg.Dir, datadir.Deploy),
			Every:    n.cfg.DeployEvery,
			Node:     n.cfg.Name,
			Deployer: n.deployer,
			Log:      n.log,
			OnDeploy: n.deployedFromFolder,
		})
	}
	if n.opts.Demo {
		if err := n.openDemo(ctx); err != nil {
			return err
		}
	}
	n.events, n.health = events.New(n.clock.Now), n.newMonitor()
	n.alerts, n.backups = n.newAlerts(), n.newBackups()
	n.tunnels = tunnel.New(tunnel.Config{Secrets: n.sealer, Nodes: n.peers, Log: n.log})
	n.rec, err = n.newReconciler()
	if err != nil {
		return err
	}
	n.store.LookNow = n.rec.Hint
	if !n.opts.Blind {
		n.tracer.Tell(partsOf[trace.Sink](n.parts())...)
	}
	for _, c := range partsOf[prometheus.Collector](n.parts()) {
		if err := n.metrics.Register(c); err != nil {
			return err
		}
	}
	return nil
}

func (n *Node) newReconciler() (*reconcile.Reconciler, error) {
	return reconcile.New(reconcile.Config{
		ODB:       n.store,
		Managers:  partsOf[reconcile.Manager](n.parts()),
		Log:       n.log,
		Prepare:   n.beforeFirstRead,
		OnAdvance: n.publish,
		OnRead:    n.cache.InForce,
		Pause:     pause.Store{Cursors: n.durable}.Read,
		Controls:  pause.Store{Cursors: n.durable}.ReadControls,
		Prime:     func(ctx context.Context, snap *odb.Snapshot) { n.secretSync.Prepare(ctx, snap) },

		Migrated:        n.adoption.IsMigrated,
		BeforeMigration: adoption.BeforeMigration,
	})
}

func (n *Node) newChannels() (*channel.Manager, error) {
	return channel.New(channel.Config{
		Invoker:    n.invoker,
		Services:   n.registry,
		Security:   n.security,
		Observer:   n.observer(),
		Tracer:     n.tracer,
		Samples:    n.messages,
		Log:        n.log,
		BodyMemory: n.opts.Memory.Bodies,
		Spool:      n.spool,
		Backlog:    n.topics,
		Takes:      n.takesWork,
		Work:       &n.work.Work,
		Deliveries: n.store,
		Node:       n.cfg.Name,
		MCP:        n.toolCalls(n.invoker),
	})
}

func (n *Node) newIntake() (*consumer.Manager, error) {
	return consumer.New(consumer.Config{
		Node:              n.cfg.Name,
		Invoker:           n.invoker,
		Services:          n.registry,
		Connections:       n.outgoing,
		Topics:            n.topics,
		Backlog:           n.topics,
		Observer:          n.recorder,
		Tracer:            n.tracer,
		Samples:           n.messages,
		Log:               n.log,
		TempDir:           filepath.Join(n.cfg.Dir, datadir.Spool),
		DeadLetters:       n.letters,
		Leases:            n.store,
		Cursors:           n.durable,
		Now:               n.clock.Now,
		PGP:               n.security,
		DataDir:           n.cfg.Dir,
		Members:           func() ([]string, bool) { return n.roster.Names() },
		NodeRemoved:       func(name string) bool { return n.roster.Left(name) },
		Upgrading:         func() bool { return n.level.Upgrading() },
		CatchingUp:        func() bool { return n.rec.CatchingUp() },
		AdoptFailures:     n.messages.Adopt,
		PredatesPositions: level.Predates(n.store),
		SpecBeforeUpgrade: level.SpecBefore(n.store),
		AcceptsWork:       n.startsWork,
		AcceptsLiveWork:   n.takesWork,
		Work:              &n.work.Work,
		Drain:             n.cfg.DrainTimeout,
		BodyMemory:        n.opts.Memory.Bodies / 2,
		NodeUp:            func(name string) bool { return n.roster.IsUp(name) },
	})
}

func (n *Node) newBalancer() (*lb.Balancer, error) {
	return lb.New(lb.Config{
		Local:   n.channels,
		ID:      n.identity.ID(),
		Limits:  n.limits.Limits,
		Route:   n.limits.Route(n.channels.Find),
		Keys:    func() [][32]byte { return n.keyring.Derive("balancer") },
		Refuse:  refuse,
		Trip:    mesh.TraceHook(n.tracer, n.channels.PassSampling),
		Rewrite: n.channels.EscapeTopic,
		Log:     n.log,
		About:   func() lb.Status { return lb.Status{Revision: n.rec.Snapshot().Revision(), Version: n.opts.Version} },
	})
}
