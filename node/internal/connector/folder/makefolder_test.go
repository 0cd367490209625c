package folder

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"
)

func newRoot(t *testing.T) *os.Root {
	t.Helper()
	r, err := os.OpenRoot(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = r.Close() })
	return r
}

// MkdirAll is the yardstick for the speed of the disk.
func TestDeepFolderTakesLinearTime(t *testing.T) {
	const maxRatio = 30
	r, name := newRoot(t), strings.Repeat("a/", 1000)+"a"
	start := time.Now()
	if err := r.MkdirAll("b/"+name, 0o700); err != nil {
		t.Fatal(err)
	}
	limit := max(maxRatio*time.Since(start), 3*time.Second)
	start = time.Now()
	err := makeFolder(r, name)
	if took := time.Since(start); err != nil || took > limit {
		t.Errorf("got %v after %v; want success within %v", err, took, limit)
	}
	if _, err := r.Stat(name); err != nil {
		t.Error(err)
	}
}

func TestFolderBelowAFileOrLink(t *testing.T) {
	r := newRoot(t)
	if err := errors.Join(r.MkdirAll("a", 0o700), r.MkdirAll("b", 0o700), r.WriteFile("a/file", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"a/file", "a/file/x/y"} {
		if err := makeFolder(r, name); !errors.Is(err, errNoFolder) {
			t.Errorf("%s: got %v; want %v", name, err, errNoFolder)
		}
	}
	if err := r.Symlink("../b", "a/link"); err != nil {
		t.Skipf("no symbolic links: %v", err)
	}
	err := makeFolder(r, "a/link/x/y")
	if _, missing := r.Stat("b/x/y"); err != nil || missing != nil {
		t.Errorf("through a link inside the root: %v, %v", err, missing)
	}
}
