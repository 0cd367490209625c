package tests_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/nodetest"
)

// withoutProtocols is the last commit that had only HTTP, SQL and folder connectors.
const withoutProtocols = "2fbc707d"

// TestProtocolFootprint measures what the other connectors add to the stripped binary and to a
// node that has just started.
func TestProtocolFootprint(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -ldflags=-s")
	measure := func(commit string) (size, rss float64) {
		binary, dir := testkit.BinaryOf(t, commit), filepath.Join(t.TempDir(), "data")
		stat, err := os.Stat(binary)
		if err != nil {
			t.Fatal(err)
		}
		nodetest.Up(t, binary, dir)
		var info struct{ PID int }
		if text, err := os.ReadFile(filepath.Join(dir, datadir.Info)); err != nil || json.Unmarshal(text, &info) != nil {
			t.Fatalf("read the node's PID from %q: %v", text, err)
		}
		return float64(stat.Size()) / 1e6, procMegabytes(t, info.PID, "VmRSS")
	}
	oldSize, oldRSS := measure(withoutProtocols)
	size, rss := measure("HEAD")
	t.Logf("binary %.1f MB, from %.1f MB; RSS %.1f MB, from %.1f MB", size, oldSize, rss, oldRSS)
	if size-oldSize > 18 || rss-oldRSS > 10 {
		t.Error("the connectors may add at most 18 MB to the binary and 10 MB to the RSS")
	}
}
