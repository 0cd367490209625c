package access

import (
	"context"
	"fmt"
	"strings"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb/textfile"
)

// passwordVariable hands a password to a program's run of a command; people are
// asked instead.
const passwordVariable = "SIGNALBOX_PASSWORD"

// OptionalPassword returns a new password from SIGNALBOX_PASSWORD or a prompt, or "" if the
// variable is unset and there is no terminal.
func OptionalPassword(shared *command.App) (string, error) {
	if shared.Getenv(passwordVariable) == "" && !command.IsTerminal(shared.Env.Stdin) {
		return "", nil
	}
	return (&app{App: shared}).newPassword()
}

// newPassword returns a password to be set: of SIGNALBOX_PASSWORD, else asked for
// twice without showing it, else from standard input. It is never an argument,
// which the shell's history and other users of the box would see.
func (a *app) newPassword() (string, error) {
	if text := a.Getenv(passwordVariable); text != "" {
		return command.DecodeText(passwordVariable, []byte(text))
	}
	first, err := a.typed("new password")
	if err != nil || !command.IsTerminal(a.Env.Stdin) {
		return first, err
	}
	again, err := a.typed("repeat password")
	if err != nil {
		return "", err
	}
	if again != first {
		return "", command.Usagef("the passwords do not match; nothing was changed")
	}
	return first, nil
}

// password returns the password of an account that signs in, from the same places.
func (a *app) password() (string, error) {
	if text := a.Getenv(passwordVariable); text != "" {
		return command.DecodeText(passwordVariable, []byte(text))
	}
	return a.typed("password")
}

func (a *app) typed(what string) (string, error) {
	text, err := a.NewInput().Secret(what)
	if err == nil && text == "" {
		err = command.Usagef("the password is empty").Trying("enter it at the prompt, or pass it on standard input or in %s", passwordVariable)
	}
	return text, err
}

// ownPassword changes the password of the account that the token belongs to.
func (a *app) ownPassword(ctx context.Context, c *client.Client, code string) error {
	in, err := a.bothPasswords()
	if err != nil {
		return err
	}
	in.Code = code
	if err := a.withCode(&in.Code, "/code", func() error { return c.Do(ctx, signinapi.ChangePasswordOp, wire.WithBody(in)) }); err != nil {
		return fmt.Errorf("change password: %w", err)
	}
	return a.Show(map[string]bool{"changed": true}, func(o *screen.Screen) { o.Line("password changed") })
}

// bothPasswords asks for the present password and the new one, or reads a line each.
func (a *app) bothPasswords() (signinapi.ChangePassword, error) {
	if command.IsTerminal(a.Env.Stdin) {
		current, err := a.typed("current password")
		if err != nil {
			return signinapi.ChangePassword{}, err
		}
		fresh, err := a.newPassword()
		return signinapi.ChangePassword{Current: current, Password: fresh}, err
	}
	text, err := a.NewInput().Read("-")
	if err != nil {
		return signinapi.ChangePassword{}, err
	}
	current, fresh, both := strings.Cut(textfile.TrimEnd(textfile.Lines(text)), "\n")
	if !both || current == "" || fresh == "" {
		return signinapi.ChangePassword{}, command.Usagef("expected two lines on standard input: the current password and the new password")
	}
	return signinapi.ChangePassword{Current: current, Password: fresh}, nil
}
