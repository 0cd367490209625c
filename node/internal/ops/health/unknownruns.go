package health

import (
	"context"
	"fmt"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
)

// readUnknownRuns finds the jobs whose last finished run has an unknown outcome. The scheduler does not count
// such a run as a failure, and a killed node logs no message for it.
func (l *ledger) readUnknownRuns(ctx context.Context, store Store) error {
	runs, err := store.ListRuns(ctx, odb.RunQuery{States: []odb.RunState{odb.RunUnknown}, Own: new(false), Limit: maxRunLookups})
	if err != nil {
		return err
	}
	finished := []odb.RunState{odb.RunDone, odb.RunFailed, odb.RunTimedOut, odb.RunUnknown}
	unknown, superseded := map[string]odb.Run{}, map[string]bool{}
	for _, run := range runs {
		if run.Attempt == 0 { // it was due between a backup and its restore, and never started here
			continue
		}
		if !l.superseded[run.ID] {
			last, err := store.ListRuns(ctx, odb.RunQuery{Job: run.Job, States: finished, Limit: 1})
			if err != nil {
				return err
			}
			if len(last) > 0 && last[0].ID == run.ID {
				unknown[run.Job] = run
				continue
			}
		}
		superseded[run.ID] = true
	}
	l.unknown, l.superseded = unknown, superseded
	return nil
}

func unknownRun(job string, run odb.Run) observation {
	o := observe(api.ConditionJobFailed, "job", job, fmt.Sprintf("The outcome of the last run of job %s is unknown.", job))
	o.Value, o.Since, o.Cause = 1, run.Finished, base.NewCause(base.CauseJobRunUnknown)
	o.Detail = "its node failed; check in the remote system whether it completed, and run the job again if it did not"
	return o
}
