package messages

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/internal/listing"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

func newWorkflow(a *app) *cobra.Command {
	return command.Parent(&cobra.Command{
		Use: "workflow", Short: "Show, approve and repair the runs of workflows",
		Long: `Each action applies to one run, given as NAME ID, or with NAME --all to every
run of the workflow that matches the filters. --dry-run changes nothing.`,
		Example: `  signalbox workflow show orders.ship order-4711
  signalbox workflow retry orders.ship --all --reason step_failed`,
	}, newWorkflowShow(a), newRunSignal(a), newRunRetry(a), newRunSettle(a), newRunCancel(a), newRunResume(a), newRunMigrate(a),
		newRunRerun(a), newRunClose(a), newRunExtend(a))
}

func newRunSignal(a *app) *cobra.Command {
	r := newRunAction(a, "open", &cobra.Command{
		Use: "signal NAME [ID] SIGNAL", Short: "Send a signal, such as an approval, to a run",
		Long: `The run and the audit log record your account as the sender. A signal that the
run does not wait for yet is stored until it does.`,
		Example: `  signalbox workflow signal orders.ship order-4711 approved -d '{"limit":500}'`,
	})
	r.cmd.Args = command.Args(2, 3, "NAME ID SIGNAL")
	r.cmd.Flags().StringVarP(&r.data, "data", "d", "", "the signal's data: JSON, @FILE, or - for stdin")
	r.cmd.Flags().StringVar(&r.in.SignalID, "id", "", "idempotency key: a run ignores a second signal with this ID")
	r.versionFlag()
	return r.cmd
}

func newRunRetry(a *app) *cobra.Command {
	r := newRunAction(a, "parked", &cobra.Command{
		Use: "retry NAME [ID]", Short: "Retry the step or function of a parked run",
		Long: `If the step's outcome is unknown, check first that it did not happen. --all
includes such runs only with --reason unknown_outcome. For a single run, --step
selects one of several parked steps.`,
		Example: "  signalbox workflow retry orders.ship order-4711",
	})
	r.versionFlag()
	return r.cmd
}

func newRunSettle(a *app) *cobra.Command {
	r := newRunAction(a, "parked", &cobra.Command{
		Use: "settle NAME [ID]", Short: "Record the outcome of a parked step without running it",
		Long: `Check the remote system first. --result records that the step happened, and
--fail rejects it, which undoes the earlier steps unless the workflow catches
the error. For a single run, --step selects one of several parked steps.`,
		Example: `  signalbox workflow settle orders.ship order-4711 --result '{"charge":"ch_17"}'`,
	})
	r.versionFlag()
	r.cmd.Flags().StringVar(&r.result, "result", "", "the JSON that the step would have returned")
	r.cmd.Flags().StringVar(&r.in.Fail, "fail", "", "the step did not happen; reject it with this reason")
	r.cmd.MarkFlagsOneRequired("result", "fail")
	r.cmd.MarkFlagsMutuallyExclusive("result", "fail")
	return r.cmd
}

func newRunCancel(a *app) *cobra.Command {
	r := newRunAction(a, "open", &cobra.Command{
		Use: "cancel NAME [ID]", Short: "Cancel a run and undo its completed steps",
		Long:    "A step with an unknown outcome must still be settled before the undo starts.",
		Example: `  signalbox workflow cancel orders.ship order-4711 -m "ordered twice"`,
	})
	r.cmd.Flags().StringVarP(&r.in.Reason, "message", "m", "", "why the run is canceled")
	return r.cmd
}

func newRunResume(a *app) *cobra.Command {
	r := newRunAction(a, "paused", &cobra.Command{
		Use: "resume [NAME] [ID]", Short: "Resume runs that a restore has paused",
		Long: `A run continues from its state in the backup, and parks before each step and
undo that may have happened since. With --confirm=false, it repeats them.`,
		Example: "  signalbox workflow resume --all",
	})
	r.cmd.Args = command.Args(0, 2, "NAME ID")
	r.in.Confirm = r.cmd.Flags().Bool("confirm", true, "park before each next step, so that you can settle or retry it")
	return r.cmd
}

func newRunMigrate(a *app) *cobra.Command {
	r := newRunAction(a, "open", &cobra.Command{
		Use: "migrate NAME [ID]", Short: "Move open runs to the deployed version of their workflow",
		Long: `Replays each run's history on the deployed code and shows which runs can move,
then moves those. The others stay on their version. A run adopts the new options
of its steps and its wait; the output lists these, and any that it retains.

After a workflow was renamed, --to moves its runs to the new name. Signals and
repeated starts under that name then find them.`,
		Example: `  signalbox workflow migrate orders.ship --all --dry-run
  signalbox workflow migrate orders.ship --all --to orders.fulfil`,
	})
	r.cmd.Flags().StringVar(&r.in.To, "to", "", "the workflow's new name")
	_ = r.cmd.RegisterFlagCompletionFunc("to", a.CompleteService) // the flag exists
	return r.cmd
}

// runAction is a command that changes runs. Its name is that of the action.
type runAction struct {
	*app
	cmd          *cobra.Command
	state        string // that --all selects by default
	all          bool
	listed       listing.Listed
	filter       workflowapi.ListWorkflowRunsInput
	version      int64
	data, result string
	until        string
	in           workflowapi.WorkflowAction
}

func newRunAction(a *app, state string, cmd *cobra.Command) *runAction {
	r := &runAction{app: a, cmd: cmd, state: state}
	cmd.Args, cmd.ValidArgsFunction, cmd.RunE = command.Args(1, 2, "NAME ID"), a.CompleteService, a.Remote(r.run)
	cmd.Flags().BoolVar(&r.all, "all", false, "act on all "+state+" runs that match the filters, instead of one ID")
	runFilterFlags(cmd, &r.filter)
	r.listed.Register(cmd)
	cmd.Flags().BoolVar(&r.in.DryRun, "dry-run", false, "show what would happen, and change nothing")
	return r
}

func (r *runAction) versionFlag() {
	r.cmd.Flags().Int64Var(&r.version, "version", 0, "the version that \"workflow show\" reported; fail if the run has changed since")
	r.cmd.MarkFlagsMutuallyExclusive("all", "version")
}

func (r *runAction) decidesStep() bool {
	return r.cmd.Name() == workflowapi.RunRetry || r.cmd.Name() == workflowapi.RunSettle
}

func (r *runAction) run(ctx context.Context, c *client.Client, given []string) (err error) {
	last := len(given) - 1
	if r.cmd.Name() == workflowapi.RunSignal {
		r.in.Signal, given = given[last], given[:last]
	}
	if r.in.Result = []byte(r.result); r.result != "" && !json.Valid(r.in.Result) {
		return command.Usagef("--result is not valid JSON; a string needs double quotes")
	}
	if r.in.Data, err = r.CallInput(r.data); err != nil {
		return err
	}
	if r.cmd.Name() == workflowapi.Extend {
		if r.in.Until, err = command.FlagTime("--until", r.until, time.Now(), true); err != nil {
			return err
		}
	}
	refs, err := r.selectRuns(ctx, c, given)
	if err != nil {
		return err
	}
	if err := r.listed.Require(len(refs) > 0); err != nil {
		return err
	}
	var unmoved []workflowapi.WorkflowOutcome
	if r.cmd.Name() == workflowapi.RunMigrate && !r.in.DryRun {
		if refs, unmoved, err = r.preview(ctx, c, refs); err != nil {
			return err
		}
	}
	if r.cmd.Name() == workflowapi.Rerun && !r.in.DryRun {
		if err := r.confirmWarnings(ctx, c, refs); err != nil {
			return err
		}
	}
	out, err := r.send(ctx, c, refs, r.in.DryRun)
	if out = append(out, unmoved...); err != nil && len(out) == 0 {
		return err
	}
	shown := r.Show(command.NotNil(out), func(o *screen.Screen) { showRunOutcomes(o, out, r.in.DryRun) })
	return cmp.Or(err, shown, r.failure(out))
}

// selectRuns lists all pages before anything changes, so that no run is selected twice.
func (r *runAction) selectRuns(ctx context.Context, c *client.Client, given []string) (refs []workflowapi.WorkflowRunRef, err error) {
	if r.all == (len(given) == 2) {
		return nil, command.Usagef("specify either the ID of a run or --all").Trying("%s --help", r.cmd.CommandPath())
	}
	q := r.filter
	if r.decidesStep() { // any of a run's parallel steps
		r.in.Step, q.Step = q.Step, ""
	}
	if !r.all {
		if r.listed.Given() {
			return nil, command.Usagef("--listed selects runs, and requires --all")
		}
		if q != (workflowapi.ListWorkflowRunsInput{}) {
			return nil, command.Usagef("--state, --step, --reason and --search select runs, and require --all")
		}
		return []workflowapi.WorkflowRunRef{{Workflow: given[0], ID: given[1], Version: r.version}}, nil
	}
	q.Workflow, q.State = cmp.Or(given...), cmp.Or(q.State, r.state)
	if q.Workflow == "" && len(given) > 0 {
		return nil, command.Usagef("the workflow's name is empty")
	}
	runs, _, err := listRuns(ctx, c, q)
	runs = slices.DeleteFunc(runs, func(run workflowapi.WorkflowRun) bool { return !r.wasListed(run) })
	differs := func(run workflowapi.WorkflowRun) bool { return run.Step != runs[0].Step }
	if decides := r.cmd.Name() == workflowapi.RunSettle || r.decidesStep() && q.Reason == workflowapi.ParkedUnknown; decides && r.in.Step == "" && slices.ContainsFunc(runs, differs) {
		return nil, command.Usagef("these runs are parked at different steps; select one with --step")
	}
	if r.isRepair() {
		return r.selectForRepair(runs, q), err
	}
	unknown := 0
	for _, run := range runs {
		switch {
		case r.in.Step != "" && !slices.ContainsFunc(run.Pending, func(e workflowapi.WorkflowEvent) bool { return e.Label() == r.in.Step }):
		case run.MovedTo != "":
		case r.cmd.Name() == workflowapi.RunRetry && run.Reason == workflowapi.ParkedUnknown && q.Reason == "":
			unknown++
		default: // without a version, which the user has not seen, the node rejects a repeated decision
			refs = append(refs, workflowapi.WorkflowRunRef{Workflow: run.Workflow, ID: run.ID})
		}
	}
	if unknown > 0 {
		r.Warn("skipped %s with a step that may have happened; check the remote system, then use --reason unknown_outcome", screen.Plural(unknown, "run"))
	}
	return refs, err
}

// wasListed applies --listed. The to-do list omits the failed runs that have a reason, such as closed.
func (r *runAction) wasListed(run workflowapi.WorkflowRun) bool {
	omitted := run.State == string(odb.WorkflowFailed) && run.Reason != r.filter.Reason
	return !r.listed.Given() || r.listed.Includes(run.Updated) && !omitted
}

// preview shows a dry run on stderr, and separates the runs that it would change from the others.
func (r *runAction) preview(ctx context.Context, c *client.Client, refs []workflowapi.WorkflowRunRef) (changing []workflowapi.WorkflowRunRef, others []workflowapi.WorkflowOutcome, err error) {
	all, err := r.send(ctx, c, refs, true)
	for _, o := range all {
		if o.Changed {
			changing = append(changing, workflowapi.WorkflowRunRef{Workflow: o.Workflow, ID: o.ID})
		} else {
			others = append(others, o)
		}
	}
	if len(changing) > 0 && r.Flags.Output == command.OutputTable {
		showRunOutcomes(r.Err, all, true)
	}
	return changing, others, err
}

func (r *runAction) send(ctx context.Context, c *client.Client, refs []workflowapi.WorkflowRunRef, dryRun bool) (all []workflowapi.WorkflowOutcome, err error) {
	in := r.in
	for part := range slices.Chunk(refs, workflowapi.MaxWorkflowAction) {
		in.Runs, in.DryRun = part, dryRun
		out, err := c.ActOnWorkflowRuns(ctx, r.cmd.Name(), in)
		if err != nil && len(all) > 0 {
			err = fmt.Errorf("stopped after %d of %d runs: %w", len(all), len(refs), err)
		}
		all = append(all, out...)
		if err != nil {
			return all, err
		}
	}
	return all, nil
}

// failure returns an error if the action failed on any run.
func (r *runAction) failure(all []workflowapi.WorkflowOutcome) error {
	failed := slices.DeleteFunc(slices.Clone(all), func(o workflowapi.WorkflowOutcome) bool { return o.Code == "" })
	switch {
	case len(failed) == 0:
		return nil
	case r.all:
		onlyConflicts := !slices.ContainsFunc(failed, func(o workflowapi.WorkflowOutcome) bool { return o.Code != api.CodeConflict })
		exit := command.ExitFailed
		if onlyConflicts && r.listed.Given() {
			exit = command.ExitConflict
		}
		return command.Failf(exit, "cannot %s %d of %s", r.cmd.Name(), len(failed), screen.Plural(len(all), "run"))
	}
	exit := map[string]int{api.CodeNotFound: command.ExitNotFound, api.CodeConflict: command.ExitConflict}[failed[0].Code]
	return command.Failf(cmp.Or(exit, command.ExitFailed), "cannot %s run %s: %s", r.cmd.Name(), screen.Clean(failed[0].ID), screen.Clean(failed[0].Detail))
}

func showRunOutcomes(o *screen.Screen, all []workflowapi.WorkflowOutcome, dryRun bool) {
	if len(all) == 0 {
		o.Line("no runs match")
		return
	}
	var rows [][]screen.Cell
	for _, r := range all {
		outcome := screen.Styled(screen.StyleIf(r.Code != "", screen.Red), cmp.Or(r.Code, "unchanged"))
		if r.Changed {
			outcome = screen.Styled(screen.Green, screen.Pick(dryRun, "would change", "changed"))
		}
		rows = append(rows, screen.Row(r.Workflow, r.ID, outcome, screen.OrDash(r.State), screen.OrDash(r.Step), screen.OrDash(runDetail(r))))
	}
	o.Table([]string{"WORKFLOW", "ID", "OUTCOME", "STATE", "STEP", "DETAIL"}, rows)
}
