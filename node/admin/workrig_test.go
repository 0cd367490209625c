package admin_test

import (
	"context"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/importer/generatoradmin"
	"signalbox.internal/node/internal/integration/integrationadmin"
	"signalbox.internal/node/internal/integration/inventory"
	"signalbox.internal/node/internal/runtime/invocationadmin"
	"signalbox.internal/node/internal/runtime/jobs/jobadmin"
	"signalbox.internal/node/internal/runtime/outcomes/outcomeadmin"
	"signalbox.internal/node/internal/runtime/rehearse/trialadmin"
	"signalbox.internal/node/internal/runtime/state/stateadmin"
	"signalbox.internal/node/internal/runtime/workflow/workflowadmin"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/internal/telemetry/messagelog/messageadmin"
	"signalbox.internal/node/internal/traffic/channel/channeladmin"
	"signalbox.internal/node/internal/traffic/failures/failureadmin"
	"signalbox.internal/node/internal/traffic/outgoing/connectionadmin"
	"signalbox.internal/node/internal/traffic/outgoing/deviceadmin"
	"signalbox.internal/node/internal/traffic/topics/topicadmin"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/workflowapi"
)

func workRoutes(cfg parts) []endpoint.Route {
	jobs := jobHandlers(cfg)
	workflows := workflowadmin.Handlers{
		Env:       cfg.Env,
		Runner:    noWorkflows{},
		RedactRun: func(*workflowapi.WorkflowRunDetail, content.Permission) {},
	}
	return slices.Concat(
		jobs.Routes(),
		topicadmin.Handlers{
			Topics:  noTopics{},
			Queues:  noTopics{},
			Purges:  noTopics{},
			Release: func(context.Context, string) error { return nil },
		}.Routes(),
		messageadmin.Handlers{
			Messages: messages{},
			Cluster:  cfg.box,
		}.Routes(),
		failureadmin.Handlers{Failures: messages{}}.Routes(),
		deviceadmin.Handlers{
			Modbus:  noDevices{},
			Browser: noDevices{},
			Sealer:  cfg.box.sealer,
			Target:  echoObjects{}.Target,
		}.Routes(),
		channeladmin.Handlers{
			Channels:  echoObjects{},
			Messages:  messages{},
			Services:  cfg.box.registry,
			Consumers: noConsumers,
		}.Routes(),
		generatoradmin.Handlers{}.Routes(),
		invocationadmin.New(invocationadmin.Config{
			Invoker:  cfg.box.invoker,
			Services: cfg.box.registry,
			Now:      cfg.Env.Now,
		}).Routes(),
		integrationHandlers(cfg, jobs).Routes(),
		workflows.Routes(),
		outcomeadmin.Handlers{
			Store:     noOutcomes{},
			Messages:  messages{},
			Workflows: workflows,
		}.Routes(),
		stateadmin.Handlers{
			KeyValues:    &keyValues{},
			Dictionaries: theDictionaries(),
			Changes:      changeWriter(cfg),
		}.Routes(),
		connectionadmin.Handlers{
			Tester:  echoObjects{},
			Pinger:  cfg.box,
			Changes: changeWriter(cfg),
		}.Routes(),
		trialadmin.Handlers{Trials: trials{}}.Routes(),
	)
}

func jobHandlers(cfg parts) *jobadmin.Handlers {
	return &jobadmin.Handlers{
		Env:       cfg.Env,
		Scheduler: cfg.Scheduler,
		Away:      cfg.Away,
	}
}

func noConsumers(context.Context) channelapi.Consumers {
	return channelapi.Consumers{Channels: []channelapi.ChannelSummary{}, Coverage: api.Coverage{Missing: []string{}}}
}

func integrationHandlers(cfg parts, jobs *jobadmin.Handlers) integrationadmin.Handlers {
	changes := changeWriter(cfg)
	changes.Code.RequireUpgraded = cfg.RequireUpgraded
	return integrationadmin.Handlers{
		Env:       cfg.Env,
		Changes:   changes,
		Inventory: new(inventory.Cache),
		Jobs:      jobs,
		Ledger:    noRuns{},
		Messages:  messages{},
		Trials:    trials{},
		Controls: pause.Store{
			Cursors: cfg.Credentials,
			Leases:  cfg.Store,
		},
		Consumers: noConsumers,
		Reconcile: func() {},
	}
}

func (b *box) NodesWithDetails(ctx context.Context, _ content.Permission) []nodeapi.Node {
	return b.Nodes(ctx)
}
