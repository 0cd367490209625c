package placement

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
)

// trail is the question of a node that cannot reach its ODB, and the answer of one whose
// ODB was there, too.
type trail struct {
	From string `json:"from"`         // without a password
	To   string `json:"to,omitempty"` // the sealed DSN of where it is now; empty: nobody knows better
}

// Handle has this node tell others where the ODB has gone while they were off: the database
// that it left may be no more, and a group that was left has no majority.
func (r Running) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST /odb/trail", peer.Take(func(_ context.Context, t trail) (trail, error) {
		now := r.Link.Where()
		_, left := r.moves()[t.From]
		if _, away := r.Link.Health(); away != nil || !left || address(now) == t.From {
			return t, nil
		}
		var err error
		t.To, err = r.seal(now)
		return t, err
	}))
}

// Seek asks the other nodes where the ODB has gone; nil when none knows better.
func (r Running) Seek(ctx context.Context) *odb.Moved {
	if r.Nodes == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	own := func(context.Context) (trail, error) { return trail{}, nil }
	for _, reply := range peer.AskAll(ctx, r.Nodes, "/odb/trail", trail{From: address(r.Link.Where())}, own) {
		if reply.Err == nil && reply.Answer.To != "" {
			return &odb.Moved{To: "the location used by node " + reply.Node.Name, DSN: reply.Answer.To, By: "node " + reply.Node.Name, At: time.Now()}
		}
	}
	return nil
}
