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

// runGuideThen runs the commands of a guide and then more against a new node, checks the output that
// the guide shows, and returns the output that follows it.
func runGuideThen(t *testing.T, name, more string) string {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	needPrograms(t, "bash", "curl")
	binary, err := exec.LookPath("signalbox") // provided by testscript
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	p := nodetest.Up(t, binary, filepath.Join(dir, "signalbox-data"))
	out := typed(t, dir, strings.ReplaceAll(guideBlocks(t, name, "sh")+more, "http://127.0.0.1:11223", p.Traffic))
	rest := out
	for line := range strings.Lines(guideBlocks(t, name, "")) {
		at := regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(strings.TrimSpace(line)), "…", ".*")).FindStringIndex(rest)
		if at == nil {
			t.Fatalf("%s: the output lacks %s, or has it out of order:\n%s", name, line, out)
		}
		rest = rest[at[1]:]
	}
	return rest
}

func TestSOAPGuide(t *testing.T) {
	out := runGuideThen(t, "../reference/connections/soap.md", `
signalbox set channel stock soap.operations.0.name=Reserve soap.operations.0.service=stock.reserve
sed 's|"stock.xsd"|"https://erp.example/Stock?xsd=1"|' stock.wsdl > remote.wsdl
printf 'kind: outgoing\nname: other\nspec:\n  url: http://127.0.0.1:11223/stock\n  ping_every: 0s\n' > other.yaml
signalbox wsdl remote.wsdl --settings >> other.yaml
signalbox apply -f other.yaml
signalbox get outgoing other -o json | grep -o 'Stock?xsd=1"'
rm stock.xsd
signalbox set outgoing erp soap.wsdl=@stock.wsdl 2>&1 || echo rejected
`)
	for _, want := range []string{`Stock?xsd=1"`, "imported documents are missing: stock.xsd", "rejected"} {
		if !strings.Contains(out, want) {
			t.Errorf("the output lacks %q:\n%s", want, out)
		}
	}
}
