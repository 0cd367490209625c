// Package jobs has the commands for what the scheduler calls: they show jobs, their next calls
// and what became of the last ones, and run, pause and explain them.
package jobs

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/wire/jobapi"
)

// app is what all commands share; the methods are those of this room.
type app struct{ *command.App }

// Commands returns the commands for jobs, in the order of the help.
func Commands(shared *command.App) []*cobra.Command {
	a := &app{shared}
	return []*cobra.Command{newJobs(a), newNext(a), newRuns(a), newJob(a)}
}

// jobNames completes the name of a job as the first argument.
func (a *app) jobNames(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(given) > 0 {
		return nil, command.NoFiles
	}
	return a.DefinitionNames(cmd, "job"), command.NoFiles
}

// noJob adds to a "not found" the command that lists the jobs.
func noJob(err error, format string, args ...any) error {
	err = fmt.Errorf(format+": %w", append(args, err)...)
	if command.ExitCode(err) == command.ExitNotFound {
		return command.Failf(command.ExitNotFound, "%w", err).Trying("signalbox jobs")
	}
	return err
}

// allJobs lists all jobs, page by page.
func allJobs(ctx context.Context, c *client.Client, q jobapi.ListJobsInput) ([]jobapi.Job, error) {
	q.Limit = 1000
	all := []jobapi.Job{}
	for {
		page, err := c.Call(ctx, jobapi.ListJobs, q)
		if err != nil {
			return nil, fmt.Errorf("list jobs: %w", err)
		}
		all = append(all, page.Items...)
		if q.After = page.Next; q.After == "" {
			return all, nil
		}
	}
}
