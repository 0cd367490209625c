package node

import (
	"context"
	"net/http"

	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/ops/send"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

// sender can be called before its parts are built.
func (n *Node) sender() send.Sender {
	return send.Sender{
		Node:      n.cfg.Name,
		Nodes:     n.peers,
		Running:   func() *odb.Snapshot { return n.rec.Snapshot() },
		Traffic:   http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { n.balancer.ServeHTTP(w, r) }),
		Route:     func(r *http.Request) string { return n.channels.Find(r) },
		Files:     func(name string) (file.System, func(), error) { return n.outgoing.Files(name) },
		Publish:   n.topics.Publish,
		Consumers: func(ctx context.Context) channelapi.Consumers { return n.cluster.Consumers(ctx) },
	}
}
