package clusterview

import (
	"context"
	"testing"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

func TestRescueUsesTheNewestReplica(t *testing.T) {
	t.Parallel()
	nodes := peertest.New(t, "behind", "newest")
	up := func() (time.Time, error) { return time.Time{}, nil }
	newest := New(Config{Self: Self{ID: "2"}, ODB: ODB{Health: up, Rescue: func(_ context.Context, dry bool) (placementapi.RescuedODB, error) {
		return placementapi.RescuedODB{Node: "newest", Saved: map[bool]string{false: "saved"}[dry]}, nil
	}}})
	nodes[1].Mux.HandleFunc("POST /rescue", peer.Take(newest.serveRescue))
	behind := New(Config{Self: Self{ID: "1"}, Nodes: nodes[0].Nodes, ODB: ODB{Health: up, Rescue: func(context.Context, bool) (placementapi.RescuedODB, error) {
		return placementapi.RescuedODB{}, odb.Errorf(odb.Conflict, "rescue", "", "%w", &raftgroup.NewerReplicaError{Nodes: []string{"newest"}})
	}}})
	for _, dry := range []bool{true, false} {
		if got, err := behind.RescueODB(t.Context(), "", dry); err != nil || got.Node != "newest" || (got.Saved == "") != dry {
			t.Errorf("dry run %v: got %+v, %v", dry, got, err)
		}
	}
	if _, err := behind.RescueODB(t.Context(), "1", false); err == nil {
		t.Error("a rescue that names a node was forwarded")
	}
}
