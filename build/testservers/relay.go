package testservers

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
)

// Relay is an OpenSSH server that forwards ports.
type Relay struct {
	*SFTPServer
	RemotePort int // reserved for a tunnel
}

// OpenSSHRelay starts a relay. Lines of settings take precedence over the defaults.
func OpenSSHRelay(t testing.TB, settings ...string) *Relay {
	t.Helper()
	return &Relay{OpenSSH(t, append([]string{"DisableForwarding no"}, settings...)...), testkit.Port(t)}
}

// Tunnel returns the YAML definition of the tunnel office. It pins the host key that is not negotiated first.
func (r *Relay) Tunnel() string {
	return fmt.Sprintf("kind: tunnel\nname: office\nspec: {host: %s, port: %d, username: %q, private_key: %q, host_key: %q, remote_port: %d, allow: [127.0.0.1/32]}\n",
		r.Host, r.Port, r.User, r.Key, r.Fingerprints["ecdsa"], r.RemotePort)
}

// DirectURL returns the control address on the relay's forwarded port.
func (r *Relay) DirectURL() string { return fmt.Sprintf("https://%s:%d", r.Host, r.RemotePort) }

// SSHURL returns the control address for clients that log in to the relay. It sets PATH, so that ssh
// uses only the test's key and known hosts.
func (r *Relay) SSHURL(t testing.TB) string {
	t.Helper()
	dir := t.TempDir()
	script := fmt.Sprintf("#!/bin/sh\nexec %q -F /dev/null -i %q -o IdentitiesOnly=yes -o IdentityAgent=none -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile=%q \"$@\"\n",
		Program(t, "ssh", "openssh-client"), r.KeyFile, filepath.Join(dir, "known_hosts"))
	if err := os.WriteFile(filepath.Join(dir, "ssh"), []byte(script), 0o700); err != nil { //nolint:gosec // a program
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	return fmt.Sprintf("ssh://%s@%s/%d", r.User, r.Address(), r.RemotePort)
}
