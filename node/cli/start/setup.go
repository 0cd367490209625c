package start

import (
	"context"
	"fmt"
	"runtime"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/cluster/discovery"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/access"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/internal/pauseflags"
	"signalbox.internal/node/cli/safekeeping"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/setup"
	"signalbox.internal/node/internal/platform/winservice"
	"signalbox.internal/node/wire/hostapi"
)

const setupLong = `Sets up a host that is waiting in "signalbox run --setup", as the packaged
service does after installation. The host creates a cluster (--init), joins one
(--join) or restores a backup (--restore), and then runs the node. If the setup
fails or is interrupted, run the same command again.

LINK is the signalbox://setup link that the host printed. Quote it, or pass - to
read it from standard input, which hides its code from other users. On the host,
--link prints it again.

--discover lists the waiting hosts on the local network. Their links have no
code and are not authenticated: compare the fingerprint with the link on the
host before you pass its code with --code.

With --forward, a node of the cluster that --url selects connects to the host and
joins it to that cluster. Use it for a site behind a relay. It requires the admin
role and no join token.

With --init, the password of the account admin is read from a prompt or
SIGNALBOX_PASSWORD. Without either, the command prints a token for that account.

Flags for settings are written to the host's node.toml. Use --set for any other
setting.`

type setupFlags struct {
	link, discover, init   bool
	forward                bool
	join, restore, replace string
	code, saveCA           string
	set                    []string
	settings               command.SettingFlags
	passphrase             func() (string, error)
	pause                  pauseflags.Flags
}

func newSetup(a *app) *cobra.Command {
	var flags setupFlags
	cmd := &cobra.Command{
		Use: "setup [LINK]", Short: "Set up a waiting host remotely",
		Long: setupLong,
		Example: `  signalbox setup --link --dir /var/lib/signalbox
  signalbox setup --discover
  signalbox setup "$LINK" --init --cluster acme --odb replicated --save-ca ca.crt
  signalbox setup "$LINK" --join sbj_AbzD… --python python3
  signalbox setup "$LINK" --join sbj_AbzD… --replace node-7
  signalbox setup "$LINK" --forward --replace node-7 --url ssh://ada@relay.example.com/18183
  signalbox setup "$LINK" --restore cluster.sbx --replace-cluster --paused --odb replicated`,
		Args: command.Args(0, 1, "LINK"), ValidArgsFunction: command.Fixed(),
	}
	f := cmd.Flags()
	f.BoolVar(&flags.link, "link", false, "print the link of the process that is waiting on this host")
	f.BoolVar(&flags.discover, "discover", false, "list the waiting hosts on the local network")
	f.BoolVar(&flags.init, "init", false, "create a new cluster")
	f.BoolVar(&flags.forward, "forward", false, "join the cluster of --url, through one of its nodes")
	f.StringVar(&flags.join, "join", "", "join the cluster of this join token, or - to read it from standard input")
	f.StringVar(&flags.restore, "restore", "", "upload and restore this backup file")
	flags.pause.Add(cmd)
	f.StringVar(&flags.replace, "replace", "", "with --join or --forward, replace the failed node with this name")
	f.StringVar(&flags.code, "code", "", "one-time code, for a link that has none")
	f.StringVar(&flags.saveCA, "save-ca", "", "save the cluster's CA certificate to this file, for use with --ca")
	f.StringArrayVar(&flags.set, "set", nil, "any setting of node.toml, as KEY=VALUE; can be repeated")
	flags.settings = command.AddSettings(cmd, "cluster", "name", "odb", "traffic", "control", "gossip", "advertise", "roles", "python")
	flags.passphrase = safekeeping.AddPassphrase(a.App, cmd)
	cmd.MarkFlagsMutuallyExclusive("link", "discover", "init", "join", "restore", "forward")
	cmd.MarkFlagsMutuallyExclusive("forward", "save-ca")
	cmd.MarkFlagsOneRequired("link", "discover", "init", "join", "restore", "forward")
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		switch local := flags.link || flags.discover; {
		case local && len(given) > 0:
			return command.Usagef("--link and --discover take no LINK")
		case flags.link:
			return a.showSetupLink()
		case flags.discover:
			return a.showWaitingHosts(cmd.Context())
		case len(given) == 0:
			return command.Usagef("LINK is required").Trying("run signalbox setup --link on the host")
		case flags.forward:
			return a.forwardSetup(cmd, given[0], flags)
		}
		return a.setUpHost(cmd, given[0], flags)
	}
	return cmd
}

func (a *app) showSetupLink() error {
	dir := a.NodeDir()
	if _, err := setup.Link(dir); err != nil && a.Flags.Dir == "" && a.Getenv("SIGNALBOX_DIR") == "" {
		if command.HasService(command.PackagedDir) && !config.Exists(dir) {
			dir = command.PackagedDir
		} else if service, err := winservice.Installed(); err == nil && !config.Exists(dir) {
			dir = service.Dir
		}
	}
	link, err := setup.Link(dir)
	if command.ExitCode(err) == command.ExitNotFound {
		start := screen.Pick(runtime.GOOS == "windows", "signalbox winservice install", "systemctl start signalbox")
		return command.Failf(command.ExitNotFound, "%w", err).Trying("%s, or signalbox run --setup --dir %s", start, screen.Quote(dir))
	}
	if err != nil {
		return err
	}
	out := map[string]any{"link": link.Text(), "urls": link.URLs, "ca": "sha256:" + link.CA, "code": link.Code}
	return a.Show(out, func(o *screen.Screen) { o.Line("%s", link.Text()) })
}

// waitingHost is the JSON output of setup --discover.
type waitingHost struct {
	Name string   `json:"name"`
	URLs []string `json:"urls"`
	CA   string   `json:"ca"`
	Link string   `json:"link"` // without the code
}

func (a *app) showWaitingHosts(ctx context.Context) error {
	beacons, err := discovery.Ask(ctx, discovery.AskConfig{
		For: listenFor, Port: a.Env.DiscoveryPort, Setup: true, Log: command.NewLogger(a.Env.Stderr, "warn", "text"),
	})
	if err != nil {
		return fmt.Errorf("discover waiting hosts on the local network: %w", err)
	}
	hosts, rows := []waitingHost{}, [][]screen.Cell{}
	for _, b := range beacons {
		link, err := client.AnnouncedSetupLink(b.CA, b.Control)
		if err != nil {
			continue // anyone can announce anything
		}
		hosts = append(hosts, waitingHost{Name: b.Node, URLs: link.URLs, CA: "sha256:" + link.CA, Link: link.Text()})
		rows = append(rows, screen.Row(b.Node, b.From, "sha256:"+link.CA))
	}
	if len(hosts) == 0 {
		a.Note("No host on the local network is waiting for setup.")
	}
	return a.Show(hosts, func(o *screen.Screen) {
		if len(hosts) > 0 {
			o.Table([]string{"HOST", "ADDRESS", "FINGERPRINT"}, rows)
		}
		for _, h := range hosts {
			o.Line("\n%s: %s", screen.Clean(h.Name), h.Link)
		}
	})
}

// setupRequest builds the request from the flags, and asks for its secrets.
func (a *app) setupRequest(cmd *cobra.Command, f setupFlags, input *command.Input) (in hostapi.Setup, err error) {
	in.Settings = f.settings.Given(cmd)
	for _, pair := range f.set {
		key, value, ok := strings.Cut(pair, "=")
		if _, twice := in.Settings[key]; !ok || twice {
			return in, command.Usagef("invalid --set for %q: expected KEY=VALUE, and each setting only once", key)
		}
		in.Settings[key] = value
	}
	if f.replace != "" {
		if _, named := in.Settings["name"]; named || f.join == "" && !f.forward {
			return in, command.Usagef("--replace requires --join or --forward, and already sets the node's name")
		}
		in.Replace, in.Settings["name"] = true, f.replace
	}
	if f.pause.Paused && f.restore == "" {
		return in, command.Usagef("--paused requires --restore")
	}
	if f.pause.ReplaceCluster && f.restore == "" {
		return in, command.Usagef("--replace-cluster requires --restore")
	}
	if err := f.pause.Resolve(a.App, cmd); err != nil {
		return in, err
	}
	in.Paused, in.StartTunnels, in.ReplaceCluster = f.pause.Paused, f.pause.StartTunnels, f.pause.ReplaceCluster
	switch {
	case f.init:
		in.Action = hostapi.SetupInit
		in.Password, err = access.OptionalPassword(a.App)
	case f.forward:
		in.Action = hostapi.SetupJoin
	case f.join != "":
		in.Action = hostapi.SetupJoin
		in.Token, err = argumentOrStdin(input, f.join)
	case f.restore != "":
		in.Action = hostapi.SetupRestore
		in.Passphrase, err = f.passphrase()
	default:
		err = command.Usagef("--init, --join TOKEN or --restore FILE is required")
	}
	return in, err
}

func argumentOrStdin(input *command.Input, argument string) (string, error) {
	if argument != "-" {
		return argument, nil
	}
	text, err := input.Read("-")
	return strings.TrimSpace(text), err
}
