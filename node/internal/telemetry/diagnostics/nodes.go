package diagnostics

import (
	"context"
	"errors"
	"net/http"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/supportapi"
	"signalbox.internal/odb"
)

// Nodes collects diagnostics from the cluster's nodes. It is safe for concurrent use.
type Nodes struct {
	Local *Process
	Nodes *peer.Nodes
}

// peerPath is the route at which a node serves its reports and profiles to other nodes.
const peerPath = "/diagnosis"

// Handle registers the routes that other nodes call.
func (n *Nodes) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST "+peerPath, peer.Take(n.Local.collect))
	mux.HandleFunc("GET "+settingsPath, peer.Tell(n.Local.settings))
}

// CollectReports collects a diagnostic report from every node. kind is [System], [Metrics] or [Goroutines]. The
// entry of a node that does not respond has an error.
func (n *Nodes) CollectReports(ctx context.Context, kind string) []supportapi.NodeText {
	ctx, cancel := context.WithTimeout(ctx, 5*peer.Patience)
	defer cancel()
	q := request{What: kind}
	var out []supportapi.NodeText
	for _, r := range peer.AskAll(ctx, n.Nodes, peerPath, q, func(ctx context.Context) ([]byte, error) { return n.Local.collect(ctx, q) }) {
		one := supportapi.NodeText{Node: r.Node.Name, Text: r.Answer}
		if r.Err != nil {
			one.Error = r.Err.Error()
		}
		out = append(out, one)
	}
	return out
}

// Profile collects a pprof profile from the node with the given name or ID. kind is one of [Profiles],
// and d is the duration of a CPU profile.
func (n *Nodes) Profile(ctx context.Context, node, kind string, d time.Duration) ([]byte, error) {
	v, ok := n.Nodes.View(node)
	if !ok {
		return nil, odb.Errorf(odb.NotFound, "collect profile", "", "node %s not found", node)
	}
	q := request{What: kind, Profile: true, Duration: d}
	if v.Local {
		return n.Local.collect(ctx, q)
	}
	ctx, cancel := context.WithTimeout(ctx, d+5*peer.Patience)
	defer cancel()
	var out []byte
	err := n.Nodes.Ask(ctx, v, peerPath, q, &out)
	if rejection, ok := errors.AsType[*peer.Refusal](err); ok && rejection.Status == http.StatusConflict {
		return nil, odb.Errorf(odb.Conflict, "collect profile", "", "%s", rejection.Reason)
	}
	if err != nil {
		return nil, odb.Errorf(odb.Unavailable, "collect profile", "", "%s does not respond: %v", v.Name, err)
	}
	return out, nil
}
