//go:build linux

package build_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// fakeSystem is a root directory whose bin folder is the whole PATH of build/setup.sh.
type fakeSystem struct {
	t    *testing.T
	root string
}

// newFakeSystem returns a system without a package manager, for a user who is not root.
func newFakeSystem(t *testing.T) fakeSystem {
	t.Helper()
	s := fakeSystem{t, t.TempDir()}
	for _, dir := range []string{"bin", "usr/sbin"} {
		if err := os.MkdirAll(filepath.Join(s.root, dir), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"dirname", "sed", "grep", "env", "mv", "rm", "chmod", "cp"} {
		path, err := exec.LookPath(name)
		if err == nil {
			err = os.Symlink(path, filepath.Join(s.root, "bin", name))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	s.script("bin/id", "echo 1000")
	return s
}

// script writes a shell script, in which a quoted path may start with @ for the root directory.
func (s fakeSystem) script(name, body string) {
	s.t.Helper()
	// A child process writes the file: one that this process had open could fail with ETXTBSY.
	write := exec.Command("sh", "-c", `cat >"$0" && chmod 755 "$0"`, filepath.Join(s.root, name))
	write.Stdin = strings.NewReader("#!/bin/sh\n" + strings.ReplaceAll(body, `"@`, `"`+s.root) + "\n")
	if out, err := write.CombinedOutput(); err != nil {
		s.t.Fatalf("%v: %s", err, out)
	}
}

func (s fakeSystem) setup(args ...string) (string, error) {
	cmd := exec.CommandContext(s.t.Context(), "./setup.sh", args...)
	cmd.Env = []string{"PATH=" + filepath.Join(s.root, "bin")}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestSetupWithoutApt(t *testing.T) {
	t.Parallel()
	s := newFakeSystem(t)
	s.script("bin/initdb", "")
	if out, err := s.setup("--optional", "postgresql", "sample-server"); err != nil || !strings.Contains(out, "skipped: sample-server\n") {
		t.Errorf("--optional: %v: %s", err, out)
	}
	for _, args := range [][]string{{"--check", "sample-server"}, {"sample-server"}} {
		if out, err := s.setup(args...); err == nil || !strings.Contains(out, "not installed: sample-server") {
			t.Errorf("%v: %v: %s", args, err, out)
		}
	}
}

// TestSetupWithOldNodeJS: Debian's package would not help, so the message names the download.
func TestSetupWithOldNodeJS(t *testing.T) {
	t.Parallel()
	s := newFakeSystem(t)
	s.script("bin/node", "exit 1")
	s.script("bin/apt-get", "")
	s.script("bin/sudo", "")
	out, err := s.setup("nodejs", "npm")
	if err == nil || strings.Contains(out, "apt-get") || !strings.Contains(out, "26 or newer; download it from https://nodejs.org/") {
		t.Errorf("%v: %s", err, out)
	}
}

// TestSetupThroughSudo: although sudo clears the environment, package scripts may not start
// services, and the administrator's own policy is back afterwards.
func TestSetupThroughSudo(t *testing.T) {
	t.Parallel()
	s := newFakeSystem(t)
	s.script("usr/sbin/policy-rc.d", "exit 0")
	s.script("bin/sudo", `exec env -i PATH="@/bin" DPKG_ROOT="@" "$@"`)
	s.script("bin/apt-get", `case "$*" in
		*unknown-server*) exit 100 ;;
		"install -y"*) "@/usr/sbin/policy-rc.d"; echo "policy $? $DEBIAN_FRONTEND" >&2; cp "@/bin/id" "@/bin/sample-server" ;;
	esac`)
	out, err := s.setup("--optional", "sample-server", "unknown-server")
	if err != nil || !strings.Contains(out, "policy 101 noninteractive") || !strings.Contains(out, "skipped: unknown-server\n") {
		t.Errorf("%v: %s", err, out)
	}
	if policy, err := os.ReadFile(filepath.Join(s.root, "usr/sbin/policy-rc.d")); err != nil || !strings.HasSuffix(string(policy), "exit 0\n") {
		t.Errorf("the policy afterwards is %q, %v", policy, err)
	}
}
