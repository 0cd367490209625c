package jobs

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/internal/listing"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
)

func newJob(a *app) *cobra.Command {
	return command.Parent(&cobra.Command{
		Use: "job", Short: "Run, cancel, retry, pause, resume, backfill and explain a job",
		Long: `These commands control jobs without changing their definitions.

Pausing a job suspends its scheduled runs; manual runs still work. Runs that
fall due during a pause appear as skipped in "signalbox runs" and are not caught
up.`,
		Example: `  signalbox job run nightly
  signalbox job pause --all --until 2h
  signalbox job why nightly yesterday 02:30`,
	}, newRun(a), newCancel(a), newRetry(a), newDismiss(a), newPause(a), newResume(a), newBackfill(a), newWhy(a))
}

func newRun(a *app) *cobra.Command {
	var data string
	var later bool
	cmd := &cobra.Command{
		Use: "run JOB", Short: "Run a job now",
		Long: `Runs a job now, even if it is disabled or paused, waits for it to finish and
prints the tail of the service's response. The job runs on a cluster node, with
its configured payload or the one given in --data. The job's rules still apply,
so the run waits while a previous run is in progress.

If the run fails, the reason is printed to stderr and the exit code is 1. Ctrl-C
stops waiting but does not cancel the run.`,
		Example: `  signalbox job run nightly
  signalbox job run nightly -d '{"day": "2027-01-05"}'
  signalbox job run nightly --async`,
		Args: command.Args(1, 1, "JOB"), ValidArgsFunction: a.jobNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			payload, err := a.CallInput(data)
			if err != nil {
				return err
			}
			run, err := c.Call(ctx, jobapi.RunJobOp, wire.WithNameAndBody(given[0], jobapi.RunJob{Payload: payload}))
			if err != nil {
				return noJob(err, "run job %s", given[0])
			}
			if later {
				return a.Show(run, func(o *screen.Screen) {
					o.Line("%s", run.ID)
					a.Err.Line("Check the result:  signalbox runs %s", screen.Quote(given[0]))
				})
			}
			if run, err = a.await(ctx, c, run); err != nil {
				return err
			}
			return a.outcome(run)
		}),
	}
	cmd.Flags().StringVarP(&data, "data", "d", "", "input to use instead of the job's payload: JSON, @FILE, or - for standard input")
	cmd.Flags().BoolVar(&later, "async", false, "print the run ID without waiting for the run to finish")
	return cmd
}

func newCancel(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "cancel RUN", Short: "Cancel a pending or running job run",
		Long: `Cancels a run. RUN is the ID printed by "signalbox runs -o json" or "signalbox
job run --async".

A pending run is skipped. If the run has started, the service is interrupted,
and work it has already done is not undone. A canceled run is not retried and
triggers no follow-up job. Later runs are not affected.`,
		Example: `  signalbox runs nightly --state started -o json | jq -r '.[].id'
  signalbox job cancel 06h0kecgx392e9npjre32mbsh0`,
		Args: command.Args(1, 1, "RUN"),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			r, err := c.Call(ctx, jobapi.CancelRun, wire.ID{ID: given[0]})
			if err != nil {
				return fmt.Errorf("job cancel: %w", err)
			}
			return a.Show(r, func(o *screen.Screen) { o.Line("run of job %s cancelled", screen.Clean(r.Job)) })
		}),
	}
}

// patience is how long a run may wait before people are told why.
const patience = 5 * time.Second

// await waits until a run has ended.
func (a *app) await(ctx context.Context, c *client.Client, run jobapi.Run) (jobapi.Run, error) {
	begun, told, noted := time.Now(), false, 0
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return run, fmt.Errorf("stopped waiting for run %s of job %s, which continues: %w", run.ID, run.Job, context.Cause(ctx))
		case <-tick.C:
		}
		now, err := c.Call(ctx, jobapi.ShowRun, wire.ID{ID: run.ID})
		if err != nil {
			return run, fmt.Errorf("get run %s of job %s: %w", run.ID, run.Job, err)
		}
		if over(now) {
			return now, nil
		}
		if now.State == "planned" && now.Attempt > noted {
			noted = now.Attempt
			a.Note("Attempt %d has failed, and the run waits for the next one%s", now.Attempt, screen.Pick(now.Reason == "", ".", ": "+screen.Clean(now.Reason)))
		}
		if !told && now.State == "planned" && noted == 0 && time.Since(begun) > patience {
			told = true
			a.Note("The run is queued%s.", screen.Pick(now.Reason == "", "", ": "+screen.Clean(now.Reason)))
			if err := a.noteSchedule(ctx, c); err != nil {
				return run, err
			}
		}
		if time.Since(begun) > patience {
			tick.Reset(time.Second)
		}
	}
}

// oneOrAll checks that either a job or --all is given.
func oneOrAll(all *bool) cobra.PositionalArgs {
	return func(cmd *cobra.Command, given []string) error {
		if *all && len(given) > 0 {
			return command.Usagef("specify either %s or --all, not both", given[0])
		}
		if *all {
			return nil
		}
		return command.Args(1, 1, "JOB or --all")(cmd, given)
	}
}

func newPause(a *app) *cobra.Command {
	var all bool
	var until string
	var in jobapi.PauseJobs
	cmd := &cobra.Command{
		Use: "pause JOB|--all", Short: "Pause scheduled runs of one job or all jobs",
		Long: `Suspends a job's scheduled runs until the job is resumed or the --until time is
reached. --all pauses every job in the cluster. Runs in progress continue, and
"signalbox job run" still works.

--until accepts a duration (2h) or a time (2027-01-02 06:00).`,
		Example: `  signalbox job pause nightly --reason 'warehouse stocktake'
  signalbox job pause nightly --until 2h
  signalbox job pause --all --until 12h -m 'database migration'`,
		Args: oneOrAll(&all), ValidArgsFunction: a.jobNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) (err error) {
			if in.Until, err = command.FlagTime("--until", until, time.Now(), true); err != nil {
				return err
			}
			if all {
				s, err := c.Call(ctx, jobapi.PauseSchedule, wire.WithBody(in))
				if err != nil {
					return fmt.Errorf("pause all jobs: %w", err)
				}
				return a.Show(s, func(o *screen.Screen) { o.Line("all jobs are paused%s", untilText(s.Pause)) })
			}
			j, err := c.Call(ctx, jobapi.PauseJob, wire.WithNameAndBody(given[0], in))
			if err != nil {
				return noJob(err, "pause job %s", given[0])
			}
			return a.Show(j, func(o *screen.Screen) { o.Line("job %s is paused%s", screen.Clean(j.Job), untilText(j.Pause)) })
		}),
	}
	cmd.Flags().BoolVar(&all, "all", false, "pause all jobs in the cluster")
	cmd.Flags().StringVar(&until, "until", "", "resume automatically at this time or after this duration")
	cmd.Flags().StringVarP(&in.Why, "reason", "m", "", "reason to show to other users")
	return cmd
}

func untilText(p *jobapi.Pause) string {
	if p == nil || p.Until.IsZero() {
		return ""
	}
	return " until " + screen.LocalTime(p.Until)
}

func newResume(a *app) *cobra.Command {
	var all bool
	var listed listing.Listed
	cmd := &cobra.Command{
		Use: "resume JOB|--all", Short: "Resume one job or all jobs",
		Long: `Resumes a paused job. --all ends a cluster-wide pause; jobs that were paused
individually remain paused. Runs skipped during the pause are not caught up; use
"signalbox job backfill" for that.`,
		Example: `  signalbox job resume nightly
  signalbox job resume --all`,
		Args: oneOrAll(&all), ValidArgsFunction: a.jobNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if all {
				s, err := c.Call(ctx, jobapi.ResumeSchedule, wire.None{})
				if err != nil {
					return fmt.Errorf("resume all jobs: %w", err)
				}
				return a.Show(s, func(o *screen.Screen) { o.Line("the cluster-wide pause has ended") })
			}
			if listed.Given() {
				before, err := c.Call(ctx, jobapi.ShowJob, wire.Name{Name: given[0]})
				if err != nil {
					return noJob(err, "resume job %s", given[0])
				}
				if err := listed.Require(before.Pause != nil && listed.Includes(before.Pause.Since)); err != nil {
					return err
				}
			}
			j, err := c.Call(ctx, jobapi.ResumeJob, wire.Name{Name: given[0]})
			if err != nil {
				return noJob(err, "resume job %s", given[0])
			}
			return a.Show(j, func(o *screen.Screen) {
				if j.Pause != nil {
					o.Line("all jobs are paused, so job %s remains paused%s", screen.Clean(j.Job), untilText(j.Pause))
					return
				}
				o.Line("job %s runs next at %s", screen.Clean(j.Job), screen.LocalTime(j.Next))
			})
		}),
	}
	cmd.Flags().BoolVar(&all, "all", false, "end the cluster-wide pause")
	listed.Register(cmd)
	cmd.MarkFlagsMutuallyExclusive("all", "listed")
	return cmd
}

func newBackfill(a *app) *cobra.Command {
	var from, to string
	var in jobapi.Backfill
	cmd := &cobra.Command{
		Use: "backfill JOB", Short: "Run a job for past scheduled times",
		Long: `Runs a job once for each scheduled time between --from and --to (default: now),
oldest first, regardless of the outcome of the original runs. The service can
read the scheduled time from ctx.job.planned. Times that were already backfilled
are skipped, so it is safe to repeat the command.

Both flags accept a time (2027-01-02 06:00) or a duration before now (24h).`,
		Example: `  signalbox job backfill nightly --from 2027-01-02 --to 2027-01-06 --dry-run
  signalbox job backfill nightly --from 72h`,
		Args: command.Args(1, 1, "JOB"), ValidArgsFunction: a.jobNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) (err error) {
			now := time.Now()
			if in.From, err = command.FlagTime("--from", from, now, false); err != nil {
				return err
			}
			if in.To, err = command.FlagTime("--to", to, now, false); err != nil {
				return err
			}
			if in.From.IsZero() {
				return command.Usagef("--from is required: the start of the time range")
			}
			if in.To.IsZero() {
				in.To = now.Add(-time.Second) // the node's clock may be behind this one
			}
			b, err := c.Call(ctx, jobapi.BackfillOp, wire.WithNameAndBody(given[0], in))
			if err != nil {
				return noJob(err, "backfill job %s", given[0])
			}
			return a.Show(b, func(o *screen.Screen) { backfillText(o, b) })
		}),
	}
	cmd.Flags().StringVar(&from, "from", "", "start of the time range (inclusive)")
	cmd.Flags().StringVar(&to, "to", "", "end of the time range (exclusive; default: now)")
	cmd.Flags().BoolVar(&in.DryRun, "dry-run", false, "show the runs without scheduling them")
	return cmd
}

func backfillText(o *screen.Screen, b jobapi.Backfilled) {
	for _, p := range b.First {
		o.Line("%s  %s", screen.LocalTime(p.Planned), p.Local)
	}
	if rest := b.Calls - len(b.First); rest > 0 {
		o.Line("and %d more", rest)
	}
	before := ""
	if b.Before > 0 {
		before = fmt.Sprintf("; %s already backfilled", screen.Plural(b.Before, "run"))
	}
	o.Line("%s %s%s", screen.Plural(b.Calls, "run"), screen.Pick(b.DryRun, "would be scheduled", "scheduled"), before)
}

func newWhy(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "why JOB [TIME]", Short: "Explain why a job did or did not run at a given time",
		Long: `Explains why a job did or did not run at a given time, based on the run history
and the history of the job's definition. Without TIME, explains the most recent
time that the job was due.

TIME is interpreted in the job's time zone, and the output uses that zone too.
Accepted forms are "2027-03-28 02:30", "yesterday 02:30", "sunday 02:30",
"02:30", a day without a time, and RFC 3339.`,
		Example: `  signalbox job why nightly
  signalbox job why nightly sunday 02:30
  signalbox job why nightly 2027-03-28 02:30 -o json | jq -r .answer`,
		Args: command.Args(1, 3, "JOB and an optional TIME"), ValidArgsFunction: a.jobNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			w, err := c.Call(ctx, jobapi.GetWhyNot, jobapi.WhyNotInput{Name: given[0], At: strings.Join(given[1:], " ")})
			if err != nil {
				return noJob(err, "explain job %s", given[0])
			}
			return a.Show(w, func(o *screen.Screen) {
				o.Line("%s", screen.Clean(w.Answer))
				if len(w.Facts) > 0 {
					o.Line("")
				}
				for _, f := range w.Facts {
					o.Line("  %s", screen.Clean(f))
				}
				o.Line("\nTimes are in %s.", screen.Clean(w.Zone))
			})
		}),
	}
}
