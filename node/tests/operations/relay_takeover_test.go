//go:build unix

package operations_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
)

// guideBlock returns the guide's code block that starts with prefix.
func guideBlock(t *testing.T, prefix string) string {
	t.Helper()
	guide, err := os.ReadFile("../../../docs/tasks/relay.md")
	_, rest, found := strings.Cut(string(guide), "\n"+prefix)
	if !found {
		t.Fatalf("the guide has no block %q: %v", prefix, err)
	}
	block, _, _ := strings.Cut(rest, "\n```")
	return prefix + block
}

// holder waits until exactly one of the boxes holds the port.
func holder(t *testing.T, boxes []*nodetest.Box) *nodetest.Box {
	t.Helper()
	var holders []*nodetest.Box
	testkit.Eventually(t, "one node holds the port", func() bool {
		holders = slices.DeleteFunc(slices.Clone(boxes), func(b *nodetest.Box) bool {
			metrics, _ := b.API.Metrics(t.Context())
			return !strings.Contains(string(metrics), `signalbox_tunnel_bound{tunnel="office"} 1`)
		})
		return len(holders) == 1
	})
	return holders[0]
}

// TestGuideAndTakeover follows the guide, then freezes the holder, and then kills all nodes but one.
func TestGuideAndTakeover(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	dir := t.TempDir()
	siteKeys := filepath.Join(dir, "authorized_keys")
	settings := strings.Split(strings.Replace(guideBlock(t, "Match User site7"), "CountMax 10", "CountMax 3", 1), "\n")[1:]
	relay := testservers.OpenSSHRelay(t, append(settings, "AuthorizedKeysFile "+siteKeys)...)
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: kittest.Binary(t), Nodes: 3, ODB: "replicated"})
	first := f.Boxes[0]
	secret, err := os.ReadFile(filepath.Join(first.Dir, "keys", "admin.token"))
	if err != nil {
		t.Fatal(err)
	}
	token := strings.TrimSpace(string(secret))
	run := func(script string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "sh", "-ec", fmt.Sprintf("signalbox() { %q \"$@\"; }\n%s", kittest.Binary(t), script))
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "SIGNALBOX_DIR="+first.Dir)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", script, err, out)
		}
	}
	authorize := func(port int) {
		line := strings.NewReplacer("18183", strconv.Itoa(port), "PUBLIC_KEY", "").Replace(guideBlock(t, "restrict,"))
		run(fmt.Sprintf("{ printf %%s '%s'; cat site7.key.pub; } > %q", line, siteKeys))
	}
	run(guideBlock(t, "ssh-keygen -q"))
	authorize(testkit.Port(t))
	run(strings.NewReplacer(
		"relay.example.com", fmt.Sprintf("%s port=%d allow=127.0.0.1/32", relay.Host, relay.Port), "username=site7", "username="+relay.User,
		"SHA256:RELAY", relay.Fingerprints["ed25519"], "18183", strconv.Itoa(relay.RemotePort),
	).Replace(guideBlock(t, "signalbox set tunnel")))
	awaitFinding(t, first.API, "refuses to listen")
	authorize(relay.RemotePort) // applies only to new logins
	frozen := holder(t, f.Boxes)
	awaitFinding(t, first.API, "")
	run(fmt.Sprintf("export SIGNALBOX_CA=%q SIGNALBOX_TOKEN=%q\n%s", first.CA, token,
		strings.Replace(guideBlock(t, "signalbox status"), "ssh://ada@relay.example.com/18183", relay.DirectURL(), 1)))
	responds := func() {
		t.Helper()
		awaitReachable(t, connect(t, relay.DirectURL(), first.CA, token, ""))
	}

	frozen.Freeze()
	others := slices.DeleteFunc(slices.Clone(f.Boxes), func(b *nodetest.Box) bool { return b == frozen })
	second := holder(t, others)
	responds()
	frozen.Thaw()
	if got := holder(t, f.Boxes); got != second {
		t.Errorf("after the thaw, %s holds the port, want %s", got.Name, second.Name)
	}
	awaitFinding(t, second.API, "")

	others[0].Kill()
	others[1].Kill()
	holder(t, []*nodetest.Box{frozen})
	responds()
}
