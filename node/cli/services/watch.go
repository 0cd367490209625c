package services

import (
	"context"
	"errors"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/runtime/deploy"
)

const (
	pollEvery  = 200 * time.Millisecond // a change must be stable for this long
	retryEvery = time.Second            // while the cluster is unavailable
)

// watcher is one run of deploy --watch.
type watcher struct {
	*deployer
	cmd     *cobra.Command
	pending []deploy.Found // tested, and waiting for the cluster
	tried   time.Time      // of the last attempt to deploy pending; zero if there was none
}

// watch tests and deploys packages after each change, until the command is interrupted.
func (d *deployer) watch(cmd *cobra.Command, paths []string) error {
	for _, p := range paths {
		if _, err := os.Stat(p); err != nil { // later, a path may be missing during a save
			_, err = deploy.FindPackages(p)
			return err
		}
	}
	ctx := cmd.Context()
	w := watcher{deployer: d, cmd: cmd}
	tracker := deploy.NewTracker(paths...)
	tick := time.NewTicker(pollEvery)
	defer tick.Stop()
	d.a.Err.Line("watching %s; press Ctrl-C to stop", screen.Clean(strings.Join(paths, ", ")))
	for ctx.Err() == nil && d.a.Out.Err == nil {
		if change, ok := tracker.Poll(); ok {
			w.test(ctx, change)
		}
		if w.pending != nil && time.Since(w.tried) >= retryEvery {
			if err := w.deploy(ctx); err != nil {
				return err
			}
		}
		tick.Reset(pollEvery) // drops a tick that was due during the work
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
	}
	return d.a.Out.Err
}

// test runs the tests of changed packages and queues them for deployment if they pass.
func (w *watcher) test(ctx context.Context, change deploy.Change) {
	w.pending, w.tried = nil, time.Time{}
	if !change.First {
		w.a.Err.Line("\n%s", w.a.Err.Paint(screen.Dim, time.Now().Format(time.TimeOnly)+" files changed"))
	}
	err := change.Err
	if err == nil {
		err = (&tester{a: w.a}).test(ctx, change.Found)
	}
	switch {
	case err == nil:
		w.pending = change.Found
	case ctx.Err() == nil:
		w.a.Report(err)
		w.a.Err.Line("not deployed; waiting for changes")
	}
}

// deploy deploys the pending packages. It returns only errors that saving a file cannot fix.
func (w *watcher) deploy(ctx context.Context) error {
	connected := false
	err := w.connected(w.cmd, func(ctx context.Context) error { //nolint:contextcheck // ctx is the command's
		connected = true
		return w.run(ctx, w.pending)
	})
	switch code := command.ExitCode(err); {
	case err == nil || ctx.Err() != nil:
	case code == command.ExitUsage || code == command.ExitNotAllowed:
		return err
	case !connected || isUnavailable(err):
		if w.tried.IsZero() {
			w.a.Report(err)
			w.a.Err.Line("retrying until the cluster is available")
		}
		w.tried = time.Now()
		return nil
	default:
		w.a.Report(err)
	}
	w.pending = nil
	return nil
}

// isUnavailable reports whether a request failed because the node or its ODB is unavailable.
func isUnavailable(err error) bool {
	p, ok := errors.AsType[*api.Problem](err)
	return command.ExitCode(err) == command.ExitUnreachable || ok && p.Status == http.StatusServiceUnavailable
}
