package tests_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/placementapi"
)

// whole waits until a node sees a group in which one more may fail.
func whole(t *testing.T, n *nodetest.Node) {
	t.Helper()
	nodetest.Eventually(t, func() error {
		g, err := n.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
		if err == nil && (!g.Majority || g.Spare != 1 || len(g.Members) != 3) {
			err = fmt.Errorf("%s sees %+v", n.Name, g)
		}
		return err
	})
}

// Two of three nodes that keep the ODB are lost. The last one says so, serves on, and goes on
// with what it has when it is told to; one that comes back with its old folder follows it.
func TestLostMajority(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	nodes := trio(t, map[string]string{"network": "bench", "odb": "replicated"})
	for _, n := range nodes {
		whole(t, n)
	}
	last := nodes[2]
	_, err := last.API.Call(t.Context(), placementapi.RescueODBOp, wire.WithBody(placementapi.RescueODB{Node: last.Name}))
	if p, ok := errors.AsType[*api.Problem](err); !ok || p.Code != api.CodeConflict {
		t.Errorf("rescued while there is a majority: %v", err)
	}
	serveAll(t, nodes, "/hello")
	nodetest.Eventually(t, func() error { // it has other ports when it comes back
		text, err := os.ReadFile(filepath.Join(nodes[0].Dir, datadir.Members))
		if err == nil && !bytes.Contains(text, []byte(last.ControlAddress())) {
			err = fmt.Errorf("%s does not keep where %s is", nodes[0].Name, last.Name)
		}
		return err
	})
	for _, n := range nodes[:2] {
		if err := n.Stop(); err != nil {
			t.Fatal(err)
		}
	}
	nodetest.Eventually(t, func() error {
		s := status(t, last)
		if g := s.ODBGroup; g == nil || g.Majority || g.Leader != "" || len(g.Members) != 3 || s.ODB.State != "down" {
			return fmt.Errorf("it sees %+v, %+v", g, s.ODB)
		}
		return nil
	})
	serveAll(t, nodes[2:], "/hello")

	for _, dry := range []bool{true, false} {
		done, err := last.API.Call(t.Context(), placementapi.RescueODBOp, wire.WithBody(placementapi.RescueODB{Node: last.Name, DryRun: dry}))
		if err != nil || len(done.Lost) != 2 || len(done.Follow) != 0 || done.Newest.IsZero() || (done.Saved == "") != dry {
			t.Fatalf("dry %v: %+v, %v", dry, done, err)
		}
		if !slices.IsSorted(done.Lost) {
			t.Errorf("dry %v: the lost nodes %v are not sorted", dry, done.Lost)
		}
	}
	last.Apply(nodetest.HelloAt("/alone"))
	back := nodetest.Start(t, nodetest.Options{Dir: nodes[0].Dir})
	nodetest.Eventually(t, func() error {
		if s := status(t, back); s.ODB.State != "up" || !s.Level {
			return fmt.Errorf("%s has the ODB %+v", back.Name, s.ODB)
		}
		return nil
	})
	serveAll(t, []*nodetest.Node{last, back}, "/alone")

	if err := last.API.Do(t.Context(), nodeapi.RemoveNode, wire.Name{Name: back.Name}); err != nil {
		t.Fatal(err)
	}
	if err := back.Ended(testkit.Patience); !errors.Is(err, member.ErrRemoved) {
		t.Errorf("a node that was removed ends with %v", err)
	}
}
