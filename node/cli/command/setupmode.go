package command

import (
	"context"

	"signalbox.internal/node/internal/ops/setup"
	"signalbox.internal/node/wire/hostapi"
)

// StopSetupMode stops the process that is waiting for setup in the data directory, if any, so
// that a local command can set the directory up.
func (a *App) StopSetupMode(ctx context.Context, next hostapi.SetupAction) error {
	stopped, err := setup.Stop(ctx, a.NodeDir(), next)
	if stopped {
		a.Note("Stopped the process that was waiting for setup.")
	}
	return err
}
