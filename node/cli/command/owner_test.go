//go:build unix

package command

import (
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"

	"signalbox.internal/build/testkit"
)

// What root makes in a folder of the service's user must be readable to that user.
func TestGiveToOwner(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	if os.Geteuid() != 0 {
		testkit.Missing(t, "changing the owner of a file requires root")
	}
	dir, outside := t.TempDir(), filepath.Join(t.TempDir(), "outside")
	const user = 65534
	for _, err := range []error{
		os.Chown(dir, user, user), os.MkdirAll(filepath.Join(dir, "keys"), 0o700), os.WriteFile(outside, nil, 0o600),
		os.WriteFile(filepath.Join(dir, "keys", "ca.key"), nil, 0o600), os.Symlink(outside, filepath.Join(dir, "link")), os.Link(outside, filepath.Join(dir, "hard")),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := giveToOwner(dir); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{filepath.Join(dir, "keys"): "65534", filepath.Join(dir, "keys", "ca.key"): "65534", outside: "0"} {
		if got := ownerOf(t, name); got != want {
			t.Errorf("%s belongs to %s, want %s", name, got, want)
		}
	}
}

// ownerOf returns the number of the user that a file belongs to.
func ownerOf(t *testing.T, name string) string {
	t.Helper()
	info, err := os.Lstat(name)
	if err != nil {
		t.Fatal(err)
	}
	st, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		t.Fatalf("the owner of %s is not known", name)
	}
	return strconv.FormatUint(uint64(st.Uid), 10)
}
