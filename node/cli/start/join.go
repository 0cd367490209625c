package start

import (
	"context"
	"crypto/x509"
	"errors"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/cluster"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/wire/hostapi"
)

const joinLong = `Joins this host to a cluster as a new node. The command obtains a certificate,
the cluster's keys and the ODB address from an existing node, and creates a data
directory for "signalbox run". Flags are written to node.toml. The directory
must not already contain a node. If the join fails, you can run the same command
again.

With a token from "signalbox token create", the host verifies the cluster's
identity against the token before it sends anything. Pass - to read the token
from standard input, which hides it from other users of the host.

With --discover, the host lists the clusters that announce themselves on the
local network and sends a join request to one. Announcements are not
authenticated, so an administrator must compare the code shown on both sides and
approve the request ("signalbox joins"). If announcements are blocked, specify a
node with --address.

With --replace, the host replaces a lost node, for example after a disk failure.
It inherits the node's name, rotation state and weight, but gets its own key.
The lost node is removed in the same step. A node that still responds cannot be
replaced.`

type joinFlags struct {
	replace  string
	discover bool
	address  string
	wait     time.Duration
}

func newJoin(a *app) *cobra.Command {
	var flags joinFlags
	cmd := &cobra.Command{
		Use: "join [TOKEN]", Short: "Join this host to a cluster as a new node",
		Long: joinLong,
		Example: `  signalbox join sbj_AbzD… --dir /var/lib/signalbox
  ssh node1 signalbox token create | signalbox join - --dir /var/lib/signalbox --node node-7
  signalbox join sbj_AbzD… --dir /var/lib/signalbox --replace node-7
  signalbox join --discover
  signalbox join --discover --address 10.0.0.5:8183 --wait 1h
  signalbox run --dir /var/lib/signalbox`,
		Args: command.Args(0, 1, "TOKEN"), ValidArgsFunction: command.Fixed(),
	}
	settings := command.AddSettings(cmd, "name", "traffic", "control", "gossip", "advertise", "roles")
	f := cmd.Flags()
	f.BoolVar(&flags.discover, "discover", false, "search for clusters on the local network and wait for approval")
	f.StringVar(&flags.address, "address", "", "with --discover, the control address (HOST:PORT) of the node to contact")
	f.DurationVar(&flags.wait, "wait", 15*time.Minute, "maximum time to wait for approval")
	f.StringVar(&flags.replace, "replace", "", "replace the lost node with this name")
	acceptKeys := addAcceptUpgradeKeys(cmd)
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		if err := flags.check(given); err != nil {
			return err
		}
		values := settings.Given(cmd)
		if flags.replace != "" {
			if name, named := values["name"]; named && name != flags.replace {
				return command.Usagef("--replace %s already sets the node's name; omit --node", flags.replace)
			}
			values["name"] = flags.replace
		}
		cfg, _, err := a.LoadConfig(values)
		if err != nil {
			return err
		}
		values["name"] = cfg.Name // a host may be renamed, a node may not
		in := joining.Config{
			Replace: flags.replace != "", Dir: cfg.Dir, Values: values, Env: a.Env.LookupEnv, Log: command.NewLogger(a.Env.Stderr, "warn", cfg.LogFormat),
			AcceptUpgradeKeys: *acceptKeys,
		}
		if err := a.chooseCluster(cmd.Context(), &in, given, flags); err != nil {
			return err
		}
		if err := a.StopSetupMode(cmd.Context(), hostapi.SetupJoin); err != nil {
			return err
		}
		return a.join(cmd.Context(), in, flags.wait)
	}
	return cmd
}

func (f joinFlags) check(given []string) error {
	switch {
	case len(given) == 0 && !f.discover:
		return command.Usagef("a join token or --discover is required").Trying("run signalbox token create on a node of the cluster")
	case len(given) > 0 && f.discover:
		return command.Usagef("--discover cannot be used with a join token, which already identifies the cluster")
	case f.address != "" && !f.discover:
		return command.Usagef("--address requires --discover; a join token already contains the addresses")
	case f.wait < time.Second:
		return command.Usagef("invalid --wait %s: must be at least 1s", f.wait)
	}
	return nil
}

// chooseCluster finds out which cluster to ask.
func (a *app) chooseCluster(ctx context.Context, in *joining.Config, given []string, f joinFlags) error {
	if !f.discover {
		in.Token = given[0]
		if in.Token == "-" {
			text, err := a.NewInput().Read("-")
			if err != nil {
				return err
			}
			in.Token = strings.TrimSpace(text)
		}
		return nil
	}
	chosen, err := a.discover(ctx, f.address)
	in.Addresses, in.CA = chosen.Control, chosen.CA
	return err
}

// join asks and waits; while it waits for approval it shows the code and how long.
func (a *app) join(ctx context.Context, in joining.Config, wait time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	var p *stopwatch
	in.Waiting = func(code, ca string) {
		a.Err.Line("")
		a.Err.Line("Waiting for an administrator to approve this host. Its code is")
		a.Err.Line("")
		a.Err.Line("    %s", a.Err.Paint(screen.Bold, code))
		a.Err.Line("")
		a.Err.Line("The administrator must see the same code in:  signalbox joins")
		a.Err.Line("The cluster's certificate authority is %s", ca)
		p = a.stopwatch("waiting for approval", wait)
	}
	joined, err := joining.Join(ctx, in)
	p.end()
	if err != nil {
		return joinFailure(err, wait)
	}
	a.HandOver(joined.Dir)
	if keys := joined.UntrustedUpgradeKeys; keys != "" {
		a.Err.Line("%s To accept them, set upgrade_keys = %q in node.toml. On other hosts, join with --accept-upgrade-keys.", untrustedKeysWarning, keys)
	}
	return a.Show(joined, func(o *screen.Screen) {
		o.Line("This host is now node %s of cluster %s.", joined.Node, joined.Cluster)
		o.Line("")
		o.Facts([2]string{"  Data directory", joined.Dir}, [2]string{"  ODB", joined.ODB}, [2]string{"  CA", joined.CA})
		o.Line("")
		if joined.UpgradeKeys != "" {
			o.Line("It has inherited the cluster's upgrade_keys: %s", screen.Clean(joined.UpgradeKeys))
			o.Line("")
		}
		o.Line("Start it:  %s", command.StartCommand(joined.Dir))
	})
}

// joinFailure says what can be done after a join that did not work.
func joinFailure(err error, wait time.Duration) error {
	f := command.Failf(command.ExitCode(err), "%w", err)
	_, forged := errors.AsType[x509.UnknownAuthorityError](err) // the server presents the CA, which did not sign its certificate
	_, responded := errors.AsType[*api.Problem](err)
	unreachable := errors.Is(err, client.ErrUnreachable) && !responded // a later address may have responded
	switch {
	case errors.Is(err, context.DeadlineExceeded) && !responded:
		return command.Failf(command.ExitFailed, "the join request was not approved within %s", wait).Trying("retry when an administrator is available (signalbox joins), or increase --wait")
	case unreachable && (forged || errors.Is(err, cluster.ErrUnexpectedCA)):
		f.Code = command.ExitNotAllowed
		return f.Trying("check that the token belongs to this cluster and which server is at that address; nothing was sent")
	case unreachable:
		return f.Trying("check that a node is listening at that address and that no firewall blocks this host")
	case f.Code == command.ExitConflict:
		return f.Trying("if the node name is in use, choose another with --node, or pass --replace to replace a lost node")
	case f.Code == command.ExitNotAllowed:
		return f.Trying("get a new token (signalbox token create, on a node of the cluster), or contact the administrator")
	}
	return err
}
