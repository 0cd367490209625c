package tests_test

import (
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
)

// TestBinarySize requires that the stripped binary, without the console, is smaller than 120 MB.
func TestBinarySize(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	binary := filepath.Join(t.TempDir(), "signalbox")
	build := testkit.Go(t, "build", "-trimpath", "-ldflags=-s -w", "-o", binary, "signalbox.internal/node/cmd/signalbox")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", build, err, out)
	}
	stat, err := os.Stat(binary)
	if err != nil {
		t.Fatal(err)
	}
	testkit.Report(t, testkit.Measured("stripped binary", float64(stat.Size())/1e6, "MB").Under(120))
}
