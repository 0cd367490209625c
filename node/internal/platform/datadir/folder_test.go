package datadir_test

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/odb/hostfs"
)

func open(t *testing.T, dir string) *datadir.Folder {
	t.Helper()
	f, err := datadir.Open(dir, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	return f
}

// One process has a folder; another is told which one.
func TestLock(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	f := open(t, dir)
	_, err := datadir.Lock(dir)
	if err == nil || !strings.Contains(err.Error(), "in use by process "+strconv.Itoa(os.Getpid())) {
		t.Errorf("a folder that is in use: %v", err)
	}
	box, err := datadir.LockBox(dir) // the box of this node is another matter
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(box(), f.Close()); err != nil {
		t.Fatal(err)
	}
	again, err := datadir.Lock(dir)
	if err != nil {
		t.Fatalf("a folder that was let go of: %v", err)
	}
	if err := again(); err != nil {
		t.Error(err)
	}
	for _, name := range datadir.LockFiles(dir) {
		if _, err := os.Stat(name); err != nil {
			t.Error(err)
		}
	}
}

// What a killed node was writing may hold keys; everything else stays.
func TestHalfFilesGo(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := datadir.Make(dir); err != nil {
		t.Fatal(err)
	}
	half := []string{datadir.Keys + "/.secrets-123", datadir.Keys + "/.ca.key-9", datadir.Data + "/.members.json-77", ".snapshot.sealed-1"}
	whole := []string{datadir.SecretKeys, datadir.Keys + "/.hidden", datadir.Deploy + "/.orders.json-5", "notes-1"}
	for _, name := range append(half, whole...) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("x"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	open(t, dir)
	for _, name := range half {
		if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
			t.Errorf("%s is still there", name)
		}
	}
	for _, name := range whole {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// A file that cannot be written now is written as soon as that is possible, and
// meanwhile the folder is a problem of the node.
func TestKeepWaits(t *testing.T) {
	dir := t.TempDir()
	f := open(t, dir)
	run := filepath.Join(dir, datadir.Run)
	if err := os.Remove(run); err != nil {
		t.Fatal(err)
	}
	testkit.Bubble(t, func(t *testing.T) {
		f.Keep(datadir.Info, []byte("old\n"))
		f.Keep(datadir.Info, []byte("new\n"))
		go func() { _ = f.Run(t.Context()) }()
		time.Sleep(5 * time.Second)
		if _, err := os.Stat(run); err == nil {
			t.Fatal("the folder came back by itself")
		}
		if err := os.Mkdir(run, 0o700); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		text, err := os.ReadFile(filepath.Join(dir, datadir.Info))
		if err != nil || string(text) != "new\n" {
			t.Errorf("after the folder is there the file has %q, %v", text, err)
		}
	})
	if got := f.Problems(); len(got) > 0 {
		t.Errorf("a folder that takes files has problems: %v", got)
	}
}

func TestToken(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	f := open(t, dir)
	if got := datadir.Token(dir, datadir.LocalToken); got != "" {
		t.Errorf("a token that is not there is %q", got)
	}
	if err := f.Write(datadir.LocalToken, []byte("abc\n")); err != nil {
		t.Fatal(err)
	}
	if got := datadir.Token(dir, datadir.LocalToken); got != "abc" {
		t.Errorf("the token is %q", got)
	}
}

func TestNewDirectoryIsPrivate(t *testing.T) {
	t.Parallel()
	node, host := filepath.Join(t.TempDir(), "node"), filepath.Join(t.TempDir(), "host")
	release, err := datadir.LockBox(host)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(release(), datadir.Make(node)); err != nil {
		t.Fatal(err)
	}
	for _, dir := range append(datadir.All(node), host) {
		if problem, _, err := hostfs.Exposure(dir); err != nil || problem != "" {
			t.Errorf("got %q, %v; want a private directory", problem, err)
		}
	}
}
