package definitions

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/regenerate"
	"signalbox.internal/node/internal/promote"
)

const generateLong = `Reads integration.yaml in a package folder, and writes the service, its test
and its channel or job. It does not contact a cluster.

A package whose code is unedited runs from integration.yaml. After the first
time, you therefore need this command only if the channel, the job or a queue
changes. --check tells you whether that is the case.

The channel or job is written to definitions.yaml in the folder or, for a
package in a project's packages folder, to the project's definitions folder.

If a file to replace was edited manually, or the package has a file
signalbox.mapping.json, the command shows the difference, writes nothing and exits
with code 4. Add --force to accept the difference.`

func newGenerate(a *app) *cobra.Command {
	var check, force bool
	cmd := &cobra.Command{
		Use: "generate FOLDER", Short: "Generate an integration's code and definitions from integration.yaml",
		Long: generateLong,
		Example: `  signalbox generate stock
  signalbox deploy stock && signalbox apply -f stock/definitions.yaml
  signalbox generate shop/packages/stock --check`,
		Args: command.Args(1, 1, "FOLDER"),
		RunE: func(_ *cobra.Command, given []string) error {
			dir := given[0]
			if filepath.Base(dir) == model.File {
				dir = filepath.Dir(dir)
			}
			return a.generate(dir, check, force)
		},
	}
	cmd.Flags().BoolVar(&check, "check", false, "write nothing; show the difference and exit with code 1 if a definition, or code that runs, is out of date")
	cmd.Flags().BoolVar(&force, "force", false, "also replace manually edited files, and convert a package of the earlier mapper")
	cmd.MarkFlagsMutuallyExclusive("check", "force")
	return cmd
}

func (a *app) generate(dir string, check, force bool) error {
	plan, err := regenerate.NewPlan(dir)
	if err != nil {
		return fmt.Errorf("generate %s: %w", dir, err)
	}
	a.warnAll(plan.Warnings)
	if check {
		plan.OmitUnusedCode()
	}
	changes := new(promote.Differ).Files(plan.Before, plan.After)
	var refusal error
	switch {
	case len(changes) == 0 || force:
	case check:
		refusal = command.Failf(command.ExitFailed, "generate %s: %s would change", dir, screen.Plural(len(changes), "file")).
			Trying("signalbox generate %s", screen.Quote(dir))
	case len(plan.Edited) > 0 || plan.Converts:
		refusal = command.Failf(command.ExitConflict, "generate %s: %s; nothing was written", dir, conflictOf(plan)).
			Trying("review the difference, then run signalbox generate %s --force", screen.Quote(dir))
	}
	if refusal == nil {
		if err := plan.Write(); err != nil {
			return fmt.Errorf("generate %s: %w", dir, err)
		}
	}
	written := refusal == nil && len(changes) > 0
	result := map[string]any{"changes": changes, "written": written, "edited": command.NotNil(plan.Edited), "warnings": command.NotNil(plan.Warnings)}
	err = a.Show(result, func(o *screen.Screen) {
		for _, change := range changes {
			if written {
				o.Line("%sd %s", change.Op, screen.Clean(change.Path))
			} else {
				fileDiff(o, screen.Clean(filepath.ToSlash(change.Path)), change)
			}
		}
		if len(changes) == 0 {
			o.Line("%s is up to date", screen.Clean(dir))
		} else if written {
			suggestDeployment(o, dir, plan)
		}
	})
	if err != nil {
		return err
	}
	return refusal
}

func conflictOf(plan *regenerate.Plan) string {
	switch {
	case !plan.Converts:
		return "this would overwrite edited or exported content in " + strings.Join(plan.Edited, ", ")
	case len(plan.Edited) > 0:
		return "converting this package of the earlier mapper would overwrite manual changes to its code"
	}
	return "converting this package of the earlier mapper replaces its code and its channel"
}

func suggestDeployment(o *screen.Screen, dir string, plan *regenerate.Plan) {
	o.Line("")
	o.Line("Try:  signalbox test %s", screen.Quote(dir))
	if plan.Project != "" {
		o.Line("      signalbox apply --project %s", screen.Quote(plan.Project))
		return
	}
	o.Line("      signalbox deploy %s", screen.Quote(dir))
	o.Line("      signalbox apply -f %s", screen.Quote(plan.Definition))
}
