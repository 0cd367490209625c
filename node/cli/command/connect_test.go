package command

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// box makes a folder as a running node leaves it.
func box(t *testing.T, control string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"run/node.json":    `{"pid":1,"name":"box","control":"` + control + `","ca":"keys/ca.crt","more":"later"}`,
		"keys/local.token": "local\n",
		"keys/ca.crt":      "pem",
	} {
		p := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(p), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(p, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestTarget(t *testing.T) {
	one, two := box(t, "https://one:1"), box(t, "https://two:2")
	caOf := func(dir string) string { return filepath.Join(dir, "keys", "ca.crt") }
	tests := map[string]struct {
		flags globalFlags
		env   map[string]string
		want  Target
		code  int // of the error; 0: there is none
	}{
		"nothing":  {code: ExitUsage},
		"dir":      {flags: globalFlags{Dir: one}, want: Target{URLs: []string{"https://one:1"}, Token: "local", CA: caOf(one)}},
		"url":      {flags: globalFlags{URLs: []string{"https://x:1"}}, want: Target{URLs: []string{"https://x:1"}}},
		"dir flag": {flags: globalFlags{Dir: one}, env: map[string]string{"SIGNALBOX_DIR": two, "SIGNALBOX_URL": "https://x:1"}, want: Target{URLs: []string{"https://one:1"}, Token: "local", CA: caOf(one)}},
		"url flag before dir flag": {
			flags: globalFlags{URLs: []string{"https://x:1"}, Dir: one},
			want:  Target{URLs: []string{"https://x:1"}},
		},
		"variables": {
			env:  map[string]string{"SIGNALBOX_URL": "https://a:1,https://b:2", "SIGNALBOX_TOKEN": "t", "SIGNALBOX_CA": "ca.pem"},
			want: Target{URLs: []string{"https://a:1", "https://b:2"}, Token: "t", CA: "ca.pem"},
		},
		"variable of the folder": {env: map[string]string{"SIGNALBOX_DIR": two}, want: Target{URLs: []string{"https://two:2"}, Token: "local", CA: caOf(two)}},
		"token flag before all": {
			flags: globalFlags{Dir: one, Token: "flag", CA: "other.pem"}, env: map[string]string{"SIGNALBOX_TOKEN": "env", "SIGNALBOX_CA": "env.pem"},
			want: Target{URLs: []string{"https://one:1"}, Token: "flag", CA: "other.pem"},
		},
		// A token in the environment may be meant for another cluster.
		"box's own token before the variable": {
			flags: globalFlags{Dir: one}, env: map[string]string{"SIGNALBOX_TOKEN": "env"},
			want: Target{URLs: []string{"https://one:1"}, Token: "local", CA: caOf(one)},
		},
		"no node runs":   {flags: globalFlags{Dir: t.TempDir()}, code: ExitUnreachable},
		"no such folder": {flags: globalFlags{Dir: filepath.Join(one, "nope")}, code: ExitUnreachable},
	}
	t.Chdir(t.TempDir())
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			a := NewApp(Env{Stdout: &bytes.Buffer{}, Stderr: &bytes.Buffer{}, LookupEnv: func(key string) (string, bool) {
				v, ok := tc.env[key]
				return v, ok
			}})
			a.Flags = tc.flags
			got, err := a.Target()
			if ExitCode(err) != tc.code {
				t.Fatalf("target() = %v (exit code %d), want exit code %d", err, ExitCode(err), tc.code)
			}
			if err == nil && (strings.Join(got.URLs, " ") != strings.Join(tc.want.URLs, " ") || got.Token != tc.want.Token || got.CA != tc.want.CA) {
				t.Errorf("target() = %+v, want %+v", got, tc.want)
			}
		})
	}
}

func TestIgnoredTokenCausesOneWarning(t *testing.T) {
	dir := box(t, "https://one:1")
	for name, tc := range map[string]struct {
		flags    globalFlags
		token    string
		warnings int
	}{
		"ignored":  {token: "viewer", warnings: 1},
		"no token": {},
		"flag":     {flags: globalFlags{Token: "flag"}, token: "viewer"},
		"url":      {flags: globalFlags{URLs: []string{"https://one:1"}}, token: "viewer"},
	} {
		var stderr bytes.Buffer
		env := map[string]string{"SIGNALBOX_DIR": dir, "SIGNALBOX_TOKEN": tc.token}
		a := NewApp(Env{Stdout: &bytes.Buffer{}, Stderr: &stderr, LookupEnv: func(key string) (string, bool) { return env[key], env[key] != "" }})
		a.Flags = tc.flags
		for range 2 {
			_, _ = a.Connect() // the directory has no valid CA certificate
		}
		if strings.Count(stderr.String(), "SIGNALBOX_TOKEN is ignored") != tc.warnings {
			t.Errorf("%s: got %q; want %d warnings", name, &stderr, tc.warnings)
		}
	}
}

func TestOwnAdminTokenCausesNoWarning(t *testing.T) {
	// The second node runs, and the first one stores the token.
	cluster := t.TempDir()
	first, second := filepath.Join(cluster, NodePrefix+"1"), filepath.Join(cluster, NodePrefix+"2")
	single := box(t, "https://one:1")
	err := errors.Join(os.Rename(box(t, "https://two:2"), second), os.MkdirAll(filepath.Join(first, "keys"), 0o700))
	for _, dir := range []string{single, first, second} {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, "node.toml"), nil, 0o600))
	}
	for _, dir := range []string{single, first} {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, "keys", "admin.token"), []byte("admin\n"), 0o600))
	}
	if err != nil {
		t.Fatal(err)
	}
	for name, tc := range map[string]struct {
		dir, token string
		warns      bool
	}{
		"one node":      {single, "admin", false},
		"several nodes": {cluster, "admin", false},
		"another token": {cluster, "viewer", true},
	} {
		var stderr bytes.Buffer
		env := map[string]string{"SIGNALBOX_TOKEN": tc.token}
		a := NewApp(Env{Stdout: &bytes.Buffer{}, Stderr: &stderr, LookupEnv: func(key string) (string, bool) { return env[key], env[key] != "" }})
		a.Flags.Dir = tc.dir
		got, err := a.targetWithWarning()
		if warned := stderr.Len() > 0; err != nil || got.Token != "local" || warned != tc.warns {
			t.Errorf("%s: got the token %q, %v and the output %q; want local, and a warning: %t", name, got.Token, err, &stderr, tc.warns)
		}
	}
}

func TestTargetInTheFolderOfUp(t *testing.T) {
	dir := box(t, "https://one:1")
	t.Chdir(filepath.Dir(dir))
	if err := os.Rename(dir, defaultDir); err != nil {
		t.Fatal(err)
	}
	a := NewApp(Env{LookupEnv: func(string) (string, bool) { return "", false }})
	got, err := a.Target()
	if err != nil || got.Token != "local" || got.URLs[0] != "https://one:1" {
		t.Errorf("target() = %+v, %v", got, err)
	}
}

func TestBrokenRunFile(t *testing.T) {
	for name, text := range map[string]string{"no JSON": "{", "no control address": "{}"} {
		dir := box(t, "https://one:1")
		if err := os.WriteFile(filepath.Join(dir, "run", "node.json"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		a := NewApp(Env{LookupEnv: func(string) (string, bool) { return "", false }})
		a.Flags.Dir = dir
		if _, err := a.Target(); ExitCode(err) != ExitFailed {
			t.Errorf("%s: target() = %v", name, err)
		}
	}
}

func TestConnectRefuses(t *testing.T) {
	notPEM := filepath.Join(t.TempDir(), "x")
	if err := os.WriteFile(notPEM, []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	tests := map[string]struct {
		flags globalFlags
		code  int
	}{
		"not a URL":       {globalFlags{URLs: []string{"box"}}, ExitUsage},
		"not encrypted":   {globalFlags{URLs: []string{"http://far.example:8183"}}, ExitUsage},
		"CA without PEM":  {globalFlags{URLs: []string{"https://x:1"}, CA: notPEM}, ExitFailed},
		"CA is not there": {globalFlags{URLs: []string{"https://x:1"}, CA: notPEM + "y"}, ExitFailed},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			a := NewApp(Env{LookupEnv: func(string) (string, bool) { return "", false }})
			a.Flags = tc.flags
			if c, err := a.Connect(); err == nil || ExitCode(err) != tc.code {
				t.Errorf("connect() = %v, %v (exit code %d), want exit code %d", c, err, ExitCode(err), tc.code)
			}
		})
	}
}

func TestOneKind(t *testing.T) {
	t.Parallel()
	for typed, want := range map[string]string{
		"channels": "channel", "securities": "security", "outgoings": "outgoing", "services/a/b": "service/a/b",
		"channel": "channel", "chanels": "chanels", "s": "s", "": "",
	} {
		if got := oneKind(typed); got != want {
			t.Errorf("oneKind(%q) = %q, want %q", typed, got, want)
		}
	}
}
