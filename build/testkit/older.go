package testkit

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// BinaryOf builds signalbox from an earlier commit and returns its path. In a clone without
// that commit, the test ends with [Missing].
func BinaryOf(tb testing.TB, commit string) string {
	tb.Helper()
	if out, err := exec.CommandContext(tb.Context(), "git", "cat-file", "-e", commit+"^{commit}").CombinedOutput(); err != nil {
		Missing(tb, "this clone lacks commit %s: %v: %s", commit, err, out)
	}
	dir := tb.TempDir()
	binary := filepath.Join(dir, "signalbox-"+commit)
	const script = `git -C "$(git rev-parse --show-toplevel)" archive "$1" | tar -x -C "$2"`
	extract := exec.CommandContext(tb.Context(), "sh", "-c", script, "sh", commit, dir)
	build := Go(tb, "build", "-C", dir, "-trimpath", "-o", binary, "./node/cmd/signalbox")
	for _, cmd := range []*exec.Cmd{extract, build} {
		if out, err := cmd.CombinedOutput(); err != nil {
			tb.Fatalf("%s: %v\n%s", cmd, err, out)
		}
	}
	return binary
}
