package placement

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
)

// locationQuery is the request that a node sends to its peers when it cannot reach its ODB. It is also the
// response: a peer sets To if it knows that the ODB has moved away from the database From.
type locationQuery struct {
	From string `json:"from"`         // the location that the node cannot reach, without a password
	To   string `json:"to,omitempty"` // the encrypted DSN of the new location; empty if unknown
}

// Handle registers the HTTP route from which nodes that missed a move learn the ODB's new location.
// Those nodes cannot always read the location from the old database: it may be gone, and an
// abandoned Raft group has no quorum.
func (r Running) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST /odb/trail", peer.Take(func(_ context.Context, q locationQuery) (locationQuery, error) {
		current := r.Link.Where()
		_, moved := r.moves()[q.From]
		if _, outage := r.Link.Health(); outage != nil || !moved || address(current) == q.From {
			return q, nil
		}
		var err error
		q.To, err = r.seal(current)
		return q, err
	}))
}

// Locate asks the other nodes where the ODB has moved. It returns nil if no node knows a new
// location.
func (r Running) Locate(ctx context.Context) *odb.Moved {
	if r.Nodes == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	local := func(context.Context) (locationQuery, error) { return locationQuery{}, nil }
	for _, reply := range peer.AskAll(ctx, r.Nodes, "/odb/trail", locationQuery{From: address(r.Link.Where())}, local) {
		if reply.Err == nil && reply.Answer.To != "" {
			return &odb.Moved{To: "the location used by node " + reply.Node.Name, DSN: reply.Answer.To, By: "node " + reply.Node.Name, At: time.Now()}
		}
	}
	return nil
}
