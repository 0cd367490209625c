package access

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

func codeFlag(cmd *cobra.Command, code *string) {
	cmd.Flags().StringVar(code, "code", "", "code or recovery code of your current second factor; a terminal prompts for it")
}

// withCode runs request. If the cluster wants a second factor and *code is empty, it prompts for the code and
// runs request again. pointer names the code's field in the request.
func (a *app) withCode(code *string, pointer string, request func() error) error {
	err := request()
	p, rejected := errors.AsType[*api.Problem](err)
	if !rejected || *code != "" {
		return err
	}
	if p.Code != api.CodeSecondFactor && !slices.ContainsFunc(p.Errors, func(f odb.Fault) bool { return f.Pointer == pointer }) {
		return err
	}
	if !command.IsTerminal(a.Env.Stdin) {
		return command.Failf(command.ExitNotAllowed, "%w", err).Trying("add --code CODE")
	}
	if *code, err = a.NewInput().Secret("code or recovery code of your current second factor"); err != nil {
		return err
	}
	return request()
}

// signIn signs in with a password. It prompts for a code or an enrollment if the account needs one.
func (a *app) signIn(ctx context.Context, c *client.Client, in signinapi.SignIn) (me signinapi.Me, err error) {
	err = a.withCode(&in.Code, "/code", func() (err error) {
		me, err = c.Call(ctx, signinapi.SignInOp, wire.WithBody(in))
		return err
	})
	p, rejected := errors.AsType[*api.Problem](err)
	if !rejected || p.Enrollment == nil || !command.IsTerminal(a.Env.Stdin) { // a script's log must not get the key
		return me, err
	}
	a.Err.Line("This account must set up a second factor.")
	in.Ticket = p.Enrollment.Ticket
	if in.Code, err = a.enroll(*p.Enrollment); err != nil {
		return me, err
	}
	return c.Call(ctx, signinapi.SignInOp, wire.WithBody(in))
}

// isFactorError reports whether a sign-in failed because of the second factor rather than the password.
func isFactorError(err error) bool {
	p, ok := errors.AsType[*api.Problem](err)
	return ok && (p.Code == api.CodeSecondFactor || p.Code == api.CodeEnrollment)
}

// enroll shows an enrollment on standard error and returns the first code that the user enters.
func (a *app) enroll(offer base.Enrollment) (string, error) {
	a.Err.Line("Scan the QR code with an authenticator app, or enter the key manually.")
	a.Err.Write(drawQR(offer.QR, command.IsTerminal(a.Env.Stderr)))
	a.Err.Line("Key: %s", offer.Key)
	a.Err.Line("Store these recovery codes safely. Each works once, and they cannot be shown again:")
	for _, code := range offer.RecoveryCodes {
		a.Err.Line("  %s", code)
	}
	code, err := a.NewInput().Secret("code of the new key")
	if err == nil && code == "" {
		err = command.Usagef("the code is empty; nothing was changed").Trying("use a terminal, or set %s and write the code to standard input", passwordVariable)
	}
	return code, err
}

// drawQR renders two rows per line, with the margin that scanners need. On a terminal it forces black on
// white, because not every scanner reads an inverted code.
func drawQR(rows []string, terminal bool) string {
	const margin = 4
	dark := func(x, y int) int {
		if y < 0 || y >= len(rows) || x < 0 || x >= len(rows[y]) {
			return 0
		}
		return int(rows[y][x] & 1)
	}
	blocks := []rune(" ▀▄█")
	var b strings.Builder
	for y := -margin; y < len(rows)+margin; y += 2 {
		var line []rune
		for x := -margin; x < len(rows)+margin; x++ {
			line = append(line, blocks[dark(x, y)+2*dark(x, y+1)])
		}
		if terminal {
			b.WriteString("\x1b[30;107m" + string(line) + "\x1b[0m\n")
		} else {
			b.WriteString(string(line) + "\n")
		}
	}
	return b.String()
}
