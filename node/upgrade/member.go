package upgrade

import (
	"cmp"
	"context"
	"errors"
	"os"
	"time"

	"signalbox.internal/node/wire/upgradeapi"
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
func (m Member) Inspect(ctx context.Context, file string) (upgradeapi.Upgrade, error) {
	found := upgradeapi.Upgrade{File: file}
	_, err := m.Process.look(ctx, &found, m.question())
	return found, err
}

// Switch starts a handover to a binary, or else a restart. The caller has already waited for running work.
func (m Member) Switch(ctx context.Context, file string, timeout time.Duration) error {
	if m.NoHandover || !canHandOver {
		m.Restart()
		return nil
	}
	_, err := m.Process.Begin(ctx, upgradeapi.BeginUpgrade{File: file, TimeoutSeconds: int64(timeout / time.Second), Interrupt: true}, m.question())
	return err
}

func (m Member) question() Question { return Question{ODB: m.ODB(), Running: m.Binary()} }

// CanHandOver reports whether the process can be replaced without closing its ports.
func (m Member) CanHandOver() bool { return !m.NoHandover && m.Process.able() == nil }

// Replace starts a handover to the binary that a restart would run, unless one is in progress.
func (m Member) Replace(ctx context.Context, timeout time.Duration) error {
	p := m.Process
	if !p.State().Over() {
		return nil
	}
	file := p.cfg.Program
	installed, err := p.describe(ctx, file)
	if err != nil {
		return err
	}
	if p.cfg.ReloadBinaries != nil {
		binaries, err := p.cfg.ReloadBinaries()
		if err != nil {
			return err
		}
		file = cmp.Or(binaries.Preview(installed.Version), file)
	}
	return m.Switch(ctx, file, timeout)
}

// SwitchError returns why the last handover failed, or "".
func (m Member) SwitchError() string {
	if state := m.Process.State(); state.State == upgradeapi.UpgradeFailed {
		return state.Error
	}
	return ""
}
