//go:build unix

package folder_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// No path and no link leads out of the folder.
func TestNothingOutside(t *testing.T) {
	t.Parallel()
	b := newBox(t)
	outside := t.TempDir()
	secret := filepath.Join(outside, "secret")
	for _, err := range []error{
		os.WriteFile(secret, []byte("s"), 0o600), os.Symlink(secret, filepath.Join(b.out, "file")),
		os.Symlink(outside, filepath.Join(b.out, "folder")), os.WriteFile(filepath.Join(b.out, "real"), []byte("r"), 0o600),
		os.Symlink("real", filepath.Join(b.out, "inner")), syscall.Mkfifo(filepath.Join(b.out, "pipe"), 0o600),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, path := range []string{"../secret", secret, "a/../../secret", ".."} {
		b.Refused("file.read", `{"connection":"out","path":"`+path+`"}`, service.CodeArguments, "not a path inside the connection's folder")
		b.Refused("file.write", `{"connection":"out","text":"x","replace":true,"path":"`+path+`"}`, service.CodeArguments, "not a path inside the connection's folder")
		b.Refused("file.move", `{"connection":"out","path":"real","to":"`+path+`"}`, service.CodeArguments, "not a path inside the connection's folder")
	}
	for _, path := range []string{"file", "folder/secret"} {
		b.Refused("file.read", `{"connection":"out","path":"`+path+`"}`, "file_failed", "escapes")
	}
	b.Refused("file.write", `{"connection":"out","text":"x","path":"folder/new"}`, "file_failed", "escapes")
	b.Refused("file.delete", `{"connection":"out","path":"folder/secret"}`, "file_failed", "escapes")
	b.Refused("file.read", `{"connection":"out","path":"pipe"}`, "file_failed", "not a file")
	if got := b.Must("file.read", `{"connection":"out","path":"inner"}`); !strings.Contains(got, `"text":"r"`) {
		t.Errorf("a link within the folder gives %s", got)
	}
	if got := b.Must("file.list", `{"connection":"out"}`); strings.Count(got, "name") != 2 {
		t.Errorf("file.list shows what cannot be read: %s", got)
	}
	b.holds(secret, "s")
	if all, err := os.ReadDir(outside); err != nil || len(all) != 1 {
		t.Errorf("outside are now %v, %v", all, err)
	}
}

func TestFolderOutsideTheRootsHasACause(t *testing.T) {
	t.Parallel()
	spec := &odb.OutgoingSpec{Type: "folder"}
	spec.Folder.Root = t.TempDir()
	got := newBox(t).Test(t.Context(), "x", spec)
	if got.Step != "settings" || got.Cause == nil || got.Cause.Code != "folder_not_allowed" {
		t.Errorf("got %+v", got)
	}
}

func TestDefinitionsKeepToTheRoots(t *testing.T) {
	t.Parallel()
	b := newBox(t)
	outside := t.TempDir()
	if err := os.Symlink(outside, filepath.Join(b.out, "way-out")); err != nil {
		t.Fatal(err)
	}
	for root, part := range map[string]string{outside: "file_roots", filepath.Dir(b.own): "file_roots", b.out + "x": "file_roots", b.out + "/../": "file_roots"} {
		problems := b.Apply(t.Context(), connectortest.Snapshot(t, connectortest.Specs{"x": `{"type":"folder","folder":{"root":"` + root + `"}}`}))
		if len(problems) != 1 || !strings.Contains(problems[0].Reason, part) {
			t.Errorf("root %s: %+v", root, problems)
		}
	}
	b.Put(connectortest.Specs{"x": `{"type":"folder","folder":{"root":"` + b.out + `/way-out"}}`})
	b.Refused("file.list", `{"connection":"x"}`, service.CodeOutgoing, "escapes")
}

// A disk that is away makes the connection down; nothing is written to its empty place.
func TestMissingFolder(t *testing.T) {
	t.Parallel()
	b := newBox(t)
	away := filepath.Join(b.out, "mount")
	b.Put(connectortest.Specs{"disk": `{"type":"folder","ping_every":"10ms","folder":{"root":"` + away + `"}}`})
	b.Start()
	b.Becomes("disk", outgoing.Down)
	b.Refused("file.write", `{"connection":"disk","path":"a","text":"x"}`, service.CodeOutgoing, away+" cannot be used: no such file")
	if err := os.Mkdir(away, 0o750); err != nil {
		t.Fatal(err)
	}
	b.Becomes("disk", outgoing.Up)
	b.Must("file.write", `{"connection":"disk","path":"new/a","text":"x"}`)
	for path, want := range map[string]fs.FileMode{"new": 0o750, "new/a": 0o640} {
		if info, err := os.Stat(filepath.Join(away, path)); err != nil || info.Mode().Perm() != want {
			t.Errorf("%s has the rights %v, %v; want %v, as its folder has", path, info.Mode(), err, want)
		}
	}
}
