package node

import "signalbox.internal/node/internal/endpoint"

func (n *Node) clusterRoutes(env *endpoint.Env) []endpoint.Route {
	return nil
}
