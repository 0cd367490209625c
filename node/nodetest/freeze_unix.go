//go:build unix

package nodetest

import (
	"fmt"
	"os"
	"strings"
	"syscall"

	"signalbox.internal/build/testkit"
)

// Freeze stops the box's time.
func (b *Box) Freeze() {
	b.down()
	if err := b.Signal(syscall.SIGSTOP); err != nil {
		b.fleet.T.Fatalf("freeze %s: %v", b.Name, err)
	}
	// One thread receives the signal. On a busy machine, the others can still commit a write until it is scheduled.
	testkit.Eventually(b.fleet.T, b.Name+" to stop", func() bool { return !isRunning(b.cmd.Process.Pid) })
}

// isRunning reports whether a process is neither stopped nor ended. It is false where there is no /proc.
func isRunning(pid int) bool {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	return err == nil && !strings.Contains(string(status), "State:\tT") && !strings.Contains(string(status), "State:\tZ")
}

// Thaw lets it go on.
func (b *Box) Thaw() {
	if err := b.Signal(syscall.SIGCONT); err != nil {
		b.fleet.T.Fatalf("thaw %s: %v", b.Name, err)
	}
	b.age.Add(1)
}
