package start

import (
	"context"

	"github.com/spf13/cobra"

	"signalbox.internal/node"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/systemd"
)

const runLong = `Runs the node in an existing data directory in the foreground and logs to
stderr. Use this command under systemd or in a container, after creating the
directory with "signalbox init".

On SIGTERM the node drains: it rejects new requests and waits up to
drain_timeout for those in flight. A second signal stops it immediately. Under
systemd, the node reports its readiness and status, notifies the watchdog while
it is healthy, and logs in the journal's format.

Until an account has a password, the node prints a one-time code to stderr for
creating the first administrator ("signalbox claim"). The code is not printed if
log_format is json; generate one with "signalbox claim --new-code".

With --setup, a directory without a node waits to be set up from the desktop app
or with "signalbox setup", and the process then runs the node. To set it up
without waiting, set SIGNALBOX_SETUP=init or SIGNALBOX_JOIN_TOKEN. Both are
ignored once the node exists.

With -o json, one line is printed to stdout when the node is ready.`

func newRun(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "run", Short: "Run an initialized node, under systemd or in a container",
		Long: runLong,
		Example: `  signalbox run --dir /var/lib/signalbox
  signalbox run --setup --dir /var/lib/signalbox
  SIGNALBOX_SETUP=init signalbox run --setup --dir /data
  SIGNALBOX_LOG_FORMAT=json signalbox run --dir /data`,
		Args: command.NoArgs,
	}
	settings := command.AddSettings(cmd, "traffic", "control", "gossip", "advertise", "roles", "log_level", "log_format")
	try := addTry(cmd)
	withSetup := cmd.Flags().Bool("setup", false, "if the directory has no node, print a link and wait to be set up")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		cfg, _, err := a.LoadConfig(settings.Given(cmd))
		if err != nil {
			return err
		}
		if *try {
			return a.try(cmd.Context(), cfg)
		}
		manager := systemd.NewNotifier(a.Getenv)
		ctx := cmd.Context()
		defer context.AfterFunc(ctx, func() { _ = manager.Tell(context.WithoutCancel(ctx), "STOPPING=1", "STATUS=draining") })()
		watchdog := &setupWatchdog{manager: manager}
		defer watchdog.stop()
		if *withSetup {
			if err := a.ensureNode(ctx, &cfg, settings.Given(cmd), watchdog); err != nil || ctx.Err() != nil {
				return err
			}
		}
		return a.runNode(ctx, node.Options{Config: cfg}, manager, func(info node.Info, again bool) error {
			watchdog.stop()
			if err := manager.Tell(ctx, "READY=1"); err != nil {
				return err
			}
			if info.Claim != "" && cfg.LogFormat != "json" && !a.inWindowsService() { // a log that machines read is kept; the code does not belong there
				showClaim(a.Err, info)
			}
			info.Claim = ""
			if again || a.Flags.Output == command.OutputTable {
				return nil
			}
			line := ready(info)
			line.Token = "" // logs of services are kept; a token does not belong there
			return a.writeReady(line)
		})
	}
	return cmd
}
