package messages

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

var runStates = []string{"running", "waiting", "parked", "paused", "done", "failed", string(odb.WorkflowCancelled), "open", "overdue"}

func newWorkflows(a *app) *cobra.Command {
	var q workflowapi.ListWorkflowRunsInput
	var summary bool
	cmd := &cobra.Command{
		Use: "workflows [NAME]", Short: "List the runs of workflows",
		Long: `Lists runs, newest first. A parked run needs an operator's decision, and
"workflow show" says why. A paused run was restored from a backup.`,
		Example: `  signalbox workflows --state parked
  signalbox workflows orders.ship --search 4711
  signalbox workflows --summary`,
		Args: command.Args(0, 1, "NAME"), ValidArgsFunction: a.CompleteService,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			q.Workflow = strings.Join(given, "")
			if q.Limit < 0 {
				return command.Usagef("--limit must not be negative")
			}
			if summary {
				return a.summarizeWorkflows(ctx, c, q.Workflow)
			}
			runs, more, err := listRuns(ctx, c, q)
			if err != nil {
				return err
			}
			if more {
				a.Warn("more runs match; use a filter, or --limit 0 for all")
			}
			return a.Show(command.NotNil(runs), func(o *screen.Screen) { showRuns(o, runs) })
		}),
	}
	runFilterFlags(cmd, &q)
	cmd.Flags().IntVar((*int)(&q.Limit), "limit", 100, "maximum number of runs; 0 lists all")
	cmd.Flags().BoolVar(&summary, "summary", false, "count the runs by workflow, state and step")
	for _, flag := range []string{"state", "step", "reason", "search", "limit"} {
		cmd.MarkFlagsMutuallyExclusive("summary", flag)
	}
	return cmd
}

func runFilterFlags(cmd *cobra.Command, q *workflowapi.ListWorkflowRunsInput) {
	f := cmd.Flags()
	f.StringVar(&q.State, "state", "", "only runs in this state: "+strings.Join(runStates, ", "))
	f.StringVar(&q.Step, "step", "", "only runs at this step")
	f.StringVar(&q.Reason, "reason", "", "only runs with this reason, such as unknown_outcome, step_failed or closed")
	f.StringVar(&q.Q, "search", "", "only runs whose ID contains this text")
	_ = cmd.RegisterFlagCompletionFunc("state", command.Fixed(runStates...)) // the flag exists
}

// listRuns reads pages until it has q.Limit runs, or all if that is 0.
func listRuns(ctx context.Context, c *client.Client, q workflowapi.ListWorkflowRunsInput) (runs []workflowapi.WorkflowRun, more bool, err error) {
	for limit := int(q.Limit); ; {
		q.Limit = 1000
		if limit > 0 {
			q.Limit = min(q.Limit, wire.Limit(limit-len(runs)))
		}
		page, err := c.Call(ctx, workflowapi.ListWorkflowRuns, q)
		if err != nil {
			return nil, false, err
		}
		if runs, q.After = append(runs, page.Items...), page.Next; q.After == "" || limit > 0 && len(runs) >= limit {
			break
		}
	}
	if len(runs) == 0 && q.Workflow != "" { // a misspelled name must not look like a workflow without problems
		_, err = findWorkflows(ctx, c, q.Workflow)
	}
	return runs, q.After != "", err
}

// findWorkflows returns the workflow with a name, or all if it is empty.
func findWorkflows(ctx context.Context, c *client.Client, name string) ([]workflowapi.Workflow, error) {
	all, err := c.List(ctx, workflowapi.ListWorkflows, wire.None{})
	if err != nil || name == "" {
		return all, err
	}
	for _, w := range all {
		if w.Name == name {
			return []workflowapi.Workflow{w}, nil
		}
	}
	return nil, command.Failf(command.ExitNotFound, "there is no workflow %q", name).Trying("signalbox workflows --summary")
}

func (a *app) summarizeWorkflows(ctx context.Context, c *client.Client, name string) error {
	all, err := findWorkflows(ctx, c, name)
	if err != nil {
		return err
	}
	var rows [][]screen.Cell
	for _, w := range all {
		if len(w.Counts) == 0 {
			rows = append(rows, screen.Row(w.Name, "-", "-", 0))
		}
		for _, n := range w.Counts {
			if n.Runs > n.Declined {
				rows = append(rows, screen.Row(w.Name, n.State, screen.OrDash(n.Step), n.Runs-n.Declined))
			}
			if n.Declined > 0 {
				rows = append(rows, screen.Row(w.Name, workflowapi.ReasonDeclined, "-", n.Declined))
			}
		}
	}
	return a.Show(all, func(o *screen.Screen) { o.Table([]string{"WORKFLOW", "STATE", "STEP", "RUNS"}, rows) })
}

func showRuns(o *screen.Screen, runs []workflowapi.WorkflowRun) {
	if len(runs) == 0 {
		o.Line("no runs")
		return
	}
	var rows [][]screen.Cell
	for _, r := range runs {
		rows = append(rows, screen.Row(r.Workflow, r.ID, screen.Styled(outcomeStyle(runState(r)), runState(r)), screen.OrDash(r.Step), screen.OrDash(r.Reason), screen.When(r.Started), screen.When(r.Due)))
	}
	o.Table([]string{"WORKFLOW", "ID", "STATE", "STEP", "REASON", "STARTED", "DUE"}, rows)
}

func runState(r workflowapi.WorkflowRun) string {
	if r.Reason == workflowapi.ReasonDeclined {
		return r.Reason
	}
	return r.State + screen.Pick(r.Undoing, ", undoing", "") + screen.Pick(r.Overdue, ", overdue", "")
}

func newWorkflowShow(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "show NAME ID", Short: "Show a run and its history",
		Long: `Inputs and results are redacted like message content, and require the role that
can read it. The table shortens them; -o json has them in full.`,
		Example: "  signalbox workflow show orders.ship order-4711",
		Args:    command.Args(2, 2, "NAME ID"), ValidArgsFunction: a.CompleteService,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			run, err := c.Call(ctx, workflowapi.ShowWorkflowRun, workflowapi.ShowWorkflowRunInput{Workflow: given[0], ID: given[1]})
			if err != nil {
				return err
			}
			return a.Show(run, func(o *screen.Screen) {
				showRunFacts(o, run)
				showRunEvents(o, run)
				showRunChildren(o, run.Children)
			})
		}),
	}
}

func showRunFacts(o *screen.Screen, r workflowapi.WorkflowRunDetail) {
	var keys []string
	for _, k := range r.Keys {
		keys = append(keys, k.Name+"="+k.Value)
	}
	var facts [][2]string
	add := func(name, value string) {
		if value != "" {
			facts = append(facts, [2]string{name, screen.Clean(value)})
		}
	}
	add("run", r.Workflow+" "+r.ID)
	add("state", runState(r.WorkflowRun))
	add("step", r.Step)
	add("question", r.Ask)
	add("awaits", strings.Join(r.Awaits, ", "))
	if r.Parent != nil {
		add("parent", r.Parent.Workflow+" "+r.Parent.ID)
	}
	add("due", screen.Pick(r.Due.IsZero(), "", screen.LocalTime(r.Due)))
	add("reason", r.Reason)
	add("moved to", r.MovedTo)
	add("problem", r.Problem)
	add("recorded", describeRequest(r.Recorded))
	add("requested", describeRequest(r.Requested))
	add("warning", r.Warning)
	add("error", describeRunError(r.Error))
	add("code", screen.ShortHash(r.Hash))
	add("version", fmt.Sprint(r.Version))
	add("correlation ID", r.CID)
	add("business keys", strings.Join(keys, " "))
	add("input", shortValue(r.Input))
	add("result", shortValue(r.Result))
	add("content", cmp.Or(r.Withheld, screen.Pick(r.Redacted, "partly redacted", "")))
	add("actions", strings.Join(r.Actions, ", "))
	o.Facts(facts...)
}

func showRunEvents(o *screen.Screen, r workflowapi.WorkflowRunDetail) {
	var rows [][]screen.Cell
	for _, e := range append(r.Events, r.Pending...) {
		outcome := cmp.Or(describeRunError(e.Error), e.Signal, shortValue(e.Result), screen.Pick(e.Kind == "wait" && e.Status == "", "timeout", ""))
		if e.Kind == workflowapi.Extend {
			outcome = "until " + screen.LocalTime(e.Due)
		}
		if e.Status != "" {
			outcome = strings.TrimSuffix(e.Status+": "+outcome, ": ")
		}
		rows = append(rows, screen.Row(screen.When(cmp.Or(e.At, e.Began)), e.Kind, screen.OrDash(e.Name), screen.OrDash(e.Service),
			screen.Pick(e.Attempts > 0, fmt.Sprint(e.Attempts), "-"), screen.OrDash(e.By), screen.OrDash(shortValue(e.Input)), screen.OrDash(outcome)))
	}
	o.Line("")
	o.Table([]string{"TIME", "EVENT", "NAME", "SERVICE", "ATTEMPTS", "BY", "INPUT", "OUTCOME"}, rows)
}

func showRunChildren(o *screen.Screen, children []workflowapi.WorkflowEvent) {
	if len(children) == 0 {
		return
	}
	var rows [][]screen.Cell
	for _, child := range children {
		rows = append(rows, screen.Row(child.Name, child.Service, child.Run, screen.Styled(outcomeStyle(child.Status), child.Status)))
	}
	o.Line("")
	o.Table([]string{"CHILD", "WORKFLOW", "ID", "STATE"}, rows)
}

func shortValue(value []byte) string { return textlimit.Runes(string(value), 60) }

// describeRequest has the whole input, in which two requests may differ.
func describeRequest(e *workflowapi.WorkflowEvent) string {
	if e == nil {
		return ""
	}
	return strings.TrimSpace(strings.Join([]string{e.Kind, e.Name, e.Service, string(e.Input)}, " "))
}

func describeRunError(e *workflowapi.WorkflowError) string {
	if e == nil {
		return ""
	}
	return e.Code + ": " + e.Message
}
