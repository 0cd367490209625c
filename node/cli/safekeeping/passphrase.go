package safekeeping

import (
	"errors"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textfile"
)

// passphraseVar is where a passphrase may come from.
const passphraseVar = "SIGNALBOX_PASSPHRASE"

// passphrases finds the passphrase of a backup.
type passphrases struct {
	a    *app
	file string
}

func (a *app) addPassphrase(cmd *cobra.Command) *passphrases {
	p := &passphrases{a: a}
	cmd.Flags().StringVar(&p.file, "passphrase-file", "", "file containing the passphrase, or - for standard input (default: "+passphraseVar+", or a prompt)")
	_ = cmd.MarkFlagFilename("passphrase-file")
	return p
}

// AddPassphrase adds --passphrase-file to a command of another package. The returned function
// reads the passphrase of an existing backup.
func AddPassphrase(shared *command.App, cmd *cobra.Command) func() (string, error) {
	return (&app{shared}).addPassphrase(cmd).forOpening
}

// given takes the passphrase from the file or from the environment, and reports
// whether one of them has it.
func (p *passphrases) given() (string, bool, error) {
	if p.file != "" {
		in := p.a.NewInput()
		text, err := in.Read(p.file)
		return textfile.TrimEnd(text), true, err
	}
	text, err := command.DecodeText(passphraseVar, []byte(p.a.Getenv(passphraseVar)))
	return text, text != "", err
}

// forOpening returns the passphrase of a backup that exists.
func (p *passphrases) forOpening() (string, error) {
	text, ok, err := p.given()
	if ok || err != nil {
		return text, err
	}
	return p.ask("backup passphrase")
}

// forMaking returns a passphrase to make a backup with; one that is typed is
// typed twice.
func (p *passphrases) forMaking() (string, error) {
	text, ok, err := p.given()
	if err != nil {
		return "", err
	}
	if !ok {
		if text, err = p.ask("new passphrase"); err != nil {
			return "", err
		}
	}
	if err := backup.CheckPassphrase(text); err != nil {
		if e, ours := errors.AsType[*odb.Error](err); ours && len(e.Faults) > 0 {
			return "", command.Usagef("the passphrase %s", e.Faults[0].Message)
		}
		return "", command.Usagef("%w", err)
	}
	if ok {
		return text, nil
	}
	again, err := p.ask("repeat passphrase")
	if err != nil {
		return "", err
	}
	if again != text {
		return "", command.Failf(command.ExitFailed, "the passphrases do not match; no backup was created")
	}
	return text, nil
}

func (p *passphrases) ask(what string) (string, error) {
	if !command.IsTerminal(p.a.Env.Stdin) {
		return "", command.Usagef("a passphrase is required, but there is no terminal to prompt on").
			Trying("--passphrase-file FILE, or %s", passphraseVar)
	}
	in := p.a.NewInput()
	return in.Secret(what)
}

// fileFault gives what is wrong with a backup its exit code and advice.
func fileFault(err error) error {
	switch {
	case errors.Is(err, backup.ErrPassphrase):
		return command.Failf(command.ExitNotAllowed, "%w", err).Trying("use the passphrase that the backup was created with; it cannot be decrypted without it")
	case errors.Is(err, backup.ErrDamaged):
		return command.Failf(command.ExitFailed, "%w", err).Trying("use another copy of the file, or an older backup")
	}
	return err
}
