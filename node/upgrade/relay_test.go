//go:build linux

package upgrade_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
)

func TestClusterUpgradeThroughRelay(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	relay := testservers.OpenSSHRelay(t)
	address := relay.SSHURL(t)
	c := startSigned(t, "")
	c.Apply(relay.Tunnel())
	token, err := os.ReadFile(filepath.Join(c.dir, "keys", "admin.token"))
	if err != nil {
		t.Fatal(err)
	}
	ca := filepath.Join(c.dir, "keys", "ca.crt")
	remote := func(args ...string) (string, error) {
		out, err := exec.CommandContext(t.Context(), builder.Binary(t), append(args, "--url", address, "--ca", ca, "--token", strings.TrimSpace(string(token)))...).CombinedOutput()
		return string(out), err
	}
	testkit.Eventually(t, "the tunnel is up", func() bool { _, err := remote("status"); return err == nil })
	release := c.signed(builder.Binary(t))

	// The relay forgets the key, so only the connections of the running processes survive.
	authorized := relay.KeyFile + ".pub"
	move := func(from, to string) {
		if err := os.Rename(from, to); err != nil {
			t.Fatal(err)
		}
	}
	testkit.Eventually(t, "both nodes are logged in", func() bool { return strings.Contains(c.log(), "standing by") })
	move(authorized, authorized+".off")
	c.expect(1, "tunnel/office: log in to the relay", release, "--cluster", "--timeout", "30s")
	if c.runsStoredBinary("node-1") || c.runsStoredBinary("node-2") {
		t.Fatal("a node has not rolled back")
	}
	move(authorized+".off", authorized)

	testkit.Eventually(t, "the tunnel is up again", func() bool { _, err := remote("status"); return err == nil })
	if out, err := remote("upgrade", release, "--cluster", "--wait"); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	if !c.runsStoredBinary("node-1") || !c.runsStoredBinary("node-2") {
		t.Error("a node does not run the new binary")
	}
}
