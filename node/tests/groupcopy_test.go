package tests_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

// inUse waits until every node has its ODB in a place of a kind, and is level.
func inUse(t *testing.T, nodes []*nodetest.Node, kind string) {
	t.Helper()
	for _, n := range nodes {
		nodetest.Eventually(t, func() error {
			if s := status(t, n); s.ODB.Kind != kind || s.ODB.State != "up" || !s.Level {
				return fmt.Errorf("%s: %+v", n.Name, s.ODB)
			}
			return nil
		})
	}
}

// moveBusy moves the ODB by one node while another serves and is changed and a third one
// is off, which follows when it comes back.
func moveBusy(t *testing.T, nodes []*nodetest.Node, to, kind string, before func()) {
	t.Helper()
	if err := nodes[0].Stop(); err != nil {
		t.Fatal(err)
	}
	b := makeBusy(t, nodes[1], kind)
	b.more(t)
	if _, err := nodes[2].API.CopyODB(t.Context(), to, nil); err != nil {
		b.stop()
		t.Fatal(err)
	}
	b.more(t)
	b.end(t)
	path := "/" + kind
	nodes[1].Apply(nodetest.HelloAt(path))
	before()
	nodes[0] = nodetest.Start(t, nodetest.Options{Dir: nodes[0].Dir})
	inUse(t, nodes, kind)
	serveAll(t, nodes, path)
}

// The nodes of a cluster take the ODB over from a file, which is gone when one comes back,
// and give it back.
func TestCopyODBToNodes(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	dir := t.TempDir()
	old := filepath.Join(dir, "old.sqlite")
	nodes := trio(t, map[string]string{"network": "bench", "odb": "sqlite:" + old})
	moveBusy(t, nodes, "replicated", "replicated", func() {
		inUse(t, nodes[1:], "replicated")
		if err := os.Remove(old); err != nil {
			t.Fatal(err)
		}
	})
	moveBusy(t, nodes, "sqlite:"+filepath.Join(dir, "new.sqlite"), "sqlite", func() {})
}
