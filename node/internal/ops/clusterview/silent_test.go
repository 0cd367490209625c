package clusterview

import (
	"context"
	"net/http"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/wire/statusapi"
)

// Gossip reports every node as up; the response to a direct request decides.
func TestStaleGossip(t *testing.T) {
	t.Parallel()
	nodes := peertest.New(t, "self", "healthy", "starting", "killed", "broken")
	nodes[1].Mux.HandleFunc("GET /hello", peer.Tell(func(context.Context) hello { return hello{ODB: odbUp} }))
	nodes[2].Mux.HandleFunc("GET /hello", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) })
	nodes[3].Address = testkit.Address(t)
	nodes[4].Mux.HandleFunc("GET /hello", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	c := New(Config{Nodes: nodes[0].Nodes, Leader: func() (string, int64) { return "", 0 }})
	ask := func() []peer.Reply[hello] {
		return c.askHello(t.Context(), func() hello { return hello{ODB: odbUp} })
	}
	replies := ask()
	if got, _, _ := count(replies, 0); got != (statusapi.NodeCounts{Up: 3, Down: 1, Unknown: 1}) {
		t.Errorf("the nodes are counted as %+v", got)
	}
	killed := c.describe(replies[3])
	if killed.State != string(cluster.Down) || killed.Ready || killed.Since.IsZero() || !c.describe(ask()[3]).Since.Equal(killed.Since) {
		t.Errorf("the killed node is shown as %+v, or its time changes between requests", killed)
	}
}
