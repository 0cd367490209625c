package cli_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

// The commands of these pages work as typed beside a node that was just started, also with the demo on it.
func TestPages(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	needPrograms(t, "bash")
	binary, err := exec.LookPath("signalbox") // made by testscript
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	nodetest.Up(t, binary, filepath.Join(dir, "signalbox-data"), "--demo")
	for name, answers := range map[string][]string{
		"../reference/connections/folder.md": {`{"orders":2,"total":"39.80"}`},
		"scheduler.md": {
			"2035-03-24 02:30:00 +01:00", "2035-03-25 03:00:00 +02:00  clocks go forward: 02:30 does not exist, so the run moves to 03:00", `{"counted":1000,`,
			"Job nightly did not exist yet", "job sheep is paused until", "job sheep runs next at", "runs would be scheduled", "all jobs are paused",
		},
	} {
		page, err := os.ReadFile("../../docs/tasks/" + name)
		if err != nil {
			t.Fatal(err)
		}
		var commands strings.Builder
		for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(string(page), -1) {
			commands.WriteString(block[1])
		}
		out := typed(t, dir, commands.String())
		for _, want := range answers {
			if !strings.Contains(out, want) {
				t.Errorf("%s: the answers lack %q:\n%s", name, want, out)
			}
		}
	}
}
