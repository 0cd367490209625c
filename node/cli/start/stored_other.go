//go:build !unix

package start

import (
	"context"
	"errors"
	"os/exec"
)

const canExec = false

func execInPlace(string, []string) error { return errors.ErrUnsupported }

// runChild runs a command until it exits. It shares this process's console and standard input, so
// it receives the same request to stop.
func runChild(_ context.Context, cmd *exec.Cmd) error { return cmd.Run() }
