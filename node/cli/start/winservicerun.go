package start

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/witness"
	"signalbox.internal/node/internal/platform/supervise"
	"signalbox.internal/node/internal/platform/winservice"
	"signalbox.internal/odb/backoff"
)

// The messages in the service's log that winservice install waits for.
const (
	logServiceStarted = "Windows service started"
	logMemberReady    = "member is ready"
)

func newWinServiceRun(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "run", Short: "Run as the Windows service", Hidden: true,
		Long:    "Supervises the node or witness of a data directory. Only the service manager runs it.",
		Example: "  signalbox winservice run --dir D:/Signalbox",
		Args:    command.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return winservice.Run(cmd.Context(), a.serviceStopTimeout(a.NodeDir()), a.runService)
		},
	}
}

// inWindowsService reports whether the Windows service supervises this process.
func (a *app) inWindowsService() bool { return a.Getenv(winservice.Env) == "1" }

// serviceStopTimeout is at least the TimeoutStopSec of the systemd unit.
func (a *app) serviceStopTimeout(dir string) time.Duration {
	cfg, _, _ := config.Load(dir, a.Env.LookupEnv, nil) // the node reports invalid settings
	return max(90*time.Second, cfg.DrainTimeout+afterDrain)
}

// runService runs the member until ctx ends or it must not be restarted, and returns the service's
// exit code.
func (a *app) runService(ctx context.Context) int {
	file := &winservice.Log{Dir: a.NodeDir()}
	defer file.Close() //nolint:errcheck // there is no other log
	log := command.NewLogger(file, "info", a.logFormat())
	own := log.With("component", "winservice")
	own.InfoContext(ctx, logServiceStarted, "version", a.Version())
	defer own.InfoContext(ctx, "Windows service stopped")
	for {
		err := a.superviseMember(ctx, file, log)
		exit, final := errors.AsType[*supervise.StatusError](err)
		switch {
		case err == nil, final && exit.Status == command.ExitSetupStopped:
			return command.ExitDone
		case final:
			return exit.Status
		}
		own.ErrorContext(ctx, "cannot start the member; retrying", "error", err)
		if !backoff.Sleep(ctx, 5*time.Second) {
			return command.ExitDone
		}
	}
}

func (a *app) superviseMember(ctx context.Context, output io.Writer, log *slog.Logger) (err error) {
	dir := a.NodeDir()
	args := []string{"run", "--setup", "--dir", dir, "-o", command.OutputJSON}
	if witness.Exists(dir) {
		args = []string{"witness", "--dir", dir}
	}
	env := append(os.Environ(), command.SupervisedEnv+"=1", winservice.Env+"=1")
	var process *supervise.Process
	process, err = supervise.New(supervise.Config{
		Name: winservice.Name, Stop: a.serviceStopTimeout(dir), Log: log,
		Command: func() *exec.Cmd { return nodeCommand(a.Env.Program, args, env) },
		Stdout: func([]byte) { // both commands print one line when they are ready
			process.Well()
			log.InfoContext(ctx, logMemberReady, "component", "winservice")
		},
		Stderr: func(line []byte) { fmt.Fprintf(output, "%s\n", line) },
		Final:  func(status int) bool { return status == command.ExitNotAllowed || status == command.ExitSetupStopped },
	})
	if err != nil {
		return err
	}
	return process.Run(ctx)
}
