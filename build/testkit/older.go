package testkit

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// buildCommit extracts the commit $1 into the folder $2, and builds it as $3 with the version of its release. Earlier
// commits need Go 1.26, because they misread SQLite with a later one.
const buildCommit = `set -e
git -C "$(git rev-parse --show-toplevel)" archive "$1" | tar -x -C "$2"
version="$(cat "$2/build/VERSION" 2>/dev/null || echo 0.0.0)+$(git rev-list --count "$1").g$(git rev-parse --short=7 "$1")"
CGO_ENABLED=0 GOEXPERIMENT= GOFLAGS= GOTOOLCHAIN=go1.26.4 go build -C "$2" -trimpath -gcflags=all=-dwarf=false -buildvcs=false \
	-ldflags "-s -w -X main.version=$version" -o "$3" ./node/cmd/signalbox`

// BinaryOf builds signalbox from an earlier commit and returns its path. In a clone without
// that commit, the test ends with [Missing].
func BinaryOf(tb testing.TB, commit string) string {
	tb.Helper()
	if out, err := exec.CommandContext(tb.Context(), "git", "cat-file", "-e", commit+"^{commit}").CombinedOutput(); err != nil {
		Missing(tb, "this clone lacks commit %s: %v: %s", commit, err, out)
	}
	UsesSources(tb)
	dir := tb.TempDir()
	binary := filepath.Join(dir, "signalbox-"+commit)
	if out, err := exec.CommandContext(tb.Context(), "sh", "-c", buildCommit, "sh", commit, dir, binary).CombinedOutput(); err != nil {
		tb.Fatalf("build commit %s: %v\n%s", commit, err, out)
	}
	return binary
}

// PreviousRelease is the commit of the only release that may run beside this one.
const PreviousRelease = "8f45da4"
