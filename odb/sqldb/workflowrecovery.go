package sqldb

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"signalbox.internal/odb"
)

// lostVersions is what a pause adds to a run's version. It exceeds the number of lost changes, so that a
// node that still executes a later version cannot overwrite the pause.
const lostVersions = int64(1_000_000)

// UnfinishedWorkflowRuns returns how many runs [DB.PauseWorkflowRuns] would pause.
func (db *DB) UnfinishedWorkflowRuns(ctx context.Context) (n int64, err error) {
	err = db.glance(ctx, unfinishedWorkflowRuns, nil, &n)
	return n, db.dialect.typed(ctx, "count workflow runs", "", err)
}

// PauseWorkflowRuns pauses all unfinished runs and returns their number. It is for a database that may
// have lost committed changes, whose runs could repeat steps. Only their states and versions change.
func (db *DB) PauseWorkflowRuns(ctx context.Context) (n int64, err error) {
	if n, err = db.UnfinishedWorkflowRuns(ctx); err != nil || n == 0 {
		return 0, err
	}
	err = db.change(ctx, "pause workflow runs", "", func(t *tx) error {
		n, err = t.run(pauseWorkflowRuns, lostVersions)
		return err
	})
	return n, err
}

// PausedRunsNote tells an operator about the result of [DB.PauseWorkflowRuns].
func PausedRunsNote(n int64) string {
	return fmt.Sprintf(`Unfinished workflow runs (%d) are paused, because their next steps may already have run. `+
		`Check them against the other systems, then use "signalbox workflow resume".`, n)
}

// repairWorkflows deletes the events of lost runs, whose keys can be used again, and gives each run a row for its body.
func (s *salvager) repairWorkflows(ctx context.Context) error {
	return s.exec(ctx, `
		DELETE FROM odb_workflow_event WHERE NOT EXISTS (SELECT 1 FROM odb_workflow_run r
			WHERE r.run_key = odb_workflow_event.run_key AND r.event_count > odb_workflow_event.seq);
		INSERT OR IGNORE INTO odb_workflow_event (run_key, seq, bytes) SELECT run_key, -1, 0 FROM odb_workflow_run`)
}

// WorkflowRunsChangedAfter returns how many runs have a newer change, and at most limit of them, without
// their bodies. Unfinished runs come first.
func (r *Replica) WorkflowRunsChangedAfter(ctx context.Context, at time.Time, limit int) (runs []odb.WorkflowRun, total int64, err error) {
	runs, err = queryReplica(ctx, r, func(rows *sql.Rows, run *odb.WorkflowRun) (err error) {
		*run, err = scanWorkflowRun(rows, &total)
		return err
	}, `SELECT `+workflowColumns+`, (SELECT COUNT(*) FROM odb_workflow_run WHERE updated_us > ?1) FROM odb_workflow_run r
		WHERE updated_us > ?1 ORDER BY `+workflowUnfinished+` DESC, started_us, run_key LIMIT ?2`, at.UnixMicro(), limit)
	return runs, total, err
}
