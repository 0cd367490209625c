package link

import (
	"context"

	"signalbox.internal/odb"
)

// WriteRuns atomically stores the scheduler leader's changes to job runs. The error is Conflict if the
// leader has lost its lease. It implements odb.Store.
func (l *Link) WriteRuns(ctx context.Context, leader odb.Lease, set odb.RunSet) error {
	return l.do("write runs", func(s odb.Store) error { return s.WriteRuns(ctx, leader, set) })
}

// AskRuns plans manual or backfill job runs, and returns those that were not planned already. It
// implements odb.Store.
func (l *Link) AskRuns(ctx context.Context, runs []odb.Run) ([]odb.Run, error) {
	return ask(l, "plan runs", serving, func(s odb.Store) ([]odb.Run, error) { return s.AskRuns(ctx, runs) })
}

// RunByID implements odb.Store.
func (l *Link) RunByID(ctx context.Context, id string) (odb.Run, error) {
	return ask(l, "get run", serving, func(s odb.Store) (odb.Run, error) { return s.RunByID(ctx, id) })
}

// ListRuns implements odb.Store.
func (l *Link) ListRuns(ctx context.Context, q odb.RunQuery) ([]odb.Run, error) {
	return ask(l, "list runs", serving, func(s odb.Store) ([]odb.Run, error) { return s.ListRuns(ctx, q) })
}

// Progress returns how far the scheduler has processed the schedule. It implements odb.Store.
func (l *Link) Progress(ctx context.Context) (odb.Progress, error) {
	return ask(l, "read schedule", serving, func(s odb.Store) (odb.Progress, error) { return s.Progress(ctx) })
}

// JobStates implements odb.Store.
func (l *Link) JobStates(ctx context.Context) ([]odb.JobState, error) {
	return ask(l, "list states of jobs", serving, func(s odb.Store) ([]odb.JobState, error) { return s.JobStates(ctx) })
}

// PauseJob pauses or resumes one job, or all jobs. It implements odb.Store.
func (l *Link) PauseJob(ctx context.Context, state odb.JobState) error {
	return l.do("pause job", func(s odb.Store) error { return s.PauseJob(ctx, state) })
}

// GiveUpRuns marks the unfinished job runs as having an unknown outcome, after the ODB has reverted to
// an older state. It does nothing while a node holds the named lease. It implements odb.Store.
func (l *Link) GiveUpRuns(ctx context.Context, leaseName string) error {
	return l.do("give up runs", func(s odb.Store) error { return s.GiveUpRuns(ctx, leaseName) })
}
