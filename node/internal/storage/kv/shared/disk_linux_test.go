package shared_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"signalbox.internal/build/testkit"
)

// A holder with a full disk hands over, and loses nothing even if it is the last node to stop.
func TestHolderWithFullDisk(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	for name, handsOver := range map[string]bool{"after the handover": true, "at once": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			all := stoppedNodes(t, generousLag, "n1", "n2")
			for _, n := range all {
				dir := t.TempDir()
				if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=8m"); err != nil {
					testkit.Missing(t, "cannot mount a small disk: %v", err)
				}
				t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
				n.file = filepath.Join(dir, "redis.log")
				n.start(t)
			}
			first, others := holder(t, all...)
			testkit.Succeeds(t, func() error { _, err := os.Stat(first.file); return err })
			if err := os.WriteFile(first.file+".filler", make([]byte, 8<<20), 0o600); !errors.Is(err, syscall.ENOSPC) {
				t.Fatalf("fill the disk: %v", err)
			}
			value := strings.Repeat("x", 100_000)
			if got := do(t, first.Shared, "SET", "before", value); got != "OK" {
				t.Fatalf("a write that fits in the reserve returned %v", got)
			}
			if handsOver {
				testkit.Eventually(t, "the follower takes over", others[0].IsPrimary)
				do(t, first.Shared, "SET", "after", "1")
			}
			others[0].stop()
			first.stop()
			for _, n := range all {
				n.start(t)
			}
			if do(t, first.Shared, "GET", "before") != value {
				t.Error("a confirmed write is lost")
			}
			if handsOver {
				first.expect(t, "after", "1")
			}
		})
	}
}
