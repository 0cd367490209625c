package start

import (
	"context"
	"errors"
	"os/exec"

	"signalbox.internal/node/internal/platform/supervise"
)

const canExec = false

func execInPlace(string, []string) error { return errors.ErrUnsupported }

// runChild runs a command until it exits, or until this process is killed. It shares this process's
// console, so it receives the same Ctrl-C.
func runChild(_ context.Context, cmd *exec.Cmd) error {
	if err := cmd.Start(); err != nil {
		return err
	}
	defer supervise.Contain(cmd.Process)()
	return cmd.Wait()
}
