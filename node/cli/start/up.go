package start

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/bootstrap"
	"signalbox.internal/node/internal/runtime/engine/python"
)

const upLong = `Starts a local cluster in the foreground, for evaluation and development. The
command creates whatever is missing from the data directory (settings,
certificate authority, keys, SQLite database and first administrator), then
prints the addresses and sign-in instructions. Running it again with the same
directory reuses the data. Ctrl-C stops it after in-flight requests finish; a
second Ctrl-C stops it immediately.

--nodes N runs N nodes that share one database. Each is a separate process with
its own ports and directory (DIR/node-1, ...), and is restarted if it crashes.
Other commands reach any running node with --dir DIR. Increasing N adds nodes to
an existing directory; if you decrease it, the other nodes remain cluster
members and are shown as down. With --odb replicated, each node stores a replica
of the configuration, as it would on a separate host, instead of sharing one
file.

Flags apply only to this run, except --odb, which is saved in a new directory.
Put permanent settings in the node's node.toml. Address flags apply to the first
node. With -o json, one line is printed to stdout when all nodes are ready.`

// upFlags are the flags of up.
type upFlags struct {
	nodes    int
	demo     bool
	child    bool
	settings command.SettingFlags
}

func newUp(a *app) *cobra.Command {
	var f upFlags
	cmd := &cobra.Command{
		Use: "up", Short: "Start a local cluster for evaluation or development",
		Long: upLong,
		Example: `  signalbox up --demo
  signalbox up --nodes 3 --demo
  signalbox up --python
  signalbox up --nodes 3 --odb replicated
  signalbox up --dir ./node2 --traffic :12000 --control :12001 --gossip :12002
  signalbox up --dir "$(mktemp -d)" --traffic 127.0.0.1:0 --control 127.0.0.1:0 -o json`,
		Args: command.NoArgs,
	}
	f.settings = command.AddSettings(cmd, "odb", "traffic", "control", "gossip", "advertise", "roles", "log_level", "log_format", "python")
	cmd.Flags().Lookup("python").NoOptDefVal = command.DefaultPython()
	cmd.Flags().IntVar(&f.nodes, "nodes", 0, "number of nodes to run (default: all nodes in the directory, or 1 in a new one)")
	cmd.Flags().BoolVar(&f.demo, "demo", false, "deploy the demo: exchange rates and orders, with a mock partner API")
	cmd.Flags().BoolVar(&f.child, "child", false, "run as a child process of up --nodes and exit when standard input closes")
	_ = cmd.Flags().MarkHidden("child")
	_ = cmd.RegisterFlagCompletionFunc("nodes", command.Fixed("1", "3", "5"))
	try := addTry(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		given := f.settings.Given(cmd)
		if err := findPython(cmd.Context(), given); err != nil {
			return err
		}
		if *try {
			cfg, _, err := a.LoadConfig(given)
			if err != nil {
				return err
			}
			return a.try(cmd.Context(), cfg)
		}
		if cmd.Flags().Changed("nodes") && (f.nodes < 1 || f.nodes > mostNodes) {
			return command.Usagef("invalid --nodes %d: must be between 1 and %d", f.nodes, mostNodes)
		}
		if f.child {
			return a.upChild(cmd.Context(), given, f.demo)
		}
		box := command.OpenBox(a.NodeDir())
		if err := a.sameODB(box, given); err != nil {
			return err
		}
		if f.nodes > 1 || box.Several() {
			return a.upNodes(cmd.Context(), box, f, given)
		}
		return a.upOne(cmd.Context(), given, f.demo)
	}
	return cmd
}

// findPython replaces the value of --python with the interpreter's absolute path, so that a
// mistake is reported before the node starts.
func findPython(ctx context.Context, given map[string]string) error {
	if given["python"] == "" {
		return nil
	}
	found, err := python.Find(ctx, given["python"])
	if err != nil {
		return command.Usagef("--python: %w", err).Trying("signalbox up --python=PATH")
	}
	given["python"] = found.Path
	return nil
}

// sameODB refuses another ODB than a box has: its nodes would find nothing there.
func (a *app) sameODB(b command.Box, given map[string]string) error {
	wanted, ok := given["odb"]
	if !ok || len(b.Folders) == 0 || !config.Exists(b.Folders[0]) {
		return nil
	}
	has, _, err := a.LoadFrom(b.Folders[0], nil)
	if err != nil {
		return err
	}
	want, _, err := a.LoadFrom(b.Folders[0], given)
	if err == nil && want.ODB != has.ODB {
		err = command.Usagef("the node in %s uses a different ODB than --odb specifies; move the ODB while the node is running", b.Folders[0]).Trying("signalbox odb copy --to %s", screen.Quote(wanted))
	}
	return err
}

// upOne runs a cluster of one node in this process.
func (a *app) upOne(ctx context.Context, given map[string]string, withDemo bool) error {
	start := time.Now()
	cfg, _, err := a.LoadConfig(given) // before anything is made
	if err != nil {
		return err
	}
	log := a.logger(cfg)
	if !config.Exists(cfg.Dir) {
		a.Note("Creating a node in %s …", cfg.Dir)
		in := bootstrap.Config{Dir: cfg.Dir, Env: a.Env.LookupEnv, Log: log, Values: map[string]string{"name": cfg.Name}}
		if text, ok := given["odb"]; ok {
			in.Values["odb"] = text
		}
		if err := bootstrap.Init(ctx, in); err != nil {
			return err
		}
		if cfg, _, err = a.LoadConfig(given); err != nil {
			return err
		}
	}
	a.Note("Starting node %s …", cfg.Name)
	return a.runNode(ctx, node.Options{Config: cfg, Demo: withDemo}, nil, func(info node.Info, again bool) error {
		if again && a.Flags.Output != command.OutputTable {
			return nil // scripts get one line a start
		}
		s := started{line: ready(info), dir: info.Dir, first: info.Dir, demo: withDemo, took: time.Since(start)}
		if again {
			s.took = time.Since(info.Started)
		}
		if cfg.DeployFolder {
			s.deploy = deployFolder(info.Dir)
		}
		return a.announce(s)
	})
}

// mostNodes is how many nodes up runs on one box.
const mostNodes = 50
