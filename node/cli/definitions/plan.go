package definitions

import (
	"context"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
)

// fileFlags are the flags of the commands that read definitions from files.
type fileFlags struct {
	files   []string
	project string
	prune   bool
}

func (f *fileFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringArrayVarP(&f.files, "file", "f", nil, "file or folder of definitions, or - for standard input (repeatable)")
	cmd.Flags().StringVar(&f.project, "project", "", "project folder with definitions/ and packages/")
	_ = cmd.MarkFlagDirname("project") // the flag exists
	cmd.Flags().BoolVar(&f.prune, "prune", false, "also delete definitions that are missing from the files, for the kinds that the files contain")
}

// read reads what the flag and the arguments after it name.
func (f *fileFlags) read(a *app, given []string) (input, error) {
	paths := append(append([]string{}, f.files...), given...)
	if f.project != "" {
		return a.readProject(f.project, paths)
	}
	if len(paths) == 0 {
		return input{}, command.Usagef("-f PATH is required unless --project DIR is set")
	}
	docs, err := a.readDocuments(paths)
	return input{documents: docs}, err
}

func newPlan(a *app) *cobra.Command {
	var files fileFlags
	cmd := &cobra.Command{
		Use: "plan {-f PATH... | --project DIR}", Short: "Preview the changes that apply would make",
		Long: `Compares definition files with the current configuration and shows, field by
field, what apply would change. Nothing is modified. All validation errors in
all files are reported together. The exit code is 0 whether or not there are
changes.

With --project, the cluster also compiles the project's changed packages, and
the plan shows their changes as a unified diff.`,
		Example: `  signalbox plan -f config/
  signalbox plan -f channels.yaml -f security.yaml --prune
  signalbox plan --project shop
  signalbox export | signalbox plan -f -
  signalbox plan -f config/ -o json | jq '.changes | length'`,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			in, err := files.read(a, given)
			if err != nil {
				return err
			}
			p, err := c.Plan(ctx, client.PlanRequest{Documents: in.documents, Packages: in.packages, FromFolder: in.packages != nil, Prune: files.prune})
			if err != nil {
				return in.failed("plan", err)
			}
			p.Changes = command.NotNil(p.Changes)
			a.warnAll(p.Warnings)
			for _, pkg := range p.Packages {
				a.warnOfCode(in, pkg.Warnings)
			}
			return a.Show(p, func(o *screen.Screen) {
				if len(p.Changes) == 0 {
					o.Line("no changes: revision %d matches the files", p.Revision)
					return
				}
				changeTable(o, p.Changes)
				sourceDiffs(o, p.Packages)
				o.Line("plan: %s, based on revision %d", countChanges(p.Changes), p.Revision)
			})
		}),
	}
	files.add(cmd)
	return cmd
}

const applyLong = `Updates the configuration to match definition files. All changes are applied
atomically, as one revision. Definitions that are missing from the files are
kept unless --prune is set. Folders are read recursively.

Files contain YAML (one or more documents) or JSON, encoded as UTF-8 or as the
UTF-16 that PowerShell writes:

  kind: channel
  name: orders.create
  spec: {method: POST, path: /orders, service: orders.create, security: [partners]}

A secret is either a reference (password: {ref: env:ERP_PASSWORD}) or plain
text, which the node encrypts before storing it. The placeholder
{ref: "sealed:existing"} retains the secret that the cluster already has.

With --project, the definitions in DIR/definitions and the code in DIR/packages
are applied in the same revision, or not at all. Every node compiles the changed
packages first. -f adds more files, such as the variables of one cluster.`

func newApply(a *app) *cobra.Command {
	var (
		files    fileFlags
		reason   string
		revision int64
		force    bool
	)
	cmd := &cobra.Command{
		Use: "apply {-f PATH... | --project DIR}", Short: "Apply definitions from files, or a project",
		Long: applyLong,
		Example: `  signalbox plan -f config/                  preview the changes first
  signalbox apply -f config/ --reason "release 12"
  signalbox apply -f config/ --prune --revision 812
  signalbox apply --project shop --reason "release 12"`,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if force && files.project == "" {
				return command.Usagef("--force requires --project")
			}
			in, err := files.read(a, given)
			if err != nil {
				return err
			}
			applied, err := c.Apply(ctx, client.ApplyRequest{
				Documents: in.documents, Packages: in.packages, FromFolder: in.packages != nil, Prune: files.prune, Reason: reason, Revision: revision, Force: force,
			})
			if err != nil {
				return in.failed("apply", err)
			}
			for _, pkg := range applied.Packages {
				a.warnOfCode(in, pkg.Warnings)
			}
			applied.Changes = command.NotNil(applied.Changes)
			return a.changedTo(applied, "applied")
		}),
	}
	files.add(cmd)
	cmd.Flags().StringVarP(&reason, "reason", "m", "", "reason to record in the history")
	cmd.Flags().Int64Var(&revision, "revision", 0, "fail with exit code 4 unless this revision, as reported by plan, is still the latest")
	cmd.Flags().BoolVar(&force, "force", false, "with --project, apply even if a node cannot run the code, and take that node out of rotation")
	return cmd
}
