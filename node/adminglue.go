package node

import (
	"context"
	"fmt"
	"slices"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"signalbox.internal/frontend"
	"signalbox.internal/node/admin"
	"signalbox.internal/node/admin/console"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/autobackup"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/internal/ops/resume"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/upgrade"
)

// openAdmin builds the admin API over the parts.
func (n *Node) openAdmin(context.Context) error {
	env := endpoint.NewEnv(endpoint.EnvConfig{
		Node:    n.cfg.Name,
		Store:   n.store,
		Running: n.rec.Snapshot,
		Masker:  n.book.Secrets(),
		Log:     n.log,
		Now:     n.clock.Now,
	})
	n.accounts = n.newAccess(env)
	api, err := admin.New(admin.Config{ //nolint:contextcheck // a call carries its request's context
		Env:     env,
		Access:  n.accounts,
		Changes: n.changeWriter(env),
		Routes:  slices.Concat(n.changesRoutes(env), n.accessRoutes(), n.clusterRoutes(env), n.workRoutes(env)),
		Node:    n.cfg.Name, Store: n.store, Admit: n.store.Admit, Snapshot: n.rec.Snapshot, Changed: n.changed, Problems: n.rec.Problems, Health: n.health, Alerts: n.alerts,
		Sealer: n.sealer, Keys: n.secretSync, Encrypted: n.durable, Origins: n.durable, Workflows: n.workflows, RedactRun: n.messages.RedactRun, Cluster: n.cluster, Consumers: n.cluster.Consumers, RotateGossipKeys: n.gossipSync.Rotate, Restarts: n.rolling, Replacement: n.replacement, Authorities: n.authority.Trusted, Scheduler: n.schedule, Messages: n.messages, Outcomes: n.outcomes, Ledger: n.ledger, Invoker: n.invoker, Services: n.registry,
		Deployer: n.deployer, Outgoings: n.cluster, Audit: n.audit, ODB: n.place, Replicas: n.group, Stats: n.cluster.Stats, Figures: n.cluster.Figures,
		Trials: n.trials(), Masker: n.book.Secrets(), CheckUse: n.outgoing.CheckUse, Logs: n.logs, Flow: n.flow.Flow, Diagnosis: n.diagnosis, NodeSettings: n.diagnosis.Settings, AdmitIntegrations: func(ctx context.Context, listed bool) error { return n.features().AdmitIntegrations(ctx, listed) },
		KeyValues: n.state, Dictionaries: n.state, Topics: n.topics, Channels: n.channelView(), Tester: n.cluster.Tester(n.outgoing),
		Metrics:     promhttp.HandlerFor(n.metrics, promhttp.HandlerOpts{}),
		Upgrades:    upgrade.API{Process: n.opts.Upgrade, ODB: n.store.Where, Health: n.store.Health, Messages: n.running},
		Credentials: n.durable, Away: n.odbAway, AcceptODB: n.rejoin.Accept, ClusterUpgrades: n.upgrades,
		Registerer: n.metrics, Log: n.log, LogPlace: n.opts.LogPlace, Events: n.events, Now: n.clock.Now,
		Pause: resume.Manager{
			Store: pause.Store{Cursors: n.durable, Leases: n.store}, Reconciler: n.rec, Connections: n.outgoing, Floating: n.cfg.FloatingAddress != "", Now: n.clock.Now,
			Subscriptions: n.topics.Subscriptions, JobStates: n.store.JobStates, Backups: n.backups.List,
		},
		Backups: n.archiver(), BackupSchedules: n.backups, Reconcile: n.rec.Hint,
		AdmitScheduledMute: func(ctx context.Context) error { return n.features().AdmitScheduledMute(ctx) },
		ClusterID:          n.authority.Cluster(), ClusterName: n.cfg.Cluster,
	})
	if err != nil {
		return err
	}
	n.admin = api
	n.onClose(func() error { api.Close(); return nil })
	return n.openConsole()
}

// archiver returns what creates and checks backups of this node.
func (n *Node) archiver() recovery.Running {
	putBack := func(ctx context.Context) error { return n.cache.PutBack(ctx, n.rec.Snapshot()) }
	return recovery.Running{Settings: n.cfg, Store: n.store, Redis: n.redis, PutBack: putBack, CheckSource: n.checkNotOutvoted, Paused: func() bool { return n.rec.Snapshot().Pause().Active() }, Version: n.opts.Version, Log: n.log}
}

// newBackups builds the manager of scheduled backups.
func (n *Node) newBackups() *autobackup.Manager {
	return autobackup.New(autobackup.Config{
		Node: n.cfg.Name, Cluster: n.authority.Cluster(), Store: n.store, Archiver: n.archiver(), Files: n.outgoing.Files, Secrets: n.sealer,
		Active: func() bool { return n.begun() && !n.stopping.Load() }, CheckSource: n.checkNotOutvoted, Audit: n.acted, Now: n.clock.Now, Log: n.log,
	})
}

// openConsole builds what browsers get on the control port.
func (n *Node) openConsole() error {
	pages, err := frontend.Files()
	if err != nil {
		return fmt.Errorf("open the user interface: %w", err)
	}
	n.console, err = console.New(console.Config{
		API: n.admin, Pages: pages, Cluster: n.cfg.Cluster, ID: n.authority.Cluster(), Fingerprint: n.authority.Fingerprint, Version: n.opts.Version, Started: n.started, Now: n.clock.Now,
	})
	if err != nil {
		return err
	}
	n.onClose(func() error { n.console.Close(); return nil })
	return nil
}

func (n *Node) odbAway() bool {
	_, why := n.store.Health()
	return why != nil
}
