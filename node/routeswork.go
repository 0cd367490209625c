package node

import (
	"context"
	"slices"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/importer/generatoradmin"
	"signalbox.internal/node/internal/integration/integrationadmin"
	"signalbox.internal/node/internal/ops/send/sendadmin"
	"signalbox.internal/node/internal/runtime/invocationadmin"
	"signalbox.internal/node/internal/runtime/jobs/jobadmin"
	"signalbox.internal/node/internal/runtime/outcomes/outcomeadmin"
	"signalbox.internal/node/internal/runtime/rehearse/trialadmin"
	"signalbox.internal/node/internal/runtime/state/stateadmin"
	"signalbox.internal/node/internal/runtime/workflow/workflowadmin"
	"signalbox.internal/node/internal/telemetry/messagelog/messageadmin"
	"signalbox.internal/node/internal/traffic/channel/channeladmin"
	"signalbox.internal/node/internal/traffic/failures/failureadmin"
	"signalbox.internal/node/internal/traffic/outgoing/connectionadmin"
	"signalbox.internal/node/internal/traffic/outgoing/deviceadmin"
	"signalbox.internal/node/internal/traffic/topics/topicadmin"
)

// workRoutes returns the admin routes for messages, jobs, workflows, integrations and their connections.
func (n *Node) workRoutes(env *endpoint.Env) []endpoint.Route {
	n.openInvocations()
	jobs := n.jobHandlers(env)
	workflows := workflowadmin.Handlers{
		Env:       env,
		Runner:    n.workflows,
		RedactRun: n.messages.RedactRun,
	}
	todoHandlers := n.todoHandlers(env, workflows)
	n.todo = todoHandlers.Sources
	return slices.Concat(
		jobs.Routes(),
		n.topicHandlers().Routes(),
		messageadmin.Handlers{
			Messages: n.messages,
			Cluster:  n.cluster,
		}.Routes(),
		failureadmin.Handlers{Failures: n.failures}.Routes(),
		deviceadmin.Handlers{
			Modbus:  n.channelView(),
			Browser: n.cluster,
			Sealer:  n.sealer,
			Target:  n.outgoing.Target,
		}.Routes(),
		channeladmin.Handlers{
			Channels:        n.channelView(),
			Messages:        n.messages,
			Services:        n.registry,
			Positions:       n.intake,
			RequireUpgraded: n.requireUpgraded,
			Consumers:       n.cluster.Consumers,
		}.Routes(),
		sendadmin.Handlers{
			Sender:     n.sender(),
			NoteSample: n.ledger.NoteSample,
		}.Routes(),
		generatoradmin.Handlers{}.Routes(),
		n.invocations.Routes(),
		n.integrationHandlers(env, jobs).Routes(),
		workflows.Routes(),
		todoHandlers.Routes(),
		outcomeadmin.Handlers{
			Store:     n.outcomes,
			Messages:  n.failures,
			Workflows: workflows,
		}.Routes(),
		stateadmin.Handlers{
			KeyValues:    n.state,
			Dictionaries: n.state,
			Changes:      n.changeWriter(env),
		}.Routes(),
		connectionadmin.Handlers{
			Tester:  n.cluster.Tester(n.outgoing),
			Pinger:  n.cluster,
			Changes: n.changeWriter(env),
		}.Routes(),
		n.consentRoutes(env),
		trialadmin.Handlers{Trials: n.trials()}.Routes(),
	)
}

func (n *Node) jobHandlers(env *endpoint.Env) *jobadmin.Handlers {
	return &jobadmin.Handlers{
		Env:             env,
		Scheduler:       n.schedule,
		Away:            n.odbAway,
		Decide:          n.schedule.Decide,
		RequireUpgraded: n.requireUpgraded,
	}
}

func (n *Node) openInvocations() {
	n.invocations = invocationadmin.New(invocationadmin.Config{
		Invoker:  n.invoker,
		Services: n.registry,
		Now:      n.clock.Now,
	})
	n.onClose(func() error {
		n.invocations.Close()
		return nil
	})
}

func (n *Node) integrationHandlers(env *endpoint.Env, jobs *jobadmin.Handlers) integrationadmin.Handlers {
	return integrationadmin.Handlers{
		Env:         env,
		Changes:     n.changeWriter(env),
		Inventory:   &n.integrations,
		Jobs:        jobs,
		Ledger:      n.ledger,
		Removals:    n.ledger,
		Approvals:   n.ledger,
		Failures:    n.failures,
		Redelivery:  n.redelivery(),
		Messages:    n.messages,
		Trials:      n.trials(),
		Controls:    n.pauses(),
		Consumers:   n.cluster.Consumers,
		Connections: n.cluster.Connections,
		Reconcile:   n.rec.Hint,
	}
}

func (n *Node) topicHandlers() topicadmin.Handlers {
	return topicadmin.Handlers{
		Topics:  n.topics,
		Queues:  n.durable,
		Purges:  n.purges(),
		Release: func(ctx context.Context, id string) error { return n.clusterPause().Release(ctx, id) },
	}
}
