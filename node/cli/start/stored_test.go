//go:build unix

package start

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/node"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/internal/platform/binstore/binstoretest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// appIn returns an app that runs as a binary, uses a data directory and trusts keys.
func appIn(dir, binary, keys, stdin string) *app {
	a := command.NewApp(command.Env{
		Program: binary, Stdin: strings.NewReader(stdin), Stdout: io.Discard, Stderr: io.Discard,
		LookupEnv: func(name string) (string, bool) {
			value, found := map[string]string{"SIGNALBOX_UPGRADE_KEYS": keys}[name]
			return value, found
		},
	})
	a.Flags.Dir = dir
	return &app{App: a}
}

func TestParentSupervisesNewBinary(t *testing.T) {
	for name, c := range map[string]struct {
		script  string
		started bool
		timeout int64
		want    string // reason; empty if the attempt stays pending
		output  string
	}{
		"hangs":   {script: "exec sleep 600", timeout: 1, want: "version 2.0.0 did not start within 500ms"},
		"started": {script: "exec sleep 1", started: true, timeout: 1},
		"fails":   {script: "echo no license >&2; exit 1", timeout: 3600, output: "; output: no license"},
	} {
		t.Run(name, func(t *testing.T) {
			dir, hash := t.TempDir(), strings.Repeat("a", 64)
			store := binstore.New(dir, "")
			check(t, os.MkdirAll(filepath.Dir(store.Path(hash)), 0o700))
			check(t, os.Symlink("/bin/sh", store.Path(hash)))
			check(t, store.Save(binstore.State{Attempt: binstore.Attempt{Phase: binstore.Trial, TimeoutSeconds: c.timeout, To: binstore.Binary{SHA256: hash, Version: "2.0.0"}}}))
			if c.started {
				check(t, store.MarkStarted())
			}
			err := launcher{app: appIn(dir, "/installed", "", ""), args: []string{"-c", c.script}}.runStored(t.Context(), store.Path(hash))
			state, _ := store.State()
			abandoned := c.want != ""
			if state.Attempt.Error != c.want || state.Attempt.Pending() == abandoned || errors.Is(err, node.ErrRestart) != abandoned {
				t.Errorf("got %v and %+v, want the reason %q", err, state.Attempt, c.want)
			}
			if got := store.Explain(""); got != c.output {
				t.Errorf("got %q, want %q", got, c.output)
			}
		})
	}
}

func TestReleaseMustTrustRunningBinary(t *testing.T) {
	dir, old, other := t.TempDir(), binstoretest.NewSigner(t), binstoretest.NewSigner(t)
	store, content := binstore.New(dir, old.PublicKey), binstoretest.Executable(binstore.Platform, "")
	running, err := store.Receive(bytes.NewReader(content), -1, old.Sign(content))
	check(t, err)
	check(t, store.Save(binstore.State{Current: binstore.Binary{SHA256: running.SHA256}}))
	release, stored := store.Path(strings.Repeat("b", 64)), `{"running":"`+store.Path(running.SHA256)+`"}`
	for name, c := range map[string]struct {
		binary, keys, question string
		rejected               bool
	}{
		"same key":              {release, old.PublicKey, stored, false},
		"other key":             {release, other.PublicKey, stored, true},
		"earlier release asks":  {release, other.PublicKey, `{}`, true},
		"installed binary runs": {release, other.PublicKey, `{"running":"/installed"}`, false},
		"upgrade on the host":   {"/new", other.PublicKey, `{}`, false},
	} {
		_, err := appIn(dir, c.binary, c.keys, c.question).readQuestion()
		if (err != nil) != c.rejected || c.rejected && !strings.Contains(err.Error(), "could not roll back") {
			t.Errorf("%s: got %v, want rejected: %t", name, err, c.rejected)
		}
	}
}
