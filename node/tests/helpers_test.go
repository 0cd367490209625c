package tests_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
)

// awaitMembers waits until every node sees all of the nodes as up.
func awaitMembers(t *testing.T, nodes ...*nodetest.Node) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		for _, n := range nodes {
			if h := n.Health(); h.Up != len(nodes) {
				return fmt.Errorf("%s reports %s", n.Name, h)
			}
		}
		return nil
	})
}

// problemsExceptScheduler omits the problem that the scheduler reports once the ODB has
// been unavailable for a few seconds.
func problemsExceptScheduler(t *testing.T, n *nodetest.Node) []client.NodeProblem {
	t.Helper()
	problems, err := n.API.Problems(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(problems, func(p client.NodeProblem) bool { return p.Kind == "scheduler" })
}

// writeAtomically writes a file so that a watcher never sees it half written.
func writeAtomically(t *testing.T, path, text string) {
	t.Helper()
	staged := filepath.Join(t.TempDir(), "staged")
	if err := errors.Join(os.WriteFile(staged, []byte(text), 0o600), os.Rename(staged, path)); err != nil {
		t.Fatal(err)
	}
}

// serveHTTP runs a handler on loopback until the test ends and returns its URL.
func serveHTTP(t *testing.T, h http.Handler) string {
	t.Helper()
	srv := httptest.NewServer(h)
	t.Cleanup(srv.Close)
	return srv.URL
}
