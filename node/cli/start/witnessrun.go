package start

import (
	"context"
	"encoding/json"
	"errors"
	"os"

	"signalbox.internal/node"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/ops/witness"
	"signalbox.internal/node/upgrade"
)

// launchWitness runs the witness of the data directory, in a stored binary if one is selected.
func (a *app) launchWitness(ctx context.Context) error {
	args := []string{"witness", "--dir", a.NodeDir(), "-o", a.Flags.Output} // without the token of a first start
	return launcher{app: a, args: args, stopsAtEOF: a.inWindowsService()}.run(ctx, func(ctx context.Context) error { return a.runWitness(ctx, args) })
}

// runWitness runs the witness in this process. It returns [node.ErrRestart] to switch binaries.
func (a *app) runWitness(ctx context.Context, args []string) error {
	log := command.NewLogger(a.Env.Stderr, "info", "")
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	binaries, err := a.binaries()
	if err != nil {
		return err
	}
	process := upgrade.Member{ODB: func() string { return "" }, Restart: func() { stop(node.ErrRestart) }, NoHandover: true}
	if a.Env.Program != "" {
		process.Process, err = upgrade.New(upgrade.Config{
			Version: a.Version(), Program: a.Env.Program, Args: args, Environ: os.Environ(), Log: log, //nolint:forbidigo // a new binary is checked with the whole environment
		})
		if err != nil {
			return err
		}
	}
	w, err := witness.Open(ctx, a.NodeDir(), witness.Program{Version: a.Version(), Binaries: binaries, Process: process}, log)
	if errors.Is(err, witness.ErrRemoved) {
		return command.Failf(command.ExitNotAllowed, "%w", err)
	}
	if err != nil {
		return err
	}
	info := w.Info()
	if err := a.Show(info, func(o *screen.Screen) {
		o.Line("Running as witness %s of cluster %s, reachable at %s.", info.Name, info.Cluster, info.Address)
	}); err != nil {
		return err
	}
	err = w.Run(ctx)
	switch {
	case errors.Is(err, witness.ErrRemoved):
		return command.Failf(command.ExitNotAllowed, "%w", err)
	case errors.Is(context.Cause(ctx), node.ErrRestart):
		return errors.Join(node.ErrRestart, err)
	}
	return err
}

// tryWitness responds to a running witness that asks whether this binary could take over.
func (a *app) tryWitness(ctx context.Context) error {
	if _, err := a.readQuestion(); err != nil {
		return err
	}
	steps, err := witness.Try(ctx, a.NodeDir())
	if err != nil {
		return err
	}
	return json.NewEncoder(a.Env.Stdout).Encode(upgrade.Answer{Migrations: steps})
}
