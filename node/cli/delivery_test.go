package cli_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/definitionapi"
)

// demoGuide runs the commands of a guide against a new demo node, and compares the output that
// the guide shows. replace lists further pairs of old and new text.
func demoGuide(t *testing.T, name string, replace ...string) {
	t.Helper()
	needPrograms(t, "bash")
	binary, err := exec.LookPath("signalbox") // provided by testscript
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	p := nodetest.Up(t, binary, filepath.Join(dir, "signalbox-data"), "--demo")
	partner, err := p.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "outgoing", Name: "demo.partner"})
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := strings.Cut(strings.TrimPrefix(p.Traffic, "http://"), ":")
	here := strings.NewReplacer(append(replace,
		"11223", port, "http://127.0.0.1:11224", regexp.MustCompile(`http://[0-9.:]+`).FindString(string(partner.Spec)),
	)...)
	out := typed(t, dir, here.Replace(guideBlocks(t, name, "sh")))
	rest := out
	for line := range strings.Lines(guideBlocks(t, name, "")) {
		want := strings.TrimSpace(line)
		at := regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(want), "…", ".*")).FindStringIndex(rest)
		if at == nil {
			t.Fatalf("%s: the output lacks %s, or has it out of order:\n%s", name, want, out)
		}
		rest = rest[at[1]:]
	}
}

func TestDeliveryGuide(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	demoGuide(t, "remote-outages.md", "127.0.0.1:9 ", testkit.Address(t)+" ")
}
