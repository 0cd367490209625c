package jobs

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
)

func newJobs(a *app) *cobra.Command {
	var q jobapi.ListJobsInput
	cmd := &cobra.Command{
		Use: "jobs [JOB]", Short: "List jobs with their next and last runs",
		Long: `Lists all jobs, or shows the status of one: its state (waiting, running, paused,
disabled or over), its next run and the outcome of its last run. Times are shown
in your local time zone.

A job is a definition. Create one with "signalbox set job NAME" or from a file,
and view it with "signalbox get job NAME".`,
		Example: `  signalbox set job nightly service=orders.close cron='30 2 * * *' zone=Europe/Warsaw
  signalbox jobs
  signalbox jobs nightly
  signalbox jobs --state paused -o json | jq -r '.[].job'`,
		Args: command.Args(0, 1, "JOB"), ValidArgsFunction: a.jobNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if len(given) > 0 {
				j, err := c.Call(ctx, jobapi.ShowJob, wire.Name{Name: given[0]})
				if err != nil {
					return noJob(err, "show job %s", given[0])
				}
				a.warnSchedule(j.Job, j.Warning)
				return a.Show(j, func(o *screen.Screen) { jobFacts(o, j) })
			}
			all, err := allJobs(ctx, c, q)
			if err != nil {
				return err
			}
			if err := a.noteSchedule(ctx, c); err != nil {
				return err
			}
			for _, j := range all {
				a.warnSchedule(j.Job, j.Warning)
			}
			return a.Show(all, func(o *screen.Screen) { jobTable(o, all) })
		}),
	}
	cmd.Flags().StringVar(&q.State, "state", "", "filter by state: waiting, running, paused, disabled or over")
	cmd.Flags().StringVar(&q.Q, "search", "", "filter by text in the name, service or description")
	_ = cmd.RegisterFlagCompletionFunc("state", command.Fixed("waiting", "running", "paused", "disabled", "over"))
	return cmd
}

// noteSchedule tells people when nothing is called by schedule at all.
func (a *app) noteSchedule(ctx context.Context, c *client.Client) error {
	if a.Flags.Output != command.OutputTable {
		return nil
	}
	s, err := c.Call(ctx, jobapi.GetSchedule, wire.None{})
	if err != nil {
		return fmt.Errorf("get scheduler status: %w", err)
	}
	switch {
	case s.Pause != nil:
		a.Warn("all jobs are paused%s; to resume: signalbox job resume --all", pauseText(*s.Pause))
	case s.State != "up":
		a.Warn("the scheduler is %s: %s", s.State, screen.Clean(s.Why))
	}
	return nil
}

// warnSchedule shows the warning about a job's schedule, if it has one.
func (a *app) warnSchedule(job, warning string) {
	if warning != "" {
		a.Warn("job %s: %s", screen.Clean(job), screen.Clean(warning))
	}
}

// pauseText says since when, by whom and why something is paused.
func pauseText(p jobapi.Pause) string {
	text := " since " + screen.LocalTime(p.Since)
	if !p.Until.IsZero() {
		text += " until " + screen.LocalTime(p.Until)
	}
	if p.By != "" {
		text += " by " + screen.Clean(p.By)
	}
	if p.Why != "" {
		text += ": " + screen.Clean(p.Why)
	}
	return text
}

func jobTable(o *screen.Screen, all []jobapi.Job) {
	if len(all) == 0 {
		o.Line("no jobs found")
		return
	}
	var rows [][]screen.Cell
	for _, j := range all {
		rows = append(rows, screen.Row(j.Job, state(j.State), j.When, j.Zone, j.Next, lastText(j.Last)))
	}
	o.Table([]string{"JOB", "STATE", "SCHEDULE", "ZONE", "NEXT", "LAST"}, rows)
}

// lastText says what became of the last call.
func lastText(r *jobapi.Run) screen.Cell {
	if r == nil {
		return screen.Text("-")
	}
	return screen.Styled(runStyle(r.State), runWord(r.State)+" "+screen.LocalTime(r.Planned))
}

func jobFacts(o *screen.Screen, j jobapi.Job) {
	facts := [][2]string{
		{"job", j.Job},
		{"state", j.State},
		{"service", j.Service},
		{"schedule", j.When + " (" + j.Zone + ")"},
		{"next", screen.LocalTime(j.Next)},
	}
	if j.Pause != nil {
		facts = append(facts, [2]string{"paused", "yes," + pauseText(*j.Pause)})
	}
	if r := j.Last; r != nil {
		text := runWord(r.State) + " " + screen.LocalTime(r.Planned)
		if r.Reason != "" {
			text += ": " + r.Reason
		}
		facts = append(facts, [2]string{"last", text})
	}
	facts = append(facts, [2]string{"now", fmt.Sprintf("%d running, %d waiting", j.Running, j.Waiting)})
	if j.Failures > 0 {
		facts = append(facts, [2]string{"failures", fmt.Sprintf("%d in a row", j.Failures)})
	}
	if j.Text != "" {
		facts = append(facts, [2]string{"text", j.Text})
	}
	o.Facts(facts...)
}

// state makes a cell of a job's state.
func state(text string) screen.Cell {
	switch text {
	case "running":
		return screen.Styled(screen.Green, text)
	case "paused":
		return screen.Styled(screen.Yellow, text)
	case "disabled", "over":
		return screen.Styled(screen.Dim, text)
	}
	return screen.Text(text)
}

func newNext(a *app) *cobra.Command {
	q := jobapi.NextCallsInput{}
	var from string
	cmd := &cobra.Command{
		Use: "next [JOB]", Short: "List upcoming job runs",
		Long: `Lists the upcoming runs of one job or of all jobs in chronological order, in
both your local time and the job's time zone. Runs affected by a daylight saving
time change have a note. Jobs that are disabled, finished or paused indefinitely
have no upcoming runs.`,
		Example: `  signalbox next
  signalbox next nightly -n 30
  signalbox next nightly --from 2027-03-27
  signalbox next -o json | jq -r '.[0].planned'`,
		Args: command.Args(0, 1, "JOB"), ValidArgsFunction: a.jobNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) (err error) {
			if q.N < 1 || q.N > 1000 {
				return command.Usagef("invalid --count %d: must be between 1 and 1000", q.N)
			}
			if q.From, err = command.FlagTime("--from", from, time.Now(), true); err != nil {
				return err
			}
			if len(given) > 0 {
				q.Job = given[0]
			}
			calls, err := c.List(ctx, jobapi.NextCalls, q)
			if err != nil {
				return noJob(err, "list upcoming runs")
			}
			warned := map[string]bool{}
			for _, call := range calls {
				if !warned[call.Job] {
					warned[call.Job] = true
					a.warnSchedule(call.Job, call.Warning)
				}
			}
			return a.Show(command.NotNil(calls), func(o *screen.Screen) { nextTable(o, calls) })
		}),
	}
	cmd.Flags().IntVarP(&q.N, "count", "n", 10, "number of runs, up to 1000")
	cmd.Flags().StringVar(&from, "from", "", "start from this time, or this duration from now")
	return cmd
}

func nextTable(o *screen.Screen, calls []jobapi.Planned) {
	if len(calls) == 0 {
		o.Line("no runs are scheduled")
		return
	}
	var rows [][]screen.Cell
	for _, p := range calls {
		rows = append(rows, screen.Row(p.Planned, p.Job, p.Local, p.Note))
	}
	o.Table([]string{"TIME", "JOB", "JOB LOCAL TIME", "NOTE"}, rows)
}
