package outlook

import (
	"context"

	"signalbox.internal/odb"
)

// MaxUndecided is the number of runs at which [UndecidedRuns] stops reading.
const MaxUndecided = 10_000

// RunLister reads the run table, as [odb.Runs] does.
type RunLister func(context.Context, odb.RunQuery) ([]odb.Run, error)

// UndecidedRuns returns the runs that wait for an operator, by job ID and oldest first. If there are too many, it
// returns the oldest, and more is true.
func UndecidedRuns(ctx context.Context, list RunLister) (byJob map[string][]odb.Run, more bool, err error) {
	byJob = map[string][]odb.Run{}
	q := odb.RunQuery{States: []odb.RunState{odb.RunUnknown}, Own: new(false), Oldest: true, Limit: 1000}
	for found := 0; found < MaxUndecided; {
		page, err := list(ctx, q)
		if err != nil {
			return nil, false, err
		}
		for _, run := range page {
			q.Before = run.ID
			if run.Undecided() {
				byJob[run.Job] = append(byJob[run.Job], run)
				found++
			}
		}
		if len(page) < q.Limit {
			return byJob, false, nil
		}
	}
	return byJob, true, nil
}
