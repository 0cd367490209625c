package start

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/hostapi"
	"signalbox.internal/node/wire/joinapi"
)

// forwardSetup joins the host of a link to the cluster of --url or --dir, through one of its nodes.
func (a *app) forwardSetup(cmd *cobra.Command, linkText string, f setupFlags) error {
	ctx, input := cmd.Context(), a.NewInput()
	link, err := readSetupLink(input, linkText, f.code)
	if err != nil {
		return err
	}
	in, err := a.setupRequest(cmd, f, input)
	if err != nil {
		return err
	}
	c, err := a.Connect()
	if err != nil {
		return err
	}
	defer c.Close()
	host, err := c.Call(ctx, hostapi.InspectHostOp, wire.WithBody(hostapi.InspectHost{Link: link.Text()}))
	if command.ExitCode(err) == command.ExitNotFound {
		return command.Failf(command.ExitFailed, "this cluster's release cannot forward a setup").Trying("upgrade it, or use --join on a machine that reaches the host")
	}
	if err != nil {
		return err
	}
	token, err := c.Call(ctx, joinapi.CreateJoinTokenOp, wire.WithBody(joinapi.CreateJoinToken{TTLSeconds: 900, Note: "forwarded setup"}))
	if err != nil {
		return err
	}
	a.Note("Setting up %s and waiting for its node to start …", screen.Clean(host.Name))
	in.Token = token.Token
	result, err := c.Call(ctx, hostapi.ForwardSetupOp, wire.WithBody(hostapi.ForwardSetup{Link: link.Text(), Setup: in}))
	if err != nil {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
		defer cancel()
		_ = c.Do(ctx, joinapi.DeleteJoinToken, wire.ID{ID: token.ID}) // otherwise it expires
		return err
	}
	if len(result.Warnings) > 0 {
		err = command.Failf(command.ExitUnreachable, "the host is set up, but its node is not serving").Trying("on the host: journalctl -u signalbox")
	}
	return errors.Join(a.Show(result, func(o *screen.Screen) { showSetupResult(o, result) }), err)
}
