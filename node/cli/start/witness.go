package start

import (
	"context"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/witness"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/hostapi"
	"signalbox.internal/node/wire/joinapi"
)

const witnessLong = `Runs a witness in the foreground. A witness is the third voter in a two-node
cluster with a replicated ODB: if either node fails, the other can still accept
changes. It runs no services and receives none of the cluster's keys, so it can
run on any machine that both nodes can reach, such as an administrator's
workstation.

The first start requires a token from "signalbox token create --witness"; pass -
to read it from standard input. Later starts use the state in the data
directory.

The witness stores a replica of the ODB. Anyone who can read its disk can read
the definitions, service code, account names and audit log. Secrets remain
encrypted.`

func newWitness(a *app) *cobra.Command {
	var in witness.Config
	cmd := &cobra.Command{
		Use: "witness [TOKEN]", Short: "Run a witness, the third voter of a two-node cluster",
		Long: witnessLong,
		Example: `  signalbox witness "$(ssh node1 signalbox token create --witness)" --dir witness
  signalbox witness --dir witness
  signalbox witness remove laptop`,
		Args: command.Args(0, 1, "TOKEN"), ValidArgsFunction: command.Fixed(), Annotations: map[string]string{command.NeedsNoChild: "true"},
	}
	f := cmd.Flags()
	f.StringVar(&in.Name, "name", "", "name of the witness (default: witness-HOSTNAME)")
	f.StringVar(&in.Listen, "listen", ":8185", "HOST:PORT to listen on")
	f.StringVar(&in.Address, "address", "", "HOST:PORT that the nodes connect to, if different from --listen")
	try, acceptKeys := addTry(cmd), addAcceptUpgradeKeys(cmd)
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		if *try {
			return a.tryWitness(cmd.Context())
		}
		in.Dir = a.NodeDir()
		if err := a.joinAsWitness(cmd.Context(), in, given); err != nil {
			return err
		}
		if err := a.offerUpgradeKeys(in.Dir, *acceptKeys); err != nil {
			return err
		}
		return a.launchWitness(cmd.Context())
	}
	cmd.AddCommand(newWitnessRemove(a))
	return cmd
}

// joinAsWitness makes the folder of a witness, if there is none yet.
func (a *app) joinAsWitness(ctx context.Context, in witness.Config, given []string) error {
	switch {
	case config.Exists(in.Dir):
		return command.Failf(command.ExitFailed, "%s already contains a node, which cannot also be a witness", in.Dir).Trying("choose another directory with --dir")
	case witness.Exists(in.Dir) && len(given) > 0:
		return command.Usagef("%s already contains a witness; omit the token to start it", in.Dir)
	case witness.Exists(in.Dir):
		return nil
	case len(given) == 0:
		return command.Usagef("a join token is required for the first start").Trying("run signalbox token create --witness on a node of the cluster")
	}
	if in.Token = given[0]; in.Token == "-" {
		text, err := a.NewInput().Read("-")
		if err != nil {
			return err
		}
		in.Token = strings.TrimSpace(text)
	}
	if in.Name == "" {
		host, err := os.Hostname()
		if err != nil {
			return err
		}
		in.Name = "witness-" + host
	}
	if err := a.StopSetupMode(ctx, hostapi.SetupJoin); err != nil {
		return err
	}
	failure := witness.Join(ctx, in)
	if command.ExitCode(failure) == command.ExitNotAllowed {
		return command.Failf(command.ExitNotAllowed, "%w", failure).Trying("get a new token (signalbox token create --witness, on a node of the cluster)")
	}
	return failure
}

func newWitnessRemove(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "remove NAME", Short: "Remove a witness from the cluster",
		Long: `Removes a witness, by name or ID, from the ODB's replication group. The witness
then exits automatically.`,
		Example: `  signalbox witness remove laptop`,
		Args:    command.Args(1, 1, "NAME"), ValidArgsFunction: command.Fixed(),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, args []string) error {
			if err := c.Do(ctx, joinapi.RemoveWitness, wire.Name{Name: args[0]}); err != nil {
				return err
			}
			a.Note("witness %s removed", args[0])
			return nil
		}),
	}
}
