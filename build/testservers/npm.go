package testservers

import (
	"bytes"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

// npmScript installs the script in a folder of this package with its dependencies, and returns its path.
func npmScript(t testing.TB, folder, script string) string {
	t.Helper()
	root, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}").Output()
	if err != nil {
		t.Fatalf("find the repository: %v", err)
	}
	var output bytes.Buffer
	install := exec.CommandContext(t.Context(), filepath.Join(strings.TrimSpace(string(root)), "build", "testservers", "npm.sh"), folder, script)
	install.Stderr = &output
	path, err := install.Output()
	if err != nil {
		testkit.Missing(t, "cannot install the %s server from npm: %v\n%s", folder, err, &output)
	}
	return strings.TrimSpace(string(path))
}
