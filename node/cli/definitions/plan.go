package definitions

import (
	"context"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
)

// fileFlags are the flags of the commands that read definitions from files.
type fileFlags struct {
	files     []string
	project   string
	prune     bool
	merge     bool
	untracked bool
	answers   promotionapi.MergeAnswers

	rehearse     bool
	reads        bool
	withoutReads bool
}

func (f *fileFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringArrayVarP(&f.files, "file", "f", nil, "file or folder of definitions, or - for standard input (repeatable)")
	cmd.Flags().StringVar(&f.project, "project", "", "project folder with definitions/ and packages/")
	_ = cmd.MarkFlagDirname("project") // the flag exists
	cmd.Flags().BoolVar(&f.prune, "prune", false, "also delete definitions that are missing from the files, for the kinds that the files contain; with --merge, only what the project created and has since deleted")
	cmd.Flags().BoolVar(&f.merge, "merge", false, "with --project, copy only what changed in the project, and retain the cluster's own changes")
	cmd.Flags().BoolVar(&f.untracked, "untracked", false, "with --merge, ignore earlier promotions and do not record this one, as for copying a hotfix back")
	cmd.Flags().BoolVar(&f.rehearse, "rehearse", false, "with --merge, compare the current and the proposed version on the cluster's retained samples, without effects")
	cmd.Flags().BoolVar(&f.reads, "reads", false, "with --rehearse, send the code's queries and GET requests to the real partners; otherwise samples that need one are not rehearsed")
	cmd.Flags().BoolVar(&f.withoutReads, "without-reads", false, "with --rehearse, send no query or request, which is the default")
	cmd.MarkFlagsMutuallyExclusive("reads", "without-reads")
	addAnswerFlags(cmd, &f.answers, "the project's")
}

// read reads what the flag and the arguments after it name.
func (f *fileFlags) read(a *app, given []string) (input, error) {
	if f.merge && f.project == "" {
		return input{}, command.Usagef("--merge requires --project")
	}
	if !f.merge && len(f.answers.Take)+len(f.answers.Keep) > 0 {
		return input{}, command.Usagef("--take and --keep require --merge")
	}
	if f.untracked && (!f.merge || f.prune) {
		return input{}, command.Usagef("--untracked requires --merge and cannot be combined with --prune")
	}
	if f.rehearse && !f.merge {
		return input{}, command.Usagef("--rehearse requires --project and --merge")
	}
	if (f.reads || f.withoutReads) && !f.rehearse {
		return input{}, command.Usagef("--reads and --without-reads require --rehearse")
	}
	paths := append(append([]string{}, f.files...), given...)
	if f.project != "" {
		return a.readProject(f.project, paths, f.merge)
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

The consequences of the changes, such as a channel that becomes public, are
written to standard error, and listed under consequences in JSON output.

With --project, the cluster also compiles the project's changed packages, and
the plan shows their changes as a unified diff.` + mergeLong + rehearseLong,
		Example: `  signalbox plan -f config/
  signalbox plan -f channels.yaml -f security.yaml --prune
  signalbox plan --project shop --merge
  signalbox plan --project shop --merge --rehearse
  signalbox export | signalbox plan -f -
  signalbox plan -f config/ -o json | jq '.changes | length'`,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			in, err := files.read(a, given)
			if err != nil {
				return err
			}
			if files.merge {
				return a.planMerge(ctx, c, &files, in)
			}
			request := projectapi.PlanRequest{Documents: in.documents, Packages: in.packages, FromFolder: in.packages != nil, Source: in.source, Local: in.local, Prune: files.prune}
			p, err := c.Call(ctx, projectapi.PlanOp, wire.WithBody(request))
			if err != nil {
				return in.failed("plan", err)
			}
			p.Changes, p.Warnings = command.NotNil(p.Changes), append(p.Warnings, in.warnings...)
			a.warnAll(p.Warnings)
			a.StateConsequences(p.Consequences, p.Warnings...)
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
	var flags applyFlags
	cmd := &cobra.Command{
		Use: "apply {-f PATH... | --project DIR}", Short: "Apply definitions from files, or a project",
		Long: applyLong + mergeLong + rehearseLong + applyRehearsedLong,
		Example: `  signalbox plan -f config/                  preview the changes first
  signalbox apply -f config/ --reason "release 12"
  signalbox apply -f config/ --prune --revision 812
  signalbox apply --project shop --merge --reason "release 12"
  signalbox apply --project shop --merge --rehearse
  signalbox apply --project shop --merge --keep package/billing --verify-for 2m`,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			return a.apply(ctx, c, &flags, given)
		}),
	}
	flags.add(cmd)
	cmd.Flags().BoolVar(&flags.acceptPartial, "accept-partial", false, "with --rehearse, apply although a part of the change was not compared, such as the code after a first write")
	cmd.Flags().DurationVar(&flags.verifyFor, "verify-for", 0, "count the affected calls, workflow runs and records for this long, and exit with code 1 unless they passed")
	cmd.Flags().StringVar(&flags.accept, "accept", "", "with --verify-for, accept the result not_verified, or also failed, so that it blocks no later promotion")
	cmd.Flags().StringVarP(&flags.reason, "reason", "m", "", "reason to record in the history")
	cmd.Flags().Int64Var(&flags.revision, "revision", 0, "fail with exit code 4 unless this revision, as reported by plan, is still the latest")
	cmd.Flags().BoolVar(&flags.force, "force", false, "with --project, apply even if a node cannot run the code, and take that node out of rotation")
	return cmd
}
