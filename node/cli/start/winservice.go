package start

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/setup"
	"signalbox.internal/node/internal/ops/witness"
	"signalbox.internal/node/internal/platform/winservice"
	"signalbox.internal/odb/backoff"
)

func newWinService(a *app) *cobra.Command {
	install := &cobra.Command{
		Use: "install", Short: "Install and start the Windows service",
		Long: `Copies this binary to Program Files, registers the service and waits until it
has started. The data directory is Signalbox in ProgramData, unless you specify
--dir. If it has no node or witness, the command prints a setup link.

If the service is already installed, it is restarted with this binary.`,
		Example: `  signalbox winservice install
  signalbox winservice install --dir D:/Signalbox`,
		Args: command.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return a.installService(cmd.Context()) },
	}
	uninstall := &cobra.Command{
		Use: "uninstall", Short: "Stop and remove the Windows service",
		Long: `Stops the node gracefully and removes the service. The data directory and the
binary are retained, and the node remains a member of its cluster.`,
		Example: `  signalbox winservice uninstall`,
		Args:    command.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			r, err := winservice.Uninstall(cmd.Context())
			if err != nil {
				return err
			}
			return a.Show(r, func(o *screen.Screen) { o.Line("Removed the service. %s and %s are retained.", r.Dir, r.Binary) })
		},
	}
	cmd := &cobra.Command{
		Use: "winservice", Short: "Run the node as a Windows service",
		Long: `Manages the Windows service signalbox, which starts at boot under an
unprivileged virtual account and restarts the node if it fails. Run these
commands on the host, as an administrator.`,
		Example: `  signalbox winservice install
  signalbox winservice uninstall`,
	}
	cmd.AddCommand(newWinServiceRun(a))
	return command.Parent(cmd, command.NeedsSupportedOS(install), uninstall)
}

// installedService is the output of winservice install.
type installedService struct {
	winservice.Registration

	Log  string `json:"log"`
	Link string `json:"link,omitempty"` // only in setup mode
}

func (a *app) installService(ctx context.Context) error {
	dir, err := a.serviceDir()
	if err != nil {
		return err
	}
	source, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this binary: %w", err)
	}
	out := installedService{Log: winservice.LogPath(dir)}
	earlier, _ := os.ReadFile(out.Log) // a new service has none
	if out.Registration, err = winservice.Install(ctx, winservice.Config{Source: source, Dir: dir, StopTimeout: a.serviceStopTimeout(dir)}); err != nil {
		return err
	}
	if out.Link, err = awaitService(ctx, dir, string(earlier)); err != nil {
		return command.Failf(command.ExitFailed, "the service is installed, but its node has not started: %w", err).
			Trying("read %s, correct the cause, and install again", out.Log)
	}
	return a.Show(out, func(o *screen.Screen) {
		o.Line("The service %s is running.\n", winservice.Name)
		o.Facts([2]string{"  Account", out.Account}, [2]string{"  Binary", out.Binary}, [2]string{"  Data directory", out.Dir}, [2]string{"  Log", out.Log})
		if out.Link != "" {
			o.Line("")
			showSetupInvitation(o, out.Link)
		}
	})
}

// serviceDir returns the data directory to install the service for. It rejects one with unrelated
// files, because the installation replaces their permissions.
func (a *app) serviceDir() (string, error) {
	dir, err := winservice.DefaultDir()
	if err == nil && (a.Flags.Dir != "" || a.Getenv("SIGNALBOX_DIR") != "") {
		dir, err = filepath.Abs(a.NodeDir())
	}
	if err != nil {
		return "", err
	}
	entries, _ := os.ReadDir(dir) // the installation reports an unusable directory
	_, noLog := os.Stat(winservice.LogPath(dir))
	if len(entries) > 0 && noLog != nil && !config.Exists(dir) && !witness.Exists(dir) {
		return "", command.Failf(command.ExitConflict, "%s is not empty, and is not the data directory of one node or witness", dir).Trying("choose another directory with --dir")
	}
	return dir, nil
}

// awaitService waits until the service's member is ready, fails, or has a setup link. earlier is the
// content of the log before the service was started.
func awaitService(ctx context.Context, dir, earlier string) (link string, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, firstStartTimeout, fmt.Errorf("it was not ready within %s", firstStartTimeout))
	defer cancel()
	for backoff.Sleep(ctx, 200*time.Millisecond) {
		log, _ := os.ReadFile(winservice.LogPath(dir)) // the service creates it
		added, appended := strings.CutPrefix(string(log), earlier)
		if !appended {
			rotated, _ := os.ReadFile(winservice.LogPath(dir) + ".1")
			added = strings.TrimPrefix(string(rotated), earlier) + added
		}
		_, added, _ = strings.Cut(added, logServiceStarted)
		if strings.Contains(added, logMemberReady) {
			return "", nil
		}
		if link, err := setup.Link(dir); err == nil {
			return link.Text(), nil
		}
		if _, why, failed := strings.Cut(added, "\n"+api.TextCommandFailed+" "); failed {
			why, _, _ = strings.Cut(why, "\n")
			return "", errors.New(why)
		}
	}
	return "", context.Cause(ctx)
}
