package start

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/internal/ops/setup"
	"signalbox.internal/node/internal/ops/witness"
	"signalbox.internal/node/systemd"
)

// The variables with which run --setup sets a node up without waiting.
const (
	setupEnv     = "SIGNALBOX_SETUP"
	joinTokenEnv = "SIGNALBOX_JOIN_TOKEN" // the name of a variable
)

// ensureNode sets up the data directory if it has no node, and then reloads cfg. It also
// returns nil if ctx ends first.
func (a *app) ensureNode(ctx context.Context, cfg *config.Config, flags map[string]string, watchdog *setupWatchdog) error {
	if config.Exists(cfg.Dir) {
		if err := setup.RemoveState(cfg.Dir); err != nil { // left if the process was killed just after a setup
			a.logger(*cfg).WarnContext(ctx, "cannot clean up after setup", "component", "setup", "error", err)
		}
		return nil
	}
	if witness.Exists(cfg.Dir) {
		return command.Failf(command.ExitNotAllowed, "%s contains a witness, which cannot also be a node", cfg.Dir).Trying("choose another directory with --dir")
	}
	in := setup.Config{
		Dir: cfg.Dir, Env: a.Env.LookupEnv, Flags: flags, Version: a.Version(), DiscoveryPort: a.Env.DiscoveryPort, Log: a.logger(*cfg),
		HashPassword: access.HashPassword, NeedsRoot: needsRoot,
	}
	if watchdog.manager != nil && os.Geteuid() != 0 && command.HasService(cfg.Dir) {
		in.RootCommand = "signalbox config rights --dir " + screen.Quote(cfg.Dir) + " && systemctl daemon-reload && systemctl restart signalbox"
	}
	defer a.HandOver(cfg.Dir)
	var err error
	switch mode, token := a.Getenv(setupEnv), strings.TrimSpace(a.Getenv(joinTokenEnv)); {
	case mode != "" && mode != "init":
		return command.Usagef("invalid %s %q: the only value is init", setupEnv, mode).Trying("to join a cluster, set %s instead", joinTokenEnv)
	case mode != "" && token != "":
		return command.Usagef("%s and %s cannot both be set: a node either creates a cluster or joins one", setupEnv, joinTokenEnv)
	case mode == "" && token == "":
		err = a.waitForSetup(ctx, in, cfg, watchdog)
	default:
		if err = setup.Unattended(ctx, in, token); err == nil {
			*cfg, _, err = a.LoadConfig(flags)
		}
	}
	if ctx.Err() != nil {
		return nil
	}
	return err
}

func needsRoot(settings []config.Origin) bool {
	var r rights
	r.add(settings)
	return len(r.Capabilities) > 0
}

// waitForSetup runs setup mode until a client has set the host up.
func (a *app) waitForSetup(ctx context.Context, in setup.Config, cfg *config.Config, watchdog *setupWatchdog) error {
	server, err := setup.Open(ctx, in)
	if err != nil {
		return err
	}
	// A command that stops this process waits for its lock, and its caller may start the unit
	// next. Release the lock as late as possible, so that the unit is inactive by then.
	flush := a.AtEnd
	a.AtEnd = func() { flush(); server.Close() }
	in.Log.InfoContext(ctx, "waiting for setup; run signalbox setup --link to print the link", "component", "setup", "urls", server.Link().URLs)
	if cfg.LogFormat != "json" && watchdog.manager == nil && !a.inWindowsService() { // a collected log, such as the journal, must not contain the code
		showSetupInvitation(a.Err, server.Link().Text())
	}
	if err := watchdog.start(ctx, in.Log); err != nil {
		return err
	}
	switch err := server.Run(ctx); {
	case errors.Is(err, setup.ErrStopped):
		return command.Failf(command.ExitSetupStopped, "%w", err).Trying("start the node when it is set up: %s", command.StartCommand(in.Dir))
	case err != nil:
		return err
	}
	server.Close()
	watchdog.nodeStarts()
	if *cfg, _, err = a.LoadConfig(in.Flags); err == nil {
		cfg.Control = server.ControlAddress(*cfg)
	}
	return err
}

func showSetupInvitation(o *screen.Screen, link string) {
	o.Line("This host is waiting for setup. Open this link in the desktop app, or pass it to")
	o.Line("signalbox setup. Anyone who has the link can set up the host:")
	o.Line("")
	o.Line("    %s", link)
	o.Line("")
}

// firstStartTimeout equals the unit's TimeoutStartSec, which no longer applies once setup mode
// has reported readiness.
const firstStartTimeout = 5 * time.Minute

// setupWatchdog reports to systemd from the start of setup mode until the node is ready.
type setupWatchdog struct {
	manager  *systemd.Notifier // nil without systemd
	deadline atomic.Pointer[time.Time]
	cancel   context.CancelFunc
	running  sync.WaitGroup
}

func (w *setupWatchdog) start(ctx context.Context, log *slog.Logger) error {
	if err := w.manager.Tell(ctx, "READY=1"); err != nil {
		return err
	}
	ctx, w.cancel = context.WithCancel(ctx)
	w.running.Go(func() {
		w.manager.Follow(ctx, systemd.FollowConfig{Alive: w.alive, Status: w.status, Every: statusEvery, Log: log})
	})
	return nil
}

func (w *setupWatchdog) nodeStarts() { w.deadline.Store(new(time.Now().Add(firstStartTimeout))) }

func (w *setupWatchdog) alive(context.Context) error {
	if deadline := w.deadline.Load(); deadline != nil && time.Now().After(*deadline) {
		return fmt.Errorf("the node did not start within %s of its setup", firstStartTimeout)
	}
	return nil
}

func (w *setupWatchdog) status() string {
	if w.deadline.Load() != nil {
		return "starting"
	}
	return "waiting for setup; run signalbox setup --link"
}

// stop may be called without start, and more than once.
func (w *setupWatchdog) stop() {
	if w.cancel != nil {
		w.cancel()
		w.running.Wait()
	}
}
