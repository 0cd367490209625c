package jobs

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/outcomeapi"
)

// runStates are what a run can be in.
var runStates = []string{"planned", "claimed", "started", "done", "failed", "timed_out", "unknown", "dismissed", "skipped"}

func newRuns(a *app) *cobra.Command {
	var q jobapi.ListRunsInput
	var since string
	var own bool
	cmd := &cobra.Command{
		Use: "runs [JOB]", Short: "List job runs and their outcomes",
		Long: `Lists the runs of one job or of all jobs, newest first. Every scheduled run
appears, including skipped runs with the reason. DELAY is the time between
the scheduled time and the actual start.

The state unknown means that the node failed during the run, so the run may or
may not have completed. --own lists the cluster's internal jobs, such as the
removal of expired data.`,
		Example: `  signalbox runs nightly
  signalbox runs --state failed,timed_out --since 24h
  signalbox runs nightly -o json | jq '.[] | select(.delay_ms > 1000)'
  signalbox runs --own`,
		Args: command.Args(0, 1, "JOB"), ValidArgsFunction: a.jobNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) (err error) {
			if q.Limit < 1 || q.Limit > 999 {
				return command.Usagef("invalid --count %d: must be between 1 and 999", q.Limit)
			}
			if q.From, err = command.SinceTime(since, time.Now()); err != nil {
				return err
			}
			if len(given) > 0 {
				q.Job = given[0]
			} else {
				q.Own = &own
			}
			page, err := c.Call(ctx, jobapi.ListRuns, q)
			if err != nil {
				return noJob(err, "list runs")
			}
			return a.Show(wholeRuns(page.Items), func(o *screen.Screen) { runTable(o, page) })
		}),
	}
	cmd.Flags().StringSliceVar(&q.State, "state", nil, "filter by state: "+strings.Join(runStates, ", "))
	cmd.Flags().StringVar(&since, "since", "", "show only runs newer than this time or duration")
	cmd.Flags().IntVarP((*int)(&q.Limit), "count", "n", 30, "maximum number of runs, up to 999")
	cmd.Flags().StringVar(&q.Before, "before", "", "show only runs before this run ID, for paging")
	cmd.Flags().BoolVar(&own, "own", false, "list the cluster's internal jobs instead of user jobs")
	_ = cmd.RegisterFlagCompletionFunc("state", command.Fixed(runStates...))
	return cmd
}

// wholeRun has what scripts rely on also when it is empty.
type wholeRun struct {
	jobapi.Run
	Started  *time.Time `json:"started"`
	Finished *time.Time `json:"finished"`
	Reason   string     `json:"reason"`
	Node     string     `json:"node"`
	Term     int64      `json:"term"`
	Attempt  int        `json:"attempt"`
	DelayMS  float64    `json:"delay_ms"`
	CID      string     `json:"cid"`
}

func wholeRuns(runs []jobapi.Run) []wholeRun {
	out := make([]wholeRun, len(runs))
	for i, r := range runs {
		out[i] = wholeRun{Run: r, Reason: r.Reason, Node: r.Node, Term: r.Term, Attempt: r.Attempt, DelayMS: r.DelayMS, CID: r.CID}
		if !r.Started.IsZero() {
			out[i].Started = &r.Started
		}
		if !r.Finished.IsZero() {
			out[i].Finished = &r.Finished
		}
	}
	return out
}

func runTable(o *screen.Screen, page api.List[jobapi.Run]) {
	if len(page.Items) == 0 {
		o.Line("no runs found")
		return
	}
	var rows [][]screen.Cell
	for _, r := range page.Items {
		rows = append(rows, screen.Row(
			r.Planned, r.Job, screen.Styled(runStyle(r.State), runWord(r.State)), screen.Pick(r.Origin == "hand", "manual", r.Origin), nodeAndAttempt(r),
			screen.Styled(screen.StyleIf(r.Late, screen.Yellow), screen.FormatMillis(r.DelayMS)), screen.Millis(r.TookMS), screen.OrDash(r.Reason),
		))
	}
	o.Table([]string{"SCHEDULED", "JOB", "STATE", "BY", "NODE", "DELAY", "DURATION", "REASON"}, rows)
	if page.Next != "" {
		o.Line("next page:  --before %s", screen.Quote(page.Next))
	}
}

// nodeAndAttempt shows that a run was repeated, which its state does not.
func nodeAndAttempt(r jobapi.Run) string {
	if r.Attempt > 1 {
		return fmt.Sprintf("%s (attempt %d)", screen.OrDash(r.Node), r.Attempt)
	}
	return screen.OrDash(r.Node)
}

// runWord is a state as people read it.
func runWord(state string) string { return strings.ReplaceAll(state, "_", " ") }

func runStyle(state string) screen.Style {
	switch state {
	case "done":
		return screen.Green
	case "failed", "timed_out":
		return screen.Red
	case "unknown", "skipped":
		return screen.Yellow
	}
	return screen.Plain
}

// over reports whether nothing becomes of a run any more.
func over(r jobapi.Run) bool {
	return r.State != "planned" && r.State != "claimed" && r.State != "started"
}

// outcome writes what a run came to: the service's answer, or why there is none.
func (a *app) outcome(r jobapi.Run) error {
	if a.Flags.Output != command.OutputTable {
		if err := a.Show(r, nil); err != nil {
			return err
		}
	}
	if r.State != "done" {
		what := map[string]string{
			"failed": "the run failed", "timed_out": "the run timed out", "skipped": "the run was skipped", "unknown": "the outcome is unknown",
			"dismissed": "the run was dismissed",
		}[r.State]
		reason := screen.Pick(r.Reason == "", "", ": "+r.Reason)
		return command.Failf(command.ExitFailed, "run job %s: %s%s%s", r.Job, what, reason, screen.Pick(r.CID == "", "", "\ncid: "+r.CID)).
			Trying("signalbox job why %s %q", screen.Quote(r.Job), r.Planned.UTC().Format(time.RFC3339))
	}
	if a.Flags.Output != command.OutputTable {
		return nil
	}
	if r.Withheld != "" && r.Output == "" && r.Size > 0 {
		why := screen.Pick(r.Withheld == outcomeapi.WithheldRole, "Reading its response requires the role in messages.read_role.", "The message settings hide its response.")
		a.Note("The run has succeeded. %s", why)
		return nil
	}
	if cut := r.Size - int64(len(r.Output)); cut > 0 {
		a.Note("Only the tail of the response is stored; the first %s are omitted.", fmt.Sprint(cut)+" bytes")
	}
	return a.WriteAnswer([]byte(r.Output))
}
