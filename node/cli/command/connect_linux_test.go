package command

import (
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
)

func TestTargetOfAnotherUser(t *testing.T) {
	dir := box(t, "https://one:1")
	keys := filepath.Join(dir, "keys")
	if err := os.Chmod(keys, 0); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.Chmod(keys, 0o700) })
	if os.Geteuid() == 0 { // root may read every file, so this thread accesses files as another user
		const nobody = 65534
		for _, path := range []string{filepath.Dir(dir), dir, filepath.Join(dir, "run"), filepath.Join(dir, "run", "node.json")} {
			if err := os.Chown(path, nobody, nobody); err != nil {
				t.Fatal(err)
			}
		}
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		if err := syscall.Setfsuid(nobody); err != nil {
			t.Fatal(err)
		}
		defer func() { _ = syscall.Setfsuid(0) }()
	}
	a := NewApp(Env{LookupEnv: func(string) (string, bool) { return "", false }})
	a.Flags.Dir = dir
	if _, err := a.Target(); ExitCode(err) != ExitNotAllowed {
		t.Errorf("target() = %v, want exit code %d", err, ExitNotAllowed)
	}
}
