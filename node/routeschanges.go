package node

import "signalbox.internal/node/internal/endpoint"

func (n *Node) changesRoutes(env *endpoint.Env) []endpoint.Route {
	return nil
}
