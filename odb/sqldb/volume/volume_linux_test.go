package volume

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestMountOf(t *testing.T) {
	t.Parallel()
	const table = `22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw
30 22 0:50 / /srv/my\040files rw - nfs4 10.0.0.1:/x rw
31 22 0:51 / /srv rw - xfs /dev/sdb rw
32 22 0:52 / /srv rw master:3 - cifs //box/share rw
broken line
`
	for path, want := range map[string]string{
		"/": "/ ext4", "/var/lib/x": "/ ext4", "/srv": "/srv cifs", "/srvx": "/ ext4", "/srv/a": "/srv cifs", "/srv/my files/odb.sqlite": "/srv/my files nfs4",
	} {
		mount, kind := mountOf(table, path)
		if got := mount + " " + kind; got != want {
			t.Errorf("%s is on %q, want %q", path, got, want)
		}
		if remote := (Volume{Kind: kind}).Remote(); remote != (kind != "ext4") {
			t.Errorf("%s is remote: %v", kind, remote)
		}
	}
}

// A sentence names the file, the file system, the room and what to do.
func TestWhy(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "not", "there")
	v, err := Of(file)
	if err != nil || v.Mount == "" || v.Kind == "" || v.Size == 0 {
		t.Fatalf("%+v, %v", v, err)
	}
	for err, want := range map[error]string{
		syscall.ENOSPC: "is full; free up space", syscall.EDQUOT: "quota", syscall.EROFS: "is read-only", fs.ErrPermission: "permission denied on", syscall.EIO: "has I/O errors",
	} {
		got := Why(file, fmt.Errorf("write: %w", err))
		for _, part := range []string{want, file, v.Kind + " at " + v.Mount, "free"} {
			if !strings.Contains(got, part) {
				t.Errorf("%v: %q has no %q", err, got, part)
			}
		}
	}
	if got := Why(file, errors.New("something else")); got != "" {
		t.Errorf("it blames the file system: %s", got)
	}
	if err := Try(t.TempDir()); err != nil {
		t.Error(err)
	}
	if err := Try(filepath.Dir(file)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a folder that is not there: %v", err)
	}
}
