package start

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"runtime/debug"
	"time"

	"signalbox.internal/node"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/internal/ops/rolling"
	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/upgrade"
)

// runHere runs the member in this process. The binary of a pending attempt records its crash or
// error, because it may have no parent process that could.
func (l launcher) runHere(here func() error) error {
	store, err := l.binaries()
	if err != nil { // the command reports invalid settings
		return here()
	}
	if _, pending := store.PendingAt(l.Env.Program); !pending {
		return here()
	}
	output, err := store.OpenOutput()
	if err != nil { // the host's log still has the output
		return here()
	}
	defer output.Close() //nolint:errcheck // as above
	_ = debug.SetCrashOutput(output, debug.CrashOptions{})
	err = here()
	_, handedOver := errors.AsType[*upgrade.EndedError](err)
	expected := handedOver || errors.Is(err, rolling.ErrTested) || errors.Is(err, node.ErrRestart)
	if _, pending := store.PendingAt(l.Env.Program); pending && err != nil && !expected {
		_, _ = fmt.Fprintln(output, err)
	}
	return err
}

// runStored runs a stored binary until it exits.
func (l launcher) runStored(ctx context.Context, file string) error {
	if l.inPlace {
		return execInPlace(file, l.args)
	}
	store, err := l.binaries()
	if err != nil {
		return err
	}
	alive, kill := context.WithCancel(context.WithoutCancel(ctx)) // runChild stops it gracefully
	defer kill()
	cmd := exec.CommandContext(alive, file, l.args...) //nolint:gosec // its signature was verified
	cmd.Stdin, cmd.Stdout, cmd.Stderr = l.Env.Stdin, l.Env.Stdout, l.Env.Stderr
	if l.stopsAtEOF { // on Windows, this process's pending read would block the child's calls on a shared pipe
		cmd.Stdin = nil
		input, err := cmd.StdinPipe()
		if err != nil {
			return err
		}
		defer context.AfterFunc(ctx, func() { _ = input.Close() })()
	}
	output := binstore.Output{Tee: l.Env.Stderr}
	attempt, pending := store.PendingAt(file)
	if pending {
		cmd.Stderr, cmd.WaitDelay = &output, time.Second
		defer time.AfterFunc(attempt.StartTimeout(), func() {
			if !store.Started() {
				kill()
			}
		}).Stop()
	}
	debug.FreeOSMemory()
	err = runChild(ctx, cmd)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = &upgrade.EndedError{Status: max(exit.ExitCode(), command.ExitFailed)}
	}
	if _, pending := store.PendingAt(file); pending && err != nil && !exitsWith(err, command.ExitRestart) {
		store.SaveOutput(&output)
	}
	if alive.Err() == nil || ctx.Err() != nil {
		return err
	}
	why := fmt.Sprintf("version %s did not start within %s", attempt.To.Version, attempt.StartTimeout())
	l.startLog().WarnContext(ctx, "abandoning the upgrade on this member", "error", why)
	if err := store.Abandon(why); err != nil {
		return fmt.Errorf("%s: %w", why, err)
	}
	return node.ErrRestart
}
