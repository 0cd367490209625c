package tests_test

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/node/wire/statusapi"
)

// ownMounts runs the test in a process that may mount, and whose mounts end with it. It
// reports whether this is that process.
func ownMounts(t *testing.T) bool {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	const inside = "SIGNALBOX_TEST_OWN_MOUNTS"
	if os.Getenv(inside) == "1" {
		return true
	}
	as := "-m"
	if os.Geteuid() != 0 {
		as = "-rm"
	}
	if out, err := exec.CommandContext(t.Context(), "unshare", as, "true").CombinedOutput(); err != nil {
		testkit.Missing(t, "cannot create a mount namespace: %v %s", err, out)
	}
	cmd := exec.CommandContext(t.Context(), "unshare", as, os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v") //nolint:gosec // this program
	cmd.Env = append(os.Environ(), inside+"=1")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	return false
}

// refusedNoRoom wants a change to be refused with what is the matter with the disk.
func refusedNoRoom(t *testing.T, n *nodetest.Node, words ...string) {
	t.Helper()
	_, err := n.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "x.yaml", Text: strings.ReplaceAll(helloChannel, "/hello", "/x")}}}))
	p, ok := errors.AsType[*api.Problem](err)
	if !ok || p.Status != http.StatusServiceUnavailable || p.RetryAfter != 0 {
		t.Fatalf("a change is answered %v", err)
	}
	for _, word := range append(words, "nothing was changed") {
		if !strings.Contains(p.Detail, word) {
			t.Errorf("a change is answered %q, without %q", p.Detail, word)
		}
	}
}

// A node whose disk is full or read-only serves on, starts again, says what is the
// matter, refuses changes because of it, and goes on by itself.
func TestDiskWithoutRoom(t *testing.T) {
	t.Parallel()
	if !ownMounts(t) {
		return
	}
	disk := t.TempDir()
	if err := syscall.Mount("tmpfs", disk, "tmpfs", 0, "size=12m"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(disk, syscall.MNT_DETACH) })
	var log logText
	o := nodetest.Options{Dir: filepath.Join(disk, "n"), Log: &log}
	n := nodetest.Start(t, o)
	n.Deploy("hello", helloV1)
	n.Apply(helloChannel)
	nodetest.Eventually(t, func() error {
		if kept := fmt.Sprintf("last good configuration saved\" node=test component=keeper revision=%d ", status(t, n).Revision); !strings.Contains(log.String(), kept) {
			return errors.New("the configuration is not kept")
		}
		return nil
	})
	stop := func() {
		t.Helper()
		if err := n.Stop(); err != nil {
			t.Errorf("the node ends with %v", err)
		}
	}

	ballast := filepath.Join(disk, "ballast")
	fill(t, ballast)
	full := func(state string) {
		t.Helper()
		if s := odbState(t, n, state); !strings.Contains(s.ODB.Error, "tmpfs at "+disk) || !strings.Contains(s.ODB.Error, "free up space") {
			t.Errorf("status %+v", s)
		}
		refusedNoRoom(t, n, filepath.Join(o.Dir, "odb.sqlite"), "tmpfs at "+disk, "bytes of 12.0 MiB free", "free up space")
		greet(t, n)
		nodetest.Eventually(t, func() error {
			problems := slices.DeleteFunc(problemsExceptScheduler(t, n), func(p statusapi.NodeProblem) bool { return p.Kind == "redis" })
			if len(problems) != 1 || !strings.Contains(problems[0].Reason, "free up space") {
				return fmt.Errorf("problems %+v", problems)
			}
			return nil
		})
	}
	full("read-only")
	if _, err := n.API.Call(t.Context(), revisionapi.History, revisionapi.HistoryInput{}); err != nil {
		t.Errorf("what can be read is not: %v", err)
	}
	stop()
	fill(t, ballast) // what the node has let go of
	n = nodetest.Start(t, o)
	full("down") // SQLite needs room to open
	if err := os.Remove(ballast); err != nil {
		t.Fatal(err)
	}
	goesOnByItself(t, n, "/room")
	stop()

	if err := syscall.Mount("", disk, "", syscall.MS_REMOUNT|syscall.MS_RDONLY, ""); err != nil {
		t.Fatal(err)
	}
	n = nodetest.Start(t, o)
	if s := odbState(t, n, "down"); !strings.Contains(s.ODB.Error, "is read-only") {
		t.Errorf("status %+v", s)
	}
	refusedNoRoom(t, n, "tmpfs at "+disk, "is read-only")
	if a := n.Do(http.MethodPost, "/room", `{"name":"Ada"}`); a.Status != http.StatusOK {
		t.Errorf("on a read-only disk: %d %s", a.Status, a.Body)
	}
	if m, err := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{}); err != nil || len(m.Items) == 0 {
		t.Errorf("on a read-only disk the messages of before cannot be read: %+v, %v", m, err)
	}
	if err := syscall.Mount("", disk, "", syscall.MS_REMOUNT, ""); err != nil {
		t.Fatal(err)
	}
	goesOnByItself(t, n, "/writable")
	nodetest.Eventually(t, func() error { // what was held in memory
		_, err := os.Stat(filepath.Join(o.Dir, "run", "node.json"))
		return err
	})
}

// goesOnByItself waits until changes are taken and nothing is told of the disk.
func goesOnByItself(t *testing.T, n *nodetest.Node, path string) {
	t.Helper()
	odbState(t, n, "up")
	n.Apply(strings.ReplaceAll(helloChannel, "/hello", path))
	nodetest.Eventually(t, func() error {
		if s, err := n.API.Call(t.Context(), statusapi.GetStatus, wire.None{}); err != nil || s.Problems != 0 {
			return fmt.Errorf("status %+v, %w", s, err)
		}
		return nil
	})
}

// fill writes to a file until there is no room.
func fill(t *testing.T, path string) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close() //nolint:errcheck // it is full
	for block := make([]byte, 1024); err == nil; {
		_, err = f.Write(block)
	}
	if !errors.Is(err, syscall.ENOSPC) {
		t.Fatal(err)
	}
}

// Half a file that a killed node was writing, with keys in it perhaps, is gone after the
// next start; other files stay.
func TestHalfFilesGo(t *testing.T) {
	t.Parallel()
	o := nodetest.Options{Dir: filepath.Join(testkit.DataDir(t), "n")}
	if err := nodetest.Start(t, o).Stop(); err != nil {
		t.Fatal(err)
	}
	kept := map[string]bool{
		"keys/.secrets-123456": false, "keys/.ca.key-98": false, ".snapshot.sealed-7": false, "run/.node.json-1": false,
		"keys/.mine": true, "notes-2024": true, ".notes-2024": true, "keys/old.keys-1": true,
	}
	for name := range kept {
		if err := os.WriteFile(filepath.Join(o.Dir, name), []byte("x"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	nodetest.Start(t, o)
	for name, want := range kept {
		if _, err := os.Stat(filepath.Join(o.Dir, name)); errors.Is(err, fs.ErrNotExist) == want {
			t.Errorf("%s is there: %v, want %v", name, !want, want)
		}
	}
}
