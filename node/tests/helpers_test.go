package tests_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
)

// problemsExceptScheduler omits the problem that the scheduler reports once the ODB has
// been unavailable for a few seconds.
func problemsExceptScheduler(t *testing.T, n *nodetest.Node) []statusapi.NodeProblem {
	t.Helper()
	problems, err := n.API.List(t.Context(), statusapi.ListProblems, wire.None{})
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(problems, func(p statusapi.NodeProblem) bool { return p.Kind == "scheduler" })
}

// writeAtomically writes a file so that a watcher never sees it half written.
func writeAtomically(t *testing.T, path, text string) {
	t.Helper()
	staged := filepath.Join(t.TempDir(), "staged")
	if err := errors.Join(os.WriteFile(staged, []byte(text), 0o600), os.Rename(staged, path)); err != nil {
		t.Fatal(err)
	}
}
