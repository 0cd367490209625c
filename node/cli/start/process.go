package start

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/storage/level"
	"signalbox.internal/node/internal/storage/placement"
	"signalbox.internal/node/systemd"
	"signalbox.internal/node/upgrade"
)

// process is this process as the one of a node.
func (a *app) process(cfg config.Config, manager *systemd.Notifier) (*upgrade.Process, error) {
	if a.Env.Program == "" {
		return nil, nil
	}
	binaries, err := a.binaries()
	if err != nil {
		return nil, err
	}
	return upgrade.New(upgrade.Config{
		Version: a.Version(), Program: a.installedBinary(), Running: a.Env.Program, Args: a.Env.Args, Environ: os.Environ(), //nolint:forbidigo // the next program gets the whole environment
		Stdin: a.Env.Stdin, Stdout: a.Env.Stdout, Stderr: a.Env.Stderr,
		Manager: manager, Supervised: a.Getenv(command.SupervisedEnv) == "1", Log: a.logger(cfg), Binaries: binaries, ReloadBinaries: a.binaries,
	})
}

// addTry adds the flag by which a program that runs a node asks this one whether it could
// go on with it.
func addTry(cmd *cobra.Command) *bool {
	try := cmd.Flags().Bool(upgrade.TryFlag, false, "check whether this binary can take over the node, without starting it")
	_ = cmd.Flags().MarkHidden(upgrade.TryFlag)
	return try
}

// try answers that question.
func (a *app) try(ctx context.Context, cfg config.Config) error {
	q, err := a.readQuestion()
	if err != nil {
		return err
	}
	if err := level.CheckNode(ctx, cfg.Dir, cfg.Cluster); err != nil {
		return err
	}
	steps, err := placement.Plan(ctx, cfg.Dir, q.ODB, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(cfg.Dir, datadir.LastGood)); err != nil && len(steps) > 0 {
		return fmt.Errorf("the database must be migrated, and the node has no saved configuration to serve in the meantime: %w", err)
	}
	text, err := json.Marshal(upgrade.Answer{Migrations: steps, RestoresStderr: true})
	if err != nil {
		return err
	}
	a.Out.Line("%s", text)
	return a.Out.Err
}

// readQuestion reads the input of --try. A new stored binary also checks that it could roll back.
func (a *app) readQuestion() (q upgrade.Question, err error) {
	if err := json.NewDecoder(a.Env.Stdin).Decode(&q); err != nil {
		return q, command.Usagef("--%s is for internal use by the running node: %w", upgrade.TryFlag, err)
	}
	store, err := a.binaries()
	if err != nil || store.HashAt(a.Env.Program) == "" {
		return q, err
	}
	state, _ := store.State() // an unreadable state already prevents a cluster upgrade
	if self := store.HashAt(a.Env.Program); self == state.Current.SHA256 || self == state.Previous.SHA256 {
		return q, nil // a restart or a rollback
	}
	previous := store.HashAt(q.Running)
	if q.Running == "" {
		previous = state.Current.SHA256
	}
	if previous == "" { // the installed binary needs no signature
		return q, nil
	}
	if err := store.Verify(previous); err != nil {
		return q, fmt.Errorf("it could not roll back to the running binary: %w", err)
	}
	return q, nil
}
