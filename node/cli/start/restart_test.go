//go:build unix

package start

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/internal/platform/binstore/binstoretest"
	"signalbox.internal/node/upgrade"
)

// The key of the running stored binary is no longer trusted.
func TestRestartAfterKeyChange(t *testing.T) {
	dir, old, other := t.TempDir(), binstoretest.NewSigner(t), binstoretest.NewSigner(t)
	store, content := binstore.New(dir, old.PublicKey), binstoretest.Executable(binstore.Platform, "")
	stored, err := store.Receive(bytes.NewReader(content), -1, old.Sign(content))
	check(t, err)
	running, installed, previous := store.Path(stored.SHA256), filepath.Join(dir, "installed"), strings.Repeat("b", 64)
	check(t, store.Save(binstore.State{Installed: installed, Current: binstore.Binary{SHA256: stored.SHA256, Version: "2.0.0"}, Previous: binstore.Binary{SHA256: previous}}))
	check(t, os.WriteFile(installed, []byte(`#!/bin/sh
echo '{"version":"1.0.0","platform":"`+binstore.Platform+`","odb_schema":1000000}'`), 0o700))

	a := appIn(dir, running, old.PublicKey, "")
	process, err := a.process(config.Config{}, nil)
	check(t, err)
	a.Env.LookupEnv = appIn(dir, running, other.PublicKey, "").Env.LookupEnv
	check(t, upgrade.Member{Process: process, ODB: func() string { return "" }}.Replace(t.Context(), time.Minute))
	if got := process.State().File; got != installed {
		t.Errorf("it hands over to %s, want %s", got, installed)
	}

	_, err = appIn(dir, store.Path(previous), other.PublicKey, `{"running":"`+running+`"}`).readQuestion()
	check(t, err)
}

func TestOutputAfterCommitIsNotSaved(t *testing.T) {
	dir, hash := t.TempDir(), strings.Repeat("a", 64)
	store := binstore.New(dir, "")
	check(t, os.MkdirAll(filepath.Dir(store.Path(hash)), 0o700))
	check(t, os.Symlink("/bin/sh", store.Path(hash)))
	check(t, store.Save(binstore.State{Attempt: binstore.Attempt{Phase: binstore.Trial, TimeoutSeconds: 3600, To: binstore.Binary{SHA256: hash}}}))
	state := filepath.Join(filepath.Dir(filepath.Dir(store.Path(hash))), "state.json")
	args := []string{"-c", `echo '{"attempt":{"phase":"committed"}}' >"$0"; echo a log line >&2; exit 1`, state}
	err := launcher{app: appIn(dir, "/installed", "", ""), args: args}.runStored(t.Context(), store.Path(hash))
	if got := store.Explain(""); err == nil || got != "" {
		t.Errorf("got %v and the output %q", err, got)
	}
}
