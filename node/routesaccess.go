package node

import "signalbox.internal/node/internal/endpoint"

func (n *Node) accessRoutes(env *endpoint.Env) []endpoint.Route {
	return nil
}
