package node

import "signalbox.internal/node/internal/endpoint"

func (n *Node) workRoutes(env *endpoint.Env) []endpoint.Route {
	return nil
}
