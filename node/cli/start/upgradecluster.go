package start

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/upgradeapi"
)

const (
	clusterStepTimeout = 5 * time.Minute
	clusterPollEvery   = 250 * time.Millisecond
	maxSignatureFile   = 4096
)

// upgradeFlags are the flags of the upgrade command.
type upgradeFlags struct {
	cluster, wait, status, abort, interrupt bool
	timeout, workTimeout                    time.Duration
}

// clusterUpgrader starts and follows a cluster upgrade.
type clusterUpgrader struct {
	*app
	given  upgradeFlags
	client *client.Client    // nil while it is disconnected
	shown  map[string]string // the last progress line of each member
}

func (a *app) upgradeCluster(ctx context.Context, given upgradeFlags, files []string) error {
	u := &clusterUpgrader{app: a, given: given, shown: map[string]string{}}
	defer u.disconnect()
	if given.status {
		return u.call(func(c *client.Client) error { return u.showStatus(ctx, c) })
	}
	now, err := u.start(ctx, files)
	if err == nil {
		now, err = u.follow(ctx, now)
	}
	if err != nil {
		return err
	}
	failure := upgradeFailure(now, given.abort)
	if failure == nil && given.wait {
		failure = u.awaitSync(ctx)
	}
	return errors.Join(failure, a.Show(now, func(o *screen.Screen) { showProgress(o, now) }))
}

// call calls the API. It reconnects after a failure, because a restarted node has a new local token.
func (u *clusterUpgrader) call(f func(*client.Client) error) (err error) {
	if u.client == nil {
		if u.client, err = u.Connect(); err != nil {
			return err
		}
	}
	if err = f(u.client); err != nil {
		u.disconnect()
	}
	return err
}

func (u *clusterUpgrader) disconnect() {
	if u.client != nil {
		u.client.Close()
		u.client = nil
	}
}

// start uploads the binaries and starts the upgrade, or aborts the one in progress.
func (u *clusterUpgrader) start(ctx context.Context, files []string) (now upgradeapi.ClusterUpgrade, err error) {
	if u.given.timeout < 10*time.Second || u.given.timeout > time.Hour {
		return now, command.Usagef("invalid --timeout %s: must be between 10s and 1h for a cluster upgrade", u.given.timeout)
	}
	signatures := make([][]byte, len(files))
	for i, file := range files {
		if signatures[i], err = readSignature(file); err != nil {
			return now, err
		}
	}
	err = u.call(func(c *client.Client) error {
		if u.given.abort {
			now, err = c.Call(ctx, upgradeapi.AbortClusterUpgrade, wire.None{})
			return err
		}
		in := upgradeapi.BeginClusterUpgrade{TimeoutSeconds: int64(u.given.timeout / time.Second), Interrupt: u.given.interrupt}
		for i, file := range files {
			u.Note("Uploading %s …", screen.Clean(file))
			binary, err := uploadBinary(ctx, c, file, signatures[i])
			if err != nil {
				return err
			}
			in.Binaries = append(in.Binaries, binary.SHA256)
		}
		now, err = c.Call(ctx, upgradeapi.BeginClusterUpgradeOp, wire.WithBody(in))
		return err
	})
	return now, err
}

// readSignature returns the content of the signature file of a binary.
func readSignature(binary string) ([]byte, error) {
	if _, err := os.Stat(binary); err != nil {
		return nil, command.Failf(command.ExitNotFound, "upgrade: %w", err)
	}
	file, err := os.Open(binary + ".minisig")
	if err != nil {
		return nil, command.Failf(command.ExitNotFound, "a cluster upgrade requires a signed binary: %w", err).Trying("minisign -S -m %s", screen.Quote(binary))
	}
	defer file.Close() //nolint:errcheck // only read
	return io.ReadAll(io.LimitReader(file, maxSignatureFile))
}

func uploadBinary(ctx context.Context, c *client.Client, path string, signature []byte) (base.UpgradeBinary, error) {
	file, err := os.Open(path)
	if err != nil {
		return base.UpgradeBinary{}, err
	}
	defer file.Close() //nolint:errcheck // only read
	return c.UploadBinary(ctx, file, signature)
}

// follow shows the progress until the upgrade is over. Requests may fail meanwhile, because the node
// that serves them is upgraded too.
func (u *clusterUpgrader) follow(ctx context.Context, now upgradeapi.ClusterUpgrade) (upgradeapi.ClusterUpgrade, error) {
	heard := time.Now()
	tick := time.NewTicker(clusterPollEvery)
	defer tick.Stop()
	for !now.Over() {
		select {
		case <-ctx.Done():
			return now, command.Failf(command.ExitFailed, "the upgrade continues in the cluster").Trying("signalbox upgrade --status, or --abort to roll it back")
		case <-tick.C:
		}
		var next upgradeapi.ClusterUpgrade
		err := u.call(func(c *client.Client) (err error) {
			next, err = c.Call(ctx, upgradeapi.GetClusterUpgrade, wire.None{})
			return err
		})
		switch {
		case err != nil && time.Since(heard) > u.given.timeout+time.Minute:
			return now, fmt.Errorf("no node has reported upgrade progress since %s: %w", heard.Format(time.TimeOnly), err)
		case err != nil:
			continue
		case next.ID != now.ID:
			return now, command.Failf(command.ExitFailed, "another upgrade has been started in the meantime").Trying("signalbox upgrade --status")
		}
		now, heard = next, time.Now()
		for _, s := range now.Members {
			if line := s.State + screen.Pick(detail(s) == "", "", ": "+detail(s)); u.shown[s.ID] != line {
				u.shown[s.ID] = line
				u.Note("%s: %s", screen.Clean(s.Name), screen.Clean(line))
			}
		}
	}
	return now, nil
}

func detail(s upgradeapi.UpgradeStep) string { return screen.Pick(s.Error != "", s.Error, s.Waiting) }

// upgradeFailure returns an error unless an upgrade ended as the user wanted.
func upgradeFailure(now upgradeapi.ClusterUpgrade, aborting bool) error {
	undone := now.State == upgradeapi.ClusterUpgradeRejected || now.State == upgradeapi.ClusterUpgradeRolledBack
	switch {
	case aborting && now.Committed:
		return command.Failf(command.ExitConflict, "the upgrade was committed before it could be aborted")
	case now.State == upgradeapi.ClusterUpgradeDone, aborting && undone:
		return nil
	case undone && slices.ContainsFunc(now.Members, func(s upgradeapi.UpgradeStep) bool { return s.Work != nil }):
		return command.Failf(command.ExitFailed, "%s; every member runs its previous binary", now.Error).Trying("a longer --timeout, or --interrupt to cancel that work")
	case undone:
		return command.Failf(command.ExitFailed, "%s; every member runs its previous binary", now.Error)
	case now.Committed:
		return command.Failf(command.ExitFailed, "%s; the upgrade is committed and cannot be rolled back", now.Error).Trying("fix the cause, then repeat the upgrade")
	}
	return command.Failf(command.ExitFailed, "%s", now.Error).Trying("start the members that have not rolled back; they then do so automatically")
}

// awaitSync waits until every node is up and at the latest revision.
func (u *clusterUpgrader) awaitSync(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, u.given.timeout)
	defer cancel()
	if synced, err := command.AwaitSync(ctx, u.call); !synced {
		return errors.Join(command.Failf(command.ExitFailed, "after %s, some nodes are still not up or not at the latest revision", u.given.timeout).Trying("signalbox nodes"), err)
	}
	return nil
}

// upgradeStatus is the output of upgrade --status.
type upgradeStatus struct {
	upgradeapi.ClusterUpgrade
	Current []upgradeapi.UpgradeMember `json:"current_members"`
}

func (u *clusterUpgrader) showStatus(ctx context.Context, c *client.Client) (err error) {
	var status upgradeStatus
	if status.ClusterUpgrade, err = c.Call(ctx, upgradeapi.GetClusterUpgrade, wire.None{}); err != nil {
		return err
	}
	if status.Current, err = c.List(ctx, upgradeapi.ListUpgradeMembers, wire.None{}); err != nil {
		return err
	}
	return u.Show(status, func(o *screen.Screen) {
		if status.Over() {
			var rows [][]screen.Cell
			for _, m := range status.Current {
				rows = append(rows, screen.Row(m.Name, screen.Pick(m.Witness, "witness", "node"), m.Version, m.Platform, screen.Pick(m.Obstacle == "", "possible", m.Obstacle)))
			}
			o.Table([]string{"MEMBER", "TYPE", "VERSION", "PLATFORM", "REMOTE UPGRADE"}, rows)
			o.Line("")
		}
		showProgress(o, status.ClusterUpgrade)
	})
}

func showProgress(o *screen.Screen, now upgradeapi.ClusterUpgrade) {
	if now.State == upgradeapi.ClusterUpgradeNone {
		o.Line("No cluster upgrade has been run yet.")
		return
	}
	var rows [][]screen.Cell
	for _, s := range now.Members {
		rows = append(rows, screen.Row(s.Name, screen.Styled(screen.StyleIf(s.Error != "", screen.Red), s.State), s.From, s.Version, detail(s)))
	}
	o.Table([]string{"MEMBER", "STEP", "FROM", "VERSION", "REASON"}, rows)
	o.Line("")
	state := map[string]string{upgradeapi.ClusterUpgradeRollingBack: "is rolling back", upgradeapi.ClusterUpgradeRolledBack: "was rolled back", upgradeapi.ClusterUpgradeRejected: "was rejected", upgradeapi.ClusterUpgradeFailed: "failed"}[now.State]
	line := "The upgrade started at " + screen.LocalTime(now.Begun) + " by " + now.By + " " + screen.Pick(state != "", state, "is "+now.State)
	if now.Error != "" {
		line += ": " + now.Error
	}
	if !now.Over() {
		line += "; " + now.Driver + " is coordinating it"
	}
	o.Line("%s.", screen.Clean(line))
}
