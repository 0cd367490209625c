package cli_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/pgp/pgptest"
	"signalbox.internal/node/nodetest"
)

func TestPGPGuide(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	needPrograms(t, "bash")
	binary, err := exec.LookPath("signalbox") // provided by testscript
	if err != nil {
		t.Fatal(err)
	}
	dir, home := t.TempDir(), pgptest.New(t).Home
	nodetest.Up(t, binary, filepath.Join(dir, "signalbox-data"))
	out := typed(t, dir, strings.Replace(guideBlocks(t, "pgp.md", "sh"), "$(mktemp -d)", home, 1))
	for line := range strings.Lines(guideBlocks(t, "pgp.md", "")) {
		if want := strings.TrimSpace(line); !regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(want), "…", ".*")).MatchString(out) {
			t.Errorf("the output lacks %s:\n%s", want, out)
		}
	}
}
