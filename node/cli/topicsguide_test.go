package cli_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

func TestTopicsGuide(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	needPrograms(t, "bash", "curl")
	binary, err := exec.LookPath("signalbox") // provided by testscript
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	p := nodetest.Up(t, binary, filepath.Join(dir, "signalbox-data"))
	here := strings.NewReplacer("http://127.0.0.1:11223", p.Traffic)
	blocks := func(language string) string {
		return guideBlocks(t, "topics.md", language) + guideBlocks(t, "async-requests.md", language) + guideBlocks(t, "../reference/topics.md", language)
	}
	out := typed(t, dir, here.Replace(blocks("sh")))
	rest := out
	for line := range strings.Lines(blocks("")) {
		want := strings.TrimSpace(line)
		at := regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(want), "…", ".*")).FindStringIndex(rest)
		if at == nil {
			t.Fatalf("the output lacks %s, or has it out of order:\n%s", want, out)
		}
		rest = rest[at[1]:]
	}
}
