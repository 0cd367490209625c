package admin_test

import (
	"context"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/inventory"
	"signalbox.internal/node/internal/ops/alerts/alertadmin"
	"signalbox.internal/node/internal/ops/backup/backupadmin"
	"signalbox.internal/node/internal/ops/clusterview/nodeadmin"
	"signalbox.internal/node/internal/ops/clusterview/statusadmin"
	"signalbox.internal/node/internal/ops/flowmap/flowadmin"
	"signalbox.internal/node/internal/ops/keysync/gossipadmin"
	"signalbox.internal/node/internal/ops/resume/pauseadmin"
	"signalbox.internal/node/internal/ops/rolling/restartadmin"
	"signalbox.internal/node/internal/ops/rolling/upgradeadmin"
	"signalbox.internal/node/internal/ops/setup/hostadmin"
	"signalbox.internal/node/internal/storage/placement/placementadmin"
	"signalbox.internal/node/internal/telemetry/audit/auditadmin"
	"signalbox.internal/node/internal/telemetry/diagnostics/supportadmin"
	"signalbox.internal/node/internal/telemetry/logstore/logadmin"
	"signalbox.internal/node/internal/telemetry/timeseries/timeseriesadmin"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/flowapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/pauseapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

func clusterRoutes(cfg parts) []endpoint.Route {
	status := statusHandlers(cfg)
	return slices.Concat(
		logadmin.Handlers{Logs: cfg.box}.Routes(),
		timeseriesadmin.Handlers{Figures: cfg.box.figuresRange}.Routes(),
		flowadmin.Handlers{Flow: emptyFlow}.Routes(),
		hostadmin.Handlers{}.Routes(),
		auditadmin.Handlers{}.Routes(),
		restartadmin.Handlers{Restarts: cfg.box}.Routes(),
		upgradeadmin.Handlers{
			Node:    cfg.Upgrades,
			Cluster: cfg.ClusterUpgrades,
		}.Routes(),
		placementadmin.Handlers{
			ClusterName: "test",
			ODB:         cfg.box,
			Cluster:     cfg.box,
			Replicas:    cfg.box,
			Messages:    noStoredMessages{},
			Accept:      cfg.AcceptODB,
		}.Routes(),
		nodeadmin.Handlers{
			Nodes:    cfg.box,
			Balancer: cfg.box,
			Buffers:  goodHealth{},
			Sealer:   cfg.box.sealer,
		}.Routes(),
		gossipadmin.Handlers{
			Keys:   cfg.box.GossipKeys,
			Rotate: cfg.box.rotateGossipKeys,
		}.Routes(),
		alertadmin.Handlers{Alerts: echoAlerts{}, Rules: goodHealth{}.Rules}.Routes(),
		pauseadmin.Handlers{Pause: notPaused{}}.Routes(),
		backupadmin.Handlers{
			Backups:   cfg.Backups,
			Schedules: cfg.BackupSchedules,
		}.Routes(),
		status.Routes(),
		supportadmin.Handlers{
			Diagnosis: cfg.box,
			Cluster:   cfg.box,
			Status:    status,
			Logs:      cfg.box,
			Messages:  messages{},
			Settings:  cfg.box.NodeSettings,
		}.Routes(),
	)
}

func emptyFlow(context.Context) flowapi.Flow {
	return flowapi.Flow{Nodes: []flowapi.FlowNode{}, Edges: []flowapi.FlowEdge{}, Coverage: api.Coverage{Missing: []string{}}}
}

// noStoredMessages is an ODB without encrypted messages.
type noStoredMessages struct{ placementadmin.Messages }

func (noStoredMessages) Check(context.Context, *odb.CheckReport) {}

func (noStoredMessages) Prune(context.Context) (int, error) { return 0, nil }

// goodHealth is a health model without rules, findings or buffered readings.
type goodHealth struct{ nodeadmin.Buffers }

func (goodHealth) Summary(context.Context) healthapi.ClusterHealth {
	return healthapi.ClusterHealth{State: healthapi.HealthOK, Findings: []healthapi.Finding{}}
}

func (goodHealth) Rules() []alertapi.AlertRule { return []alertapi.AlertRule{} }

func (goodHealth) RecordBuffers(context.Context, odb.Leases, string) ([]string, error) {
	return nil, nil
}

// notPaused is a cluster that is running.
type notPaused struct{ pauseadmin.Pause }

func (notPaused) Summary() *pauseapi.ClusterPause { return nil }

func (notPaused) Review(context.Context) pauseapi.ClusterPause { return pauseapi.ClusterPause{} }

func (notPaused) Resume(context.Context, pauseapi.ResumeCluster) error { return nil }

func (notPaused) Decide(context.Context, pauseapi.RestoreDecision) (pauseapi.RestoreDecided, error) {
	return pauseapi.RestoreDecided{}, nil
}

func statusHandlers(cfg parts) statusadmin.Handlers {
	return statusadmin.Handlers{
		Cluster:     cfg.box,
		Events:      cfg.Events,
		Metrics:     cfg.Metrics,
		Stats:       cfg.Stats,
		Connections: cfg.box.Connections,
		Health:      goodHealth{}.Summary,
		Pause:       notPaused{}.Summary,
		JobWarnings: jobHandlers(cfg).Warnings,
		IntegrationWarnings: func(ctx context.Context) message.List {
			return new(inventory.Cache).Warnings(ctx, cfg.Env.Running(), cfg.box)
		},
	}
}
