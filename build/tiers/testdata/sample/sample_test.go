// Package sample has tests with every outcome, for the tests of the runner.
package sample

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

// failOnce fails the first run of a test only.
func failOnce(t *testing.T, message string) {
	mark := filepath.Join(os.Getenv("SAMPLE_STATE"), strings.ReplaceAll(t.Name(), "/", "_"))
	if f, err := os.OpenFile(mark, os.O_CREATE|os.O_EXCL, 0o600); err == nil {
		f.Close()
		t.Error(message)
	}
}

func TestPasses(t *testing.T) { t.Log("output of a passing test") }

func TestAlwaysFails(t *testing.T) {
	testkit.AllowRerun(t, "a server")
	t.Error("wrong every time")
}

func TestFlaky(t *testing.T) {
	testkit.AllowRerun(t, "a server")
	t.Run("case", func(t *testing.T) { failOnce(t, "wrong the first time") })
}

func TestLedger(t *testing.T) {
	testkit.AllowRerun(t, "a server")
	testkit.NoRerun(t)
	t.Run("case", func(t *testing.T) { failOnce(t, "a write was lost") })
}

func TestChildPanics(t *testing.T) { failOnce(t, "stderr of the node: panic: nil map") }

func TestRace(t *testing.T) {
	fmt.Println("WARNING: DATA RACE")
	failOnce(t, "race detected during execution of test")
}

func TestNoServer(t *testing.T) { testkit.Missing(t, "no %s here", "PostgreSQL") }

func TestLong(t *testing.T) { testkit.Needs(t, testkit.Chaos) }

func TestUnit(t *testing.T) { failOnce(t, "wrong the first time") }

func onServer(t *testing.T) {
	testkit.AllowRerun(t, "a server")
	t.Run("case", func(t *testing.T) { failOnce(t, "wrong the first time") })
}

func TestServerFails(t *testing.T) {
	t.Run("server", onServer)
	t.Run("embedded", func(*testing.T) {})
}

func TestBothFail(t *testing.T) {
	t.Run("server", onServer)
	t.Run("embedded", func(t *testing.T) { failOnce(t, "wrong the first time") })
}
