package messages

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/workflowapi"
)

func newRunRerun(a *app) *cobra.Command {
	r := newRunAction(a, "failed", &cobra.Command{
		Use: "rerun NAME [ID]", Short: "Start a failed or canceled run again",
		Long: `The run retains its ID, input and history, and starts at its first step with the
deployed code. Every undo must be complete and every outcome settled.

Warnings name the steps that happen a second time, the signals that must be sent
again, and the ctx.once keys that still have results. In a terminal, you confirm
them first. --all includes closed runs only with --reason closed.

A run that ended before a restore parks before each step, because it may have
been rerun since the backup.`,
		Example: `  signalbox workflow rerun orders.ship order-4711 --dry-run
  signalbox workflow rerun orders.ship --all`,
	})
	r.versionFlag()
	return r.cmd
}

func newRunClose(a *app) *cobra.Command {
	r := newRunAction(a, "failed", &cobra.Command{
		Use: "close NAME [ID]", Short: "End a run without its undo, or dismiss a failed run",
		Long: `An open run ends once its running steps have an outcome, and nothing is undone.
Use this for work that was completed manually. For a failed run, close records
that no action is needed.

--all selects failed runs unless --state is given. It includes runs with a step
that may have happened only with --reason unknown_outcome.`,
		Example: `  signalbox workflow close orders.ship order-4711 -m "shipped manually"
  signalbox workflow close orders.ship --all`,
	})
	r.versionFlag()
	r.cmd.Flags().StringVarP(&r.in.Reason, "message", "m", "", "why the run is closed")
	return r.cmd
}

func newRunExtend(a *app) *cobra.Command {
	r := newRunAction(a, "waiting", &cobra.Command{
		Use: "extend NAME [ID] --until TIME", Short: "Move the deadline of a waiting run to a later time",
		Long: "Applies to the run's current sleep, or to its current wait if that has a timeout.",
		Example: `  signalbox workflow extend orders.ship order-4711 --until 3d
  signalbox workflow extend orders.ship --all --step approved --until "monday 18:00"`,
	})
	r.versionFlag()
	r.cmd.Flags().StringVar(&r.until, "until", "", "the new deadline: a time, or a duration from now")
	_ = r.cmd.MarkFlagRequired("until") // the flag exists
	return r.cmd
}

func (r *runAction) isRepair() bool {
	return slices.Contains([]string{workflowapi.Rerun, workflowapi.Close, workflowapi.Extend}, r.cmd.Name())
}

// selectForRepair returns the listed runs to which the action applies. They have their versions, so that a run that
// another operator changes meanwhile is skipped.
func (r *runAction) selectForRepair(runs []workflowapi.WorkflowRun, q workflowapi.ListWorkflowRunsInput) (refs []workflowapi.WorkflowRunRef) {
	name, unknown := r.cmd.Name(), 0
	for _, run := range runs {
		switch {
		case name == workflowapi.Rerun && run.Reason != q.Reason: // closed, moved, or handled by its parent
		case name != workflowapi.Rerun && !slices.Contains(run.Actions, name):
		case name == workflowapi.Close && run.Reason == workflowapi.ParkedUnknown && q.Reason == "":
			unknown++
		default:
			refs = append(refs, workflowapi.WorkflowRunRef{Workflow: run.Workflow, ID: run.ID, Version: run.Version})
		}
	}
	if unknown > 0 {
		r.Warn("skipped %s with a step that may have happened; check the remote system, then use --reason unknown_outcome", screen.Plural(unknown, "run"))
	}
	return refs
}

// confirmWarnings shows a user at a terminal the warnings of a dry run, and asks whether to continue.
func (r *runAction) confirmWarnings(ctx context.Context, c *client.Client, refs []workflowapi.WorkflowRunRef) error {
	if !command.IsTerminal(r.Env.Stdin) {
		return nil
	}
	all, err := r.send(ctx, c, refs, true)
	warned := slices.DeleteFunc(all, func(o workflowapi.WorkflowOutcome) bool { return o.Warning == "" })
	if err != nil || len(warned) == 0 {
		return err
	}
	showRunOutcomes(r.Err, warned, true)
	return r.Confirm("rerun despite these warnings")
}

func runDetail(o workflowapi.WorkflowOutcome) string {
	var parts []string
	if o.Detail != "" {
		parts = append(parts, o.Detail)
	}
	for line := range strings.Lines(o.Warning) {
		parts = append(parts, "warning: "+strings.TrimSpace(line))
	}
	return strings.Join(parts, "; ")
}
