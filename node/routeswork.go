package node

import (
	"slices"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/importer/generatoradmin"
	"signalbox.internal/node/internal/runtime/jobs/jobadmin"
	"signalbox.internal/node/internal/telemetry/messagelog/messageadmin"
	"signalbox.internal/node/internal/traffic/channel/channeladmin"
	"signalbox.internal/node/internal/traffic/outgoing/deviceadmin"
	"signalbox.internal/node/internal/traffic/topics/topicadmin"
)

func (n *Node) workRoutes(env *endpoint.Env) []endpoint.Route {
	jobs := n.jobHandlers(env)
	return slices.Concat(
		jobs.Routes(),
		topicadmin.Handlers{
			Topics: n.topics,
			Queues: n.durable,
		}.Routes(),
		messageadmin.Handlers{
			Messages: n.messages,
			Cluster:  n.cluster,
		}.Routes(),
		deviceadmin.Handlers{
			Modbus:  n.channelView(),
			Browser: n.cluster,
			Sealer:  n.sealer,
			Target:  n.outgoing.Target,
		}.Routes(),
		channeladmin.Handlers{
			Channels:  n.channelView(),
			Messages:  n.messages,
			Services:  n.registry,
			Consumers: n.cluster.Consumers,
		}.Routes(),
		generatoradmin.Handlers{}.Routes(),
	)
}

func (n *Node) jobHandlers(env *endpoint.Env) *jobadmin.Handlers {
	return &jobadmin.Handlers{
		Env:       env,
		Scheduler: n.schedule,
		Away:      n.odbAway,
	}
}
