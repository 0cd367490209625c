package upgrade

import (
	"cmp"
	"context"
	"errors"
	"os"
	"time"

	"signalbox.internal/node/api"
)

// Member is the process of a node or witness, as a cluster upgrade controls it.
type Member struct {
	Process *Process
	ODB     func() string // the DSN in use
	// Restart stops the member gracefully, so that the installed binary selects the next one. It is
	// used where there is no handover.
	Restart func()
	// NoHandover makes the member restart on every platform.
	NoHandover bool
}

// Binary returns the path of the running binary, or "" if the member is embedded.
func (m Member) Binary() string {
	if m.Process == nil {
		return ""
	}
	return cmp.Or(m.Process.cfg.Running, m.Process.cfg.Program)
}

// Switchable returns an error if the process can never switch to another binary.
func (m Member) Switchable() error {
	switch {
	case m.Process == nil:
		return errors.New("it is embedded in another application")
	case os.Getpid() == 1:
		return errors.New("it is the first process in a container; upgrade it by replacing the image")
	}
	return nil
}

// Inspect runs a binary to check that it could take over, and returns its version and migrations.
// The version may be set despite an error.
func (m Member) Inspect(ctx context.Context, file string) (api.Upgrade, error) {
	found := api.Upgrade{File: file}
	err := m.Process.look(ctx, &found, Question{ODB: m.ODB()})
	return found, err
}

// Switch starts a handover to a binary, or else a restart.
func (m Member) Switch(ctx context.Context, file string, timeout time.Duration) error {
	if m.NoHandover || !canHandOver {
		m.Restart()
		return nil
	}
	_, err := m.Process.Begin(ctx, api.BeginUpgrade{File: file, TimeoutSeconds: int64(timeout / time.Second)}, Question{ODB: m.ODB()})
	return err
}

// SwitchError returns why the last handover failed, or "".
func (m Member) SwitchError() string {
	if state := m.Process.State(); state.State == api.UpgradeFailed {
		return state.Error
	}
	return ""
}
