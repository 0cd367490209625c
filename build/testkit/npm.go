package testkit

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// NPM installs packages, each as NAME@VERSION, for one test. It returns their folder node_modules.
func NPM(tb testing.TB, packages ...string) string {
	tb.Helper()
	dir := tb.TempDir()
	args := append([]string{"install", "--prefix", dir, "--no-save", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund"}, packages...)
	if out, err := exec.CommandContext(tb.Context(), "npm", args...).CombinedOutput(); err != nil {
		Missing(tb, "npm install failed for %v: %v\n%s", packages, err, out)
	}
	return filepath.Join(dir, "node_modules")
}
