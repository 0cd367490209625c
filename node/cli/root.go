package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/access"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/definitions"
	"signalbox.internal/node/cli/internal/hostpath"
	"signalbox.internal/node/cli/jobs"
	"signalbox.internal/node/cli/messages"
	"signalbox.internal/node/cli/nodes"
	"signalbox.internal/node/cli/safekeeping"
	"signalbox.internal/node/cli/services"
	"signalbox.internal/node/cli/start"
	"signalbox.internal/node/cli/state"
)

const rootLong = `Signalbox is an integration server. Channels receive messages, services process
them, and outgoing connections call other systems. This binary both runs a node
and administers a cluster.

Commands locate the cluster with the first of these that is set: --url, --dir,
SIGNALBOX_URL, SIGNALBOX_DIR, or the directory ./signalbox-data. --url requires
a token (SIGNALBOX_TOKEN) and the cluster's CA certificate (--ca). On a node's
host, --dir provides both.

Results go to stdout and all other output to stderr. Exit codes: 0 success, 1
failure, 2 usage error, 3 not found, 4 conflict (such as a concurrent change), 5
permission denied, 6 cluster unreachable.`

const rootExample = `  signalbox up --demo                       start a local node with the demo
  signalbox status                          show the cluster's health
  signalbox deploy hello.ts                 deploy a service
  signalbox set channel hello path=/hello service=hello.say
  curl http://127.0.0.1:11223/hello`

func newRoot(a *command.App) *cobra.Command {
	root := &cobra.Command{
		Use: "signalbox", Short: "Integration server and its command-line client",
		Long: rootLong, Example: rootExample,
		SilenceErrors: true, SilenceUsage: true, Version: a.Version(),
		PersistentPreRunE: func(c *cobra.Command, _ []string) error { return begin(a, c) },
	}
	root.CompletionOptions.DisableDefaultCmd = true
	root.SetVersionTemplate("signalbox {{.Version}}\n")
	f := root.PersistentFlags()
	f.SortFlags = false
	f.StringVarP(&a.Flags.Output, "output", "o", command.OutputTable, "output format: table, json or yaml")
	f.StringSliceVar(&a.Flags.URLs, "url", nil, "control address of a node, https://HOST:8183 or ssh://USER@RELAY/PORT; multiple addresses are tried in order (SIGNALBOX_URL)")
	f.StringVar(&a.Flags.Token, "token", "", "bearer token; prefer SIGNALBOX_TOKEN, which other users cannot see")
	f.StringVar(&a.Flags.Dir, "dir", "", "data directory of a local node (SIGNALBOX_DIR; default signalbox-data)")
	f.StringVar(&a.Flags.CA, "ca", "", "PEM file with the cluster's CA certificate (SIGNALBOX_CA)")
	// These fail only for a flag that is not there.
	_ = root.RegisterFlagCompletionFunc("output", command.Fixed(command.OutputTable, command.OutputJSON, command.OutputYAML))
	_ = root.MarkPersistentFlagDirname("dir")
	_ = root.MarkPersistentFlagFilename("ca")

	groups := groups(a)
	for _, g := range groups {
		root.AddCommand(g.commands...)
	}
	command.ExtendDurations(root)
	root.SetHelpCommand(newHelp(root))
	root.SetUsageFunc(func(c *cobra.Command) error { return usage(c, groups) })
	return root
}

// group is a heading of the help and the commands below it, in the order of
// their use.
type group struct {
	title    string
	commands []*cobra.Command
}

func groups(a *command.App) []group {
	return []group{
		{"Run a node", start.Commands(a)},
		{"Cluster", nodes.Commands(a)},
		{"Monitoring", append(nodes.Look(a), messages.Commands(a)...)},
		{"Configuration", definitions.Commands(a)},
		{"Services", services.Commands(a)},
		{"Jobs", jobs.Commands(a)},
		{"Shared state", state.Commands(a)},
		{"Access and secrets", access.Commands(a)},
		{"Backup and storage", safekeeping.Commands(a)},
		{"Tools", []*cobra.Command{safekeeping.ODB(a), start.Config(a), newCompletion(), newVersion(a)}},
	}
}

// begin runs when the arguments have been accepted, before the command.
func begin(a *command.App, c *cobra.Command) error {
	if err := c.ValidateFlagGroups(); err != nil {
		return err
	}
	a.Started = true
	forms := []string{command.OutputTable, command.OutputJSON, command.OutputYAML}
	if !slices.Contains(forms, a.Flags.Output) {
		return command.Usagef("invalid --output %q: must be one of %s", a.Flags.Output, strings.Join(forms, ", "))
	}
	return checkPaths(a, c)
}

// checkPaths rejects a data directory or an output that this host would store under another name, or not at all.
func checkPaths(a *command.App, c *cobra.Command) error {
	paths := []string{a.NodeDir()}
	if to := c.Flags().Lookup("to"); to != nil {
		if _, isFile := to.Annotations[cobra.BashCompFilenameExt]; isFile {
			paths = append(paths, to.Value.String())
		}
	}
	if project := c.Flags().Lookup("project"); project != nil {
		paths = append(paths, project.Value.String())
	}
	for _, path := range paths {
		if err := hostpath.Check(path); err != nil {
			return command.Usagef("%v", err)
		}
	}
	return nil
}
