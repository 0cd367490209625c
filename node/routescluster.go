package node

import (
	"context"
	"slices"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/alerts/alertadmin"
	"signalbox.internal/node/internal/ops/backup/backupadmin"
	"signalbox.internal/node/internal/ops/clusterview/nodeadmin"
	"signalbox.internal/node/internal/ops/clusterview/statusadmin"
	"signalbox.internal/node/internal/ops/flowmap/flowadmin"
	"signalbox.internal/node/internal/ops/keysync/gossipadmin"
	"signalbox.internal/node/internal/ops/resume"
	"signalbox.internal/node/internal/ops/resume/pauseadmin"
	"signalbox.internal/node/internal/ops/rolling/restartadmin"
	"signalbox.internal/node/internal/ops/rolling/upgradeadmin"
	"signalbox.internal/node/internal/ops/setup/hostadmin"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/internal/storage/placement/placementadmin"
	"signalbox.internal/node/internal/telemetry/audit/auditadmin"
	"signalbox.internal/node/internal/telemetry/diagnostics/supportadmin"
	"signalbox.internal/node/internal/telemetry/logstore/logadmin"
	"signalbox.internal/node/internal/telemetry/timeseries/timeseriesadmin"
	"signalbox.internal/node/internal/traffic/acme/acmeadmin"
	"signalbox.internal/node/upgrade"
	"signalbox.internal/odb/message"
)

// clusterRoutes returns the admin routes for observing and maintaining the cluster.
func (n *Node) clusterRoutes(env *endpoint.Env) []endpoint.Route {
	status := n.statusHandlers(env)
	return slices.Concat(
		logadmin.Handlers{Logs: n.logs}.Routes(),
		timeseriesadmin.Handlers{Figures: n.cluster.Figures}.Routes(),
		flowadmin.Handlers{Flow: n.flow.Flow}.Routes(),
		hostadmin.Handlers{}.Routes(),
		auditadmin.Handlers{}.Routes(),
		restartadmin.Handlers{Restarts: n.rolling}.Routes(),
		n.upgradeHandlers().Routes(),
		n.databaseHandlers().Routes(),
		nodeadmin.Handlers{
			Nodes:    n.cluster,
			Balancer: n.cluster,
			Buffers:  n.health,
			Sealer:   n.sealer,
		}.Routes(),
		acmeadmin.Handlers{Certificates: n.acme}.Routes(),
		gossipadmin.Handlers{
			Keys:   n.cluster.GossipKeys,
			Rotate: n.gossipSync.Rotate,
		}.Routes(),
		n.alertHandlers().Routes(),
		pauseadmin.Handlers{Pause: n.clusterPause()}.Routes(),
		backupadmin.Handlers{
			Backups:   n.archiver(),
			Schedules: n.backups,
		}.Routes(),
		status.Routes(),
		supportadmin.Handlers{
			Diagnosis: n.diagnosis,
			Cluster:   n.cluster,
			Status:    status,
			Logs:      n.logs,
			Messages:  n.messages,
			Settings:  n.diagnosis.Settings,
		}.Routes(),
	)
}

func (n *Node) upgradeHandlers() upgradeadmin.Handlers {
	return upgradeadmin.Handlers{
		Node: upgrade.API{
			Process:  n.opts.Upgrade,
			ODB:      n.store.Where,
			Health:   n.store.Health,
			Messages: n.running,
			Work:     n.workSummary,
		},
		Cluster: n.upgrades,
	}
}

func (n *Node) databaseHandlers() placementadmin.Handlers {
	return placementadmin.Handlers{
		ClusterName: n.cfg.Cluster,
		ODB:         n.place,
		Cluster:     n.cluster,
		Replicas:    n.group,
		Messages:    n.durable,
		Accept:      n.rejoin.Accept,
	}
}

func (n *Node) alertHandlers() alertadmin.Handlers {
	return alertadmin.Handlers{
		Alerts: n.alerts,
		Rules:  n.health.Rules,
	}
}

func (n *Node) clusterPause() resume.Manager {
	return resume.Manager{
		Store:         n.pauses(),
		Queues:        n.durable,
		Reconciler:    n.rec,
		Connections:   n.outgoing,
		Floating:      n.cfg.FloatingAddress != "",
		Now:           n.clock.Now,
		Subscriptions: n.topics.Subscriptions,
		JobStates:     n.store.JobStates,
		PauseJob:      n.store.PauseJob,
		Backups:       n.backups.List,
	}
}

func (n *Node) statusHandlers(env *endpoint.Env) statusadmin.Handlers {
	return statusadmin.Handlers{
		ClusterID:           n.authority.Cluster(),
		Cluster:             n.cluster,
		Events:              n.events,
		Metrics:             promhttp.HandlerFor(n.metrics, promhttp.HandlerOpts{}),
		Stats:               n.cluster.Stats,
		Connections:         n.cluster.Connections,
		Health:              n.health.Summary,
		Pause:               n.clusterPause().Summary,
		JobWarnings:         n.jobHandlers(env).Warnings,
		IntegrationWarnings: func(ctx context.Context) message.List { return n.integrations.Warnings(ctx, env.Running(), n.deployer) },
	}
}

func (n *Node) pauses() pause.Store {
	return pause.Store{
		Cursors: n.durable,
		Leases:  n.store,
	}
}
