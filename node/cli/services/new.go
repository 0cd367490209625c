package services

import (
	"context"
	"path/filepath"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/cli/skeleton"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
)

const newLong = `Creates a package folder with a sample service, a test and settings, ready for
"signalbox test" and "signalbox deploy". The @signalbox/sdk sources are written
to its node_modules so that editors can find the types; they are not deployed.

With --python, the service and its test are in Python, and the SDK is written
to .signalbox.

With --workflow, the sample is a durable workflow that waits for an approval,
with its steps and tests.

With --types, writes only the SDK sources into an existing package. Use this
after cloning a package, upgrading Signalbox or running "npm install", which
removes them.

With --go, creates a Go module for a custom node instead: a sample Go service,
its test, and a main package that builds signalbox with that service included.
It requires a clone of the Signalbox repository, given with --source.`

func newNew(a *app) *cobra.Command {
	var types, inGo, inPython, workflow bool
	var source string
	cmd := &cobra.Command{
		Use: "new FOLDER", Short: "Create a service package, or a custom node with Go services",
		Long: newLong,
		Example: `  signalbox new orders
  signalbox test orders && signalbox deploy orders
  signalbox invoke orders.hello -d '{"name": "Ala"}'
  signalbox new --python orders
  signalbox new --workflow orders
  signalbox new --types orders
  signalbox new --go orders --source ~/signalbox`,
		Args: command.Args(1, 1, "FOLDER"),
		RunE: func(cmd *cobra.Command, given []string) error {
			dir := given[0]
			if types {
				found, _ := deploy.FindPackages(dir) //nolint:errcheck // the folder may have no sources yet
				return a.writeTypes(dir, nil, inPython || len(found) == 1 && found[0].Engine() == engine.Python)
			}
			if inGo || source != "" {
				return a.newNode(cmd.Context(), dir, source, inGo)
			}
			if _, err := skeleton.NameOf(dir); err != nil {
				return command.Usagef("create package %s: %w", dir, err)
			}
			files, err := newPackage(dir, inPython, workflow)
			if err != nil {
				return err
			}
			return a.writeTypes(dir, files, inPython)
		},
	}
	cmd.Flags().BoolVar(&types, "types", false, "write only the SDK types into an existing package")
	cmd.Flags().BoolVar(&inPython, "python", false, "create a package of Python services")
	cmd.Flags().BoolVar(&workflow, "workflow", false, "create a package with a sample workflow")
	cmd.Flags().BoolVar(&inGo, "go", false, "create a custom node with Go services")
	cmd.Flags().StringVar(&source, "source", "", "with --go, the path to a clone of the Signalbox repository")
	cmd.MarkFlagsMutuallyExclusive("types", "go", "workflow")
	cmd.MarkFlagsMutuallyExclusive("types", "source")
	cmd.MarkFlagsMutuallyExclusive("python", "go")
	_ = cmd.MarkFlagDirname("source") // fails only for a flag that is not there
	return cmd
}

func newPackage(dir string, inPython, workflow bool) ([]string, error) {
	switch {
	case workflow:
		return skeleton.WorkflowPackage(dir, inPython)
	case inPython:
		return skeleton.PythonPackage(dir)
	}
	return skeleton.Package(dir)
}

// writeTypes ends the making of a package, whose files are already there.
func (a *app) writeTypes(dir string, files []string, inPython bool) error {
	write := skeleton.Types
	if inPython {
		write = skeleton.PythonTypes
	}
	sdk, err := write(dir)
	if err != nil {
		return err
	}
	result := map[string]any{"dir": dir, "files": command.NotNil(files), "types": sdk}
	return a.Show(result, func(o *screen.Screen) {
		showFiles(o, dir, files)
		o.Line("%s", sdk+string(filepath.Separator))
		if files != nil {
			o.Line("")
			o.Line("Try:  signalbox test %s", screen.Quote(dir))
			o.Line("      signalbox deploy %s", screen.Quote(dir))
		}
	})
}

// newNode makes a node with services in Go.
func (a *app) newNode(ctx context.Context, dir, source string, inGo bool) error {
	if !inGo || source == "" {
		return command.Usagef("--go and --source must be used together: a custom node is built from a clone of Signalbox").
			Trying("signalbox new --go %s --source CLONE", screen.Quote(dir))
	}
	if _, err := skeleton.ProgramName(dir); err != nil {
		return command.Usagef("create node %s: %w", dir, err)
	}
	made, err := skeleton.Node(ctx, dir, source)
	if err != nil {
		return err
	}
	return a.Show(map[string]any{"dir": dir, "files": made.Files, "missing": command.NotNil(made.Missing)}, func(o *screen.Screen) {
		showFiles(o, dir, made.Files)
		o.Line("")
		if len(made.Missing) > 0 {
			o.Line("The first build requires network access to download missing modules, including %s.", made.Missing[0])
			o.Line("To build offline, copy the module cache (\"go env GOMODCACHE\") from a machine that has built Signalbox.")
			o.Line("")
		}
		o.Line("Try:  cd %s", screen.Quote(dir))
		o.Line("      go test && go build && ./%s up", filepath.Base(dir))
	})
}

// showFiles lists what was written below dir.
func showFiles(s *screen.Screen, dir string, names []string) {
	for _, name := range names {
		s.Line("%s", filepath.Join(dir, name))
	}
}
