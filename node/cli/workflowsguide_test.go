package cli_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

func TestWorkflowsGuide(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	needPrograms(t, "bash", "grep")
	binary, err := exec.LookPath("signalbox") // provided by testscript
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	nodetest.Up(t, binary, filepath.Join(dir, "signalbox-data"))
	out := typed(t, dir, guideBlocks(t, "workflows.md", "sh")+guideBlocks(t, "../reference/workflows.md", "sh")+guideBlocks(t, "workflow-changes.md", "sh"))
	out += typed(t, dir, guideBlocks(t, "../reference/workflow-patterns.md", "sh"))
	for _, want := range []string{`"started":true`, `"charged":`, "2 passed", "3 passed", `["paid A","paid B"]`} {
		if !strings.Contains(out, want) {
			t.Errorf("the output lacks %s:\n%s", want, out)
		}
	}
}
