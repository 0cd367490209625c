//go:build unix

package integration_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
)

// Three files wait for a partner, while the node that has the first one continues, freezes or is killed.
func TestSharedFolderRunsInOrder(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	shared := t.TempDir()
	fleet := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: kittest.Binary(t), Nodes: 3, ODB: "replicated", Fixed: true, Settings: map[string]string{"file_roots": shared}})
	t.Cleanup(func() {
		if t.Failed() {
			fleet.TellLogs()
		}
	})
	first := fleet.Boxes[0]
	s := siteOf(t, &nodetest.Node{T: t, API: first.API, Info: node.Info{Dir: first.Dir, Control: first.Control, CA: first.CA, Token: first.Token}})
	s.becomes("the voters that may fail", "1", func() (any, error) {
		group, err := s.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
		return group.Spare, err
	})
	s.in = shared
	s.Apply(fmt.Sprintf("{kind: outgoing, name: shared, spec: {type: folder, folder: {root: %q}}}", shared))
	var down atomic.Bool
	var refused atomic.Int64
	partner := s.deployStock("ordered", func(string) int {
		if down.Load() {
			refused.Add(1)
			return http.StatusServiceUnavailable
		}
		return 0
	}, "connection: inbox, attempts: 1, backoff: 10ms", "connection: shared, attempts: 1000, backoff: 100ms")
	s.becomes("the elected consumer", "1", func() (any, error) {
		named, err := filepath.Glob(filepath.Join(shared, "work", ".*.consumer"))
		return len(named), err
	})

	delivered := 0
	outage := func(trouble func(consumer *nodetest.Box)) {
		down.Store(true)
		refused.Store(0)
		for range 3 {
			delivered++
			s.drop(fmt.Sprint(delivered, ".csv"), fmt.Sprintf("sku;qty\nA;%d\n", delivered))
		}
		testkit.Eventually(t, "the partner rejects requests", func() bool { return refused.Load() >= 3 })
		claims, err := filepath.Glob(filepath.Join(shared, "work", "*", "ordered", "*.csv"))
		s.must(err)
		if len(claims) != 1 {
			t.Fatalf("got the claimed files %q; want one", claims)
		}
		consumer := filepath.Base(filepath.Dir(filepath.Dir(claims[0])))
		trouble(fleet.Boxes[slices.IndexFunc(fleet.Boxes, func(b *nodetest.Box) bool { return b.Name == consumer })])
		down.Store(false)
		testkit.Succeeds(t, func() error {
			done, err := filepath.Glob(filepath.Join(shared, "done", "*", "*.csv"))
			if len(done) != delivered {
				left, _ := os.ReadDir(shared)
				return fmt.Errorf("got the processed files %q, %w, and %v; want %d", done, err, left, delivered)
			}
			return nil
		})
		s.equal("accepted", partner, numbered(delivered, "A=%d", " "))
	}
	outage(func(*nodetest.Box) {})
	var frozen *nodetest.Box
	outage(func(consumer *nodetest.Box) {
		frozen = consumer
		frozen.Freeze()
	})
	frozen.Thaw()
	outage((*nodetest.Box).Kill)
}
