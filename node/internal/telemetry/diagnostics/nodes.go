package diagnostics

import (
	"context"
	"errors"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
)

// Nodes asks the processes of all nodes. Any number of goroutines may use it.
type Nodes struct {
	Own   *Process
	Nodes *peer.Nodes
}

// path is where nodes ask each other.
const path = "/diagnosis"

// Handle answers the other nodes.
func (n *Nodes) Handle(mux *http.ServeMux) { mux.HandleFunc("POST "+path, peer.Take(n.Own.answer)) }

// Tell asks all nodes for one thing; who does not answer has an error.
func (n *Nodes) Tell(ctx context.Context, what string) []api.NodeText {
	ctx, cancel := context.WithTimeout(ctx, 5*peer.Patience)
	defer cancel()
	q := question{What: what}
	var out []api.NodeText
	for _, r := range peer.AskAll(ctx, n.Nodes, path, q, func(ctx context.Context) ([]byte, error) { return n.Own.answer(ctx, q) }) {
		one := api.NodeText{Node: r.Node.Name, Text: r.Answer}
		if r.Err != nil {
			one.Error = r.Err.Error()
		}
		out = append(out, one)
	}
	return out
}

// Profile makes a profile of a node, by name or id: one of [Profiles]. That of the processor
// takes as long as d says.
func (n *Nodes) Profile(ctx context.Context, node, kind string, d time.Duration) ([]byte, error) {
	v, ok := n.Nodes.View(node)
	if !ok {
		return nil, odb.Errorf(odb.NotFound, "collect profile", "", "node %s not found", node)
	}
	q := question{What: kind, Profile: true, For: d}
	if v.Local {
		return n.Own.answer(ctx, q)
	}
	ctx, cancel := context.WithTimeout(ctx, d+5*peer.Patience)
	defer cancel()
	var out []byte
	err := n.Nodes.Ask(ctx, v, path, q, &out)
	if refusal, ok := errors.AsType[*peer.Refusal](err); ok && refusal.Status == http.StatusConflict {
		return nil, odb.Errorf(odb.Conflict, "collect profile", "", "%s", refusal.Reason)
	}
	if err != nil {
		return nil, odb.Errorf(odb.Unavailable, "collect profile", "", "%s does not respond: %v", v.Name, err)
	}
	return out, nil
}
