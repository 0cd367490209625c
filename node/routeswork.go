package node

import (
	"slices"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/runtime/jobs/jobadmin"
)

func (n *Node) workRoutes(env *endpoint.Env) []endpoint.Route {
	jobs := n.jobHandlers(env)
	return slices.Concat(
		jobs.Routes(),
	)
}

func (n *Node) jobHandlers(env *endpoint.Env) *jobadmin.Handlers {
	return &jobadmin.Handlers{
		Env:       env,
		Scheduler: n.schedule,
		Away:      n.odbAway,
	}
}
