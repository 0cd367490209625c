package operations_test

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/placementapi"
)

// The survivor has moved, so the old pair knows no address of the rescued cluster. The pair has also
// admitted a node that the survivor never saw.
func TestRescuedClusterStopsRemovedHosts(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	ctx, survivor := t.Context(), nodetest.Start(t, nodetest.Options{Settings: map[string]string{"network": "bench", "odb": "replicated"}})
	var lost []*nodetest.Node
	for _, name := range []string{"a", "b"} {
		lost = append(lost, nodetest.Join(t, name, survivor.JoinToken(joinapi.CreateJoinToken{}).Token, map[string]string{"control": testkit.Address(t)}))
	}
	testkit.Eventually(t, "three voters", func() bool {
		g, err := survivor.API.Call(ctx, placementapi.ShowODBGroup, wire.None{})
		return err == nil && g.Spare == 1
	})
	stop(t, survivor)
	stop(t, nodetest.Join(t, "late", lost[0].JoinToken(joinapi.CreateJoinToken{}).Token))
	stop(t, lost[0])
	stop(t, lost[1])
	kittest.Must(raftgroup.ForceRecoveryStopped(ctx, raftgroup.StoppedRescue{Dir: survivor.Dir, DSN: "replicated", Log: slog.New(slog.DiscardHandler)}))(t)
	survivor = nodetest.Start(t, nodetest.Options{Dir: survivor.Dir})
	for _, n := range lost {
		testkit.Succeeds(t, func() error { return survivor.API.Do(ctx, nodeapi.RemoveNode, wire.Name{Name: n.Name}) })
	}
	for _, n := range lost {
		began := time.Now()
		running, err := nodetest.TryStart(t, nodetest.Options{Dir: n.Dir})
		if err == nil && time.Since(began) > 3*time.Second && !testkit.In(testkit.Bench) { // a busy machine can delay the notice
			t.Log("the notice arrived after the start")
			err = running.Ended(testkit.Patience)
		}
		if !errors.Is(err, node.ErrRemoved) {
			t.Fatalf("start of %s: got %v, want the removal", n.Name, err)
		}
	}
	await(t, survivor, func(h healthapi.ClusterHealth) error {
		if !slices.ContainsFunc(h.Findings, func(f healthapi.Finding) bool { return f.Message == "A removed host is running." && !f.NoAlert }) {
			return fmt.Errorf("the removed hosts are not in %+v", h.Findings)
		}
		return nil
	})
}

// The leader is removed last, when it is the only voter or about to become it.
func TestConsecutiveRemovalsRetainTheQuorum(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	for _, state := range []string{"running", "stopped", "absent"} {
		t.Run("third node "+state, func(t *testing.T) {
			t.Parallel()
			ctx, leader := t.Context(), nodetest.Start(t, nodetest.Options{Settings: map[string]string{"network": "bench", "odb": "replicated"}})
			token := leader.JoinToken(joinapi.CreateJoinToken{Uses: 2}).Token
			survivor := nodetest.Join(t, "survivor", token)
			if state != "absent" {
				third := nodetest.Join(t, "third", token)
				testkit.Eventually(t, "three voters", func() bool {
					g, err := survivor.API.Call(ctx, placementapi.ShowODBGroup, wire.None{})
					return err == nil && g.Spare == 1
				})
				if state == "stopped" {
					stop(t, third)
					if err := survivor.API.Do(ctx, nodeapi.RemoveNode, wire.Name{Name: leader.Name}); err == nil || !strings.Contains(err.Error(), "quorum") {
						t.Fatalf("got %v, want a rejection", err)
					}
				}
				testkit.Succeeds(t, func() error { return survivor.API.Do(ctx, nodeapi.RemoveNode, wire.Name{Name: third.Name}) })
			}
			testkit.Succeeds(t, func() error { return survivor.API.Do(ctx, nodeapi.RemoveNode, wire.Name{Name: leader.Name}) })
			if err := leader.Ended(testkit.Patience); !errors.Is(err, node.ErrRemoved) {
				t.Fatalf("the leader exited with %v", err)
			}
			survivor.JoinToken(joinapi.CreateJoinToken{}) // a write
		})
	}
}
