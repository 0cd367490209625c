package sqldb

import (
	"context"
	"database/sql"

	"signalbox.internal/odb"
)

// countJob plans to write what a leader counts of a job, and that it paused the job.
func (t *tx) countJob(s odb.JobState) {
	pauses := s.Paused && s.Since.IsZero()
	t.later(write{s: countJob, args: []any{s.Fired, s.Failures, nullable(s.Counted), s.Job}, what: "count runs", none: func() error {
		t.seeds = true
		_, err := t.run(insertJobState, s.Job, 0, 0, nil, nil, s.Fired, s.Failures, nullable(s.Counted))
		return err
	}})
	if pauses {
		t.later(write{s: pauseFailing, args: []any{micros(s.Until), nullable(s.Why), s.Job}, what: "pause job"})
	}
}

// JobStates returns the states of all jobs that have one.
func (db *DB) JobStates(ctx context.Context) ([]odb.JobState, error) {
	all := []odb.JobState{}
	err := db.look(ctx, "list job states", "", func(t *tx) error {
		return t.each(allJobStates, nil, func(rows *sql.Rows) error {
			var s odb.JobState
			var paused, until, since int64
			var by, why, counted *string
			if err := rows.Scan(&s.Job, &paused, &until, &since, &by, &why, &s.Fired, &s.Failures, &counted); err != nil {
				return err
			}
			s.Paused, s.Until, s.Since = paused == 1, moment(until), moment(since)
			s.By, s.Why, s.Counted = text(by), text(why), text(counted)
			all = append(all, s)
			return nil
		})
	})
	return all, err
}

// PauseJob pauses or resumes a job, or all; see [odb.Runs].
func (db *DB) PauseJob(ctx context.Context, s odb.JobState) error {
	const op = "pause job"
	s, err := s.Clean()
	if err != nil {
		return err
	}
	return db.change(ctx, op, s.Job, func(t *tx) error {
		by, why := nullable(s.By), nullable(s.Why)
		statement, args := resumeJob, []any{by, why, s.Job}
		if s.Paused {
			statement, args = pauseJob, []any{micros(s.Until), by, why, s.Job}
		}
		n, err := t.run(statement, args...)
		if err == nil && n == 0 {
			_, err = t.run(insertJobState, s.Job, flag(s.Paused), micros(s.Until), by, why, 0, 0, nil)
		}
		if err != nil {
			return err
		}
		return t.ring()
	})
}
