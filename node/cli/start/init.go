package start

import (
	"path/filepath"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/bootstrap"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/wire/hostapi"
)

// made is what init tells scripts.
type made struct {
	Dir     string `json:"dir"`
	Node    string `json:"node"`
	Cluster string `json:"cluster"`
	Config  string `json:"config"` // path of the settings file
	CA      string `json:"ca"`     // path of the CA's certificate
	Token   string `json:"token_file"`
}

func newInit(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "init", Short: "Create a new cluster with this node as its first member",
		Long: `Creates a new cluster: a data directory with a commented node.toml, a
certificate authority, keys, a database, and the first administrator, whose
token is saved in keys/admin.token. Flags are written to node.toml. The
directory must not already contain a node.

The node is not started; use "signalbox run".`,
		Example: `  signalbox init --dir /var/lib/signalbox --cluster acme
  signalbox init --dir ./node1 --node node1 --traffic 10.0.0.5:11223
  signalbox run --dir ./node1`,
		Args: command.NoArgs,
	}
	settings := command.AddSettings(cmd, "cluster", "name", "odb", "traffic", "control", "gossip", "advertise", "roles")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		values := settings.Given(cmd)
		cfg, _, err := a.LoadConfig(values)
		if err != nil {
			return err
		}
		values["name"] = cfg.Name // a host may be renamed, a node may not
		if err := a.StopSetupMode(cmd.Context(), hostapi.SetupInit); err != nil {
			return err
		}
		if err := bootstrap.Init(cmd.Context(), bootstrap.Config{Dir: cfg.Dir, Values: values, Env: a.Env.LookupEnv, Log: command.NewLogger(a.Env.Stderr, "warn", cfg.LogFormat)}); err != nil {
			return err
		}
		a.HandOver(cfg.Dir)
		m := made{
			Dir: cfg.Dir, Node: cfg.Name, Cluster: cfg.Cluster, Config: filepath.Join(cfg.Dir, config.FileName),
			CA: filepath.Join(cfg.Dir, datadir.CACert), Token: filepath.Join(cfg.Dir, datadir.AdminToken),
		}
		return a.Show(m, func(o *screen.Screen) {
			o.Line("Created cluster %s with its first node, %s.", m.Cluster, m.Node)
			o.Line("")
			o.Facts(
				[2]string{"  Data directory", m.Dir},
				[2]string{"  Settings", m.Config},
				[2]string{"  CA certificate", m.CA},
				[2]string{"  Token for " + bootstrap.FirstAdmin, m.Token},
			)
			o.Line("")
			o.Line("Start it:  %s", command.StartCommand(m.Dir))
		})
	}
	return cmd
}
