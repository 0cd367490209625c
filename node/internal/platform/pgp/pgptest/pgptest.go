// Package pgptest runs GnuPG as the partner in tests.
package pgptest

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"signalbox.internal/build/testservers"
)

// GnuPG is a keyring with its own agent, which stops when the test ends.
type GnuPG struct {
	Home string // the value of GNUPGHOME

	t       testing.TB
	program string
}

// New returns an empty keyring. The test needs the integration tier.
func New(t testing.TB) *GnuPG {
	t.Helper()
	program := testservers.Program(t, "gpg", "gnupg")
	home, err := os.MkdirTemp("", "gpg") //nolint:usetesting // the path of the agent's socket must be short
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = exec.CommandContext(context.Background(), "gpgconf", "--homedir", home, "--kill", "gpg-agent").Run() // it may not have started
		_ = os.RemoveAll(home)
	})
	if err := os.WriteFile(filepath.Join(home, "gpg-agent.conf"), []byte("s2k-count 65536\ndisable-scdaemon\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return &GnuPG{Home: home, t: t, program: program}
}

// Command returns a gpg command that never prompts.
func (g *GnuPG) Command(args ...string) *exec.Cmd {
	common := []string{"--homedir", g.Home, "--batch", "--yes", "--trust-model", "always", "--pinentry-mode", "loopback", "--passphrase", "", "--no-auto-key-locate"}
	return exec.CommandContext(g.t.Context(), g.program, append(common, args...)...)
}

// Run passes input to gpg and returns its output. The test fails if gpg does.
func (g *GnuPG) Run(input string, args ...string) string {
	g.t.Helper()
	cmd := g.Command(args...)
	var report bytes.Buffer
	cmd.Stdin, cmd.Stderr = bytes.NewBufferString(input), &report
	out, err := cmd.Output()
	if err != nil {
		g.t.Fatalf("gpg %q: %v\n%s", args, err, &report)
	}
	return string(out)
}

// Generate creates an Ed25519 key with an encryption subkey, and returns its fingerprint.
func (g *GnuPG) Generate(name string, options ...string) string {
	g.t.Helper()
	g.Run("", append(options, "--quick-generate-key", name, "future-default", "default", "never")...)
	return g.Fingerprint(name)
}

// Fingerprint returns the fingerprint of a primary key.
func (g *GnuPG) Fingerprint(name string) string {
	g.t.Helper()
	return regexp.MustCompile(`fpr:+([0-9A-F]+)`).FindStringSubmatch(g.Run("", "--with-colons", "--list-keys", "="+name))[1]
}

// Public returns an armored public key.
func (g *GnuPG) Public(name string) string {
	g.t.Helper()
	return g.Run("", "--armor", "--export", "="+name)
}

// Private returns an armored private key.
func (g *GnuPG) Private(name string, options ...string) string {
	g.t.Helper()
	return g.Run("", append(options, "--armor", "--export-secret-keys", "="+name)...)
}
