package testkit

import (
	"os"
	"os/exec"
	"runtime/debug"
	"slices"
	"testing"
)

// Go returns a go command that ends with the test. It compiles as the node is built, without
// cgo and the race detector, so that the build cache has all but what the test adds, and does
// not vet, for which it would look at all that is imported.
func Go(tb testing.TB, args ...string) *exec.Cmd {
	tb.Helper()
	UsesSources(tb)
	flags := os.Getenv("GOFLAGS") + " -vet=off -buildvcs=false"
	if builtWith("-trimpath") {
		flags += " -trimpath"
	}
	cmd := exec.CommandContext(tb.Context(), "go", args...)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOEXPERIMENT=", "GOFLAGS="+flags)
	return cmd
}

// Race reports whether the test runs under the race detector, which makes sync.Pool drop items
// and so changes how much memory code allocates.
func Race() bool { return builtWith("-race") }

func builtWith(flag string) bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: flag, Value: "true"})
}
