//go:build unix

package start

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"syscall"

	"signalbox.internal/node/internal/platform/supervise"
)

const canExec = true

// execInPlace replaces this process, and returns only if that fails.
func execInPlace(file string, args []string) error {
	err := syscall.Exec(file, append([]string{file}, args...), os.Environ()) //nolint:gosec,forbidigo // its signature was verified; it needs the whole environment
	return fmt.Errorf("start %s: %w", file, err)
}

// runChild runs a command until it exits, and sends it SIGTERM when ctx is done.
func runChild(ctx context.Context, cmd *exec.Cmd) error {
	ended, err := supervise.Start(cmd)
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = cmd.Process.Signal(syscall.SIGTERM) })()
	return <-ended
}
