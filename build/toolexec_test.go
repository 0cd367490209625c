package build_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// The linker in this test writes its last argument, so the output shows which run produced it.
// The cache has room for two such executables.
func TestLinkCache(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the script needs a POSIX shell")
	}
	dir := t.TempDir()
	linker, output := filepath.Join(dir, "link"), filepath.Join(dir, "a.out")
	if err := os.WriteFile(linker, []byte("#!/bin/sh\n[ \"$4\" != error ] && printf %1000s \"$4\" >\"$2\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct{ why, id, run, want string }{
		{"the first link", "a/b", "first", "first"},
		{"the same build ID", "a/b", "second", "first"},
		{"a failed link", "c/d", "error", ""},
		{"a failed link is not cached", "c/d", "third", "third"},
		{"two executables are retained", "a/b", "fourth", "first"},
		{"a third build ID", "e/f", "fifth", "fifth"},
		{"the least recently used one was evicted", "c/d", "sixth", "sixth"},
	} {
		_ = os.Remove(output)
		cmd := exec.CommandContext(t.Context(), "./toolexec.sh", linker, "-o", output, "-buildid="+step.id, step.run)
		cmd.Env = append(os.Environ(), "XDG_CACHE_HOME="+dir, "SIGNALBOX_LINK_CACHE_KB=2")
		err := cmd.Run()
		if got, _ := os.ReadFile(output); strings.TrimSpace(string(got)) != step.want || (err != nil) != (step.want == "") {
			t.Fatalf("%s: output %q, error %v; want %q", step.why, got, err, step.want)
		}
	}
}
