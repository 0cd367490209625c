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

// alertMistakes prints the exit code and the error of commands that must fail.
const alertMistakes = `
fails() { signalbox "$@" 2>&1 || echo "exit $?"; }
fails alerts ack unknown
fails alerts mute --for 1h
fails alerts mute --all --for 400d
fails alerts unmute unknown
fails alerts test unknown
signalbox plan notifiers.yaml
echo '{kind: notifier, name: wrong, spec: {type: mail, connection: erp, to: [ops@example.com]}}' | signalbox apply - 2>&1
fails alerts test wrong
`

const alertMistakesOutput = `no incident has this ID
exit 3
select the alerts in exactly one way
exit 2
must be between 1s and 365d
no active mute has this ID
exit 3
it does not exist
exit 3
orders-team
the connection erp has type http
test notifier wrong: send mail: …smtp
exit 1
`

func TestAlertsGuide(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	needPrograms(t, "bash", "jq")
	binary, err := exec.LookPath("signalbox") // provided by testscript
	if err != nil {
		t.Fatal(err)
	}
	const page = "../reference/alerts.md"
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "notifiers.yaml"), []byte(guideBlocks(t, page, "yaml")), 0o600); err != nil {
		t.Fatal(err)
	}
	p := nodetest.Up(t, binary, filepath.Join(dir, "signalbox-data"))
	here := strings.NewReplacer("http://127.0.0.1:11223", p.Traffic)
	out := typed(t, dir, here.Replace(guideBlocks(t, page, "sh"))+alertMistakes)
	rest := out
	for line := range strings.Lines(guideBlocks(t, page, "") + alertMistakesOutput) {
		want := strings.TrimSpace(line)
		at := regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(want), "…", ".*")).FindStringIndex(rest)
		if at == nil {
			t.Fatalf("the output lacks %s, or has it out of order:\n%s", want, out)
		}
		rest = rest[at[1]:]
	}
}
