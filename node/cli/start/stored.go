package start

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"

	"github.com/spf13/cobra"

	"signalbox.internal/node"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/internal/ops/rolling"
	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/upgrade"
)

// launcher runs a node or witness in the binary that the remote upgrades of its data directory have
// selected.
type launcher struct {
	*app
	args []string // for a stored binary
	// inPlace replaces this process with the stored binary, which hands over to the next one.
	// Otherwise this process stays as the parent and starts each binary.
	inPlace bool
	// stopsAtEOF means that the member must stop when standard input closes.
	stopsAtEOF bool
}

// withStoredBinary makes a command that runs one node switch to a stored binary first.
func (a *app) withStoredBinary(cmd *cobra.Command) *cobra.Command {
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		flags := cmd.Flags()
		supervisor := flags.Lookup("child") != nil && !flags.Changed("child") && command.OpenBox(a.NodeDir()).Several()
		if count, err := flags.GetInt("nodes"); flags.Changed(upgrade.TryFlag) || supervisor || err == nil && count > 1 {
			return run(cmd, args)
		}
		child, _ := flags.GetBool("child") // only up has it
		l := launcher{app: a, args: a.Env.Args, inPlace: canExec, stopsAtEOF: child && !canExec || a.inWindowsService()}
		return l.run(cmd.Context(), func(ctx context.Context) error {
			cmd.SetContext(ctx)
			return run(cmd, args)
		})
	}
	return cmd
}

// binaries returns the store of the member in the data directory.
func (a *app) binaries() (*binstore.Store, error) {
	dir, err := filepath.Abs(a.NodeDir())
	if err != nil {
		return nil, err
	}
	keys, err := a.upgradeKeys(dir)
	if err != nil {
		return nil, err
	}
	return binstore.New(dir, keys), nil
}

// installedBinary returns the path by which the member is started the next time.
func (a *app) installedBinary() string {
	if store, err := a.binaries(); err == nil && store.HashAt(a.Env.Program) != "" {
		if state, err := store.State(); err == nil && state.Installed != "" {
			return state.Installed
		}
	}
	return a.Env.Program
}

// run runs the member until it ends, by calling here if no stored binary is selected.
func (l launcher) run(ctx context.Context, here func(context.Context) error) error {
	if l.stopsAtEOF {
		var stop context.CancelFunc
		ctx, stop = l.untilEOF(ctx)
		defer stop()
	}
	selected := l.selectBinary()
	for failures := 0; ; {
		var err error
		if selected == "" {
			err = l.runHere(func() error { return here(ctx) })
		} else {
			err = l.runStored(ctx, selected)
		}
		if errors.Is(err, rolling.ErrTested) {
			err = node.ErrRestart
		}
		restart := exitsWith(err, command.ExitRestart) || errors.Is(err, node.ErrRestart)
		failed := selected != "" && !restart && l.failedStart(err) && failures <= binstore.MaxStarts
		if ctx.Err() != nil || !failed && (!restart || l.inPlace) {
			return err
		}
		failures++
		if restart {
			failures = 0
		}
		next := l.selectBinary()
		if next == "" && selected == "" { // an ordinary restart, or this is the stored binary
			return err
		}
		selected = next
	}
}

func exitsWith(err error, status int) bool {
	ended, ok := errors.AsType[*upgrade.EndedError](err)
	return ok && ended.Status == status
}

// selectBinary returns the stored binary to run, or "". Only the installed binary selects one.
func (l launcher) selectBinary() string {
	store, err := l.binaries()
	if err != nil { // the command reports invalid settings
		return ""
	}
	if l.Env.Program == "" || l.Getenv(upgrade.Env) != "" || store.HashAt(l.Env.Program) != "" {
		return ""
	}
	return store.Select(l.Env.Program, l.Version(), l.startLog())
}

// startLog returns an unbuffered log, because this process may be replaced immediately.
func (l launcher) startLog() *slog.Logger {
	return command.NewLogger(l.Env.Stderr, "info", l.logFormat()).With("component", "upgrade")
}

// failedStart reports whether a stored binary ended with err before its start counted as successful.
func (l launcher) failedStart(err error) bool {
	store, storeErr := l.binaries()
	if err == nil || storeErr != nil || exitsWith(err, command.ExitNotAllowed) {
		return false
	}
	state, err := store.State()
	return err == nil && state.Starts > 0
}
