package sqldb

import "strings"

const (
	workflowColumns    = `r.run_key, r.id, r.workflow, r.state, r.step, r.reason, r.hash, r.version, r.started_us, r.updated_us, r.due_us`
	workflowCounts     = `hash, workflow, step, reason, COUNT(*), MIN(updated_us)`
	workflowGroups     = ` GROUP BY hash, workflow, step, reason`
	workflowSearch     = `LOWER(id) LIKE LOWER(?) ESCAPE '!'`
	workflowUnfinished = `state IN ('running', 'waiting', 'parked', 'paused')`
	workflowExpired    = `state IN ('done', 'failed', 'cancelled') AND due_us = 0 AND updated_us < ?` //nolint:misspell // see odb.WorkflowCancelled
	workflowPageStart  = `state = ? AND started_us <= ? AND (started_us < ? OR run_key < ?)`
	workflowPageEnd    = ` AND (1 = ? OR due_us BETWEEN 1 AND ?) AND ` + workflowSearch + ` ORDER BY started_us DESC, run_key DESC {LIMIT}`
	workflowEventKey   = ` WHERE run_key = ? AND seq = ?`

	insertWorkflowRuns = `INSERT INTO odb_workflow_run (run_key, id, workflow, state, step, reason, hash, version, event_count,
		started_us, updated_us, due_us, queue, seq) `
	insertWorkflowEvents = `INSERT INTO odb_workflow_event (run_key, seq, bytes, body) `
)

// workflowScan is a query on runs that should use the given index. All indexes start with the state,
// so a planner without statistics cannot choose between them.
func workflowScan(columns, index, where string) sqlText {
	from := `SELECT ` + columns + ` FROM odb_workflow_run r`
	return sqlText{all: from + ` WHERE ` + where, by: map[string]string{
		"sqlite":   from + ` INDEXED BY ` + index + ` WHERE ` + strings.Replace(where, workflowSearch, `id LIKE ? ESCAPE '!'`, 1),
		"postgres": from + ` WHERE ` + strings.Replace(where, workflowSearch, `id ILIKE ? ESCAPE '!'`, 1),
		"mysql":    from + ` FORCE INDEX (` + index + `) WHERE ` + where,
	}}
}

func lockWorkflowRunsText(n int) sqlText {
	return locking(`SELECT run_key, version, event_count, due_us, queue, seq FROM odb_workflow_run WHERE run_key IN ` + list(n) + ` ORDER BY run_key`)
}

func workflowBodiesText(n int) sqlText {
	return sqlText{all: `SELECT run_key, body FROM odb_workflow_event WHERE seq = -1 AND run_key IN ` + list(n)}
}

func workflowTexts() map[statement]sqlText {
	return map[statement]sqlText{
		lockWorkflowRuns:    lockWorkflowRunsText(1),
		lockWorkflowRuns4:   lockWorkflowRunsText(few),
		lockWorkflowRuns64:  lockWorkflowRunsText(many),
		insertWorkflowRun:   {all: insertWorkflowRuns + `VALUES ` + list(14)},
		insertWorkflowRun16: multiRow(insertWorkflowRuns, 14),
		updateWorkflowRun: {all: `UPDATE odb_workflow_run SET state = ?, step = ?, reason = ?, hash = ?, version = ?, event_count = ?,
			updated_us = ?, due_us = ?, queue = ?, seq = ? WHERE run_key = ?`},
		deleteWorkflowRun: {all: `DELETE FROM odb_workflow_run WHERE run_key = ?`},
		pauseWorkflowRuns: {all: `UPDATE odb_workflow_run SET state = 'paused', version = version + ? WHERE ` + workflowUnfinished},

		unfinishedWorkflowRuns: {all: `SELECT COUNT(*) FROM odb_workflow_run WHERE ` + workflowUnfinished},

		readWorkflowRun: {all: `SELECT ` + workflowColumns + `, r.event_count, {NOW}, e.seq, e.body
			FROM odb_workflow_run r LEFT JOIN odb_workflow_event e ON e.run_key = r.run_key WHERE r.run_key = ?`},
		listWorkflowRuns: workflowScan(workflowColumns, "odb_workflow_start", workflowPageStart+`
			AND (1 = ? OR workflow = ?) AND (1 = ? OR step = ?) AND (1 = ? OR reason = ?) AND (1 = ? OR hash = ?)`+workflowPageEnd),
		listWorkflowGroup: workflowScan(workflowColumns, "odb_workflow_status", workflowPageStart+`
			AND workflow = ? AND step = ? AND reason = ? AND hash = ?`+workflowPageEnd),
		countWorkflowRuns:   workflowScan(workflowCounts, "odb_workflow_status", `state = ?`+workflowGroups),
		countFoundWorkflows: workflowScan(workflowCounts, "odb_workflow_status", `state = ? AND `+workflowSearch+workflowGroups),
		countOverdueWorkflows: workflowScan(workflowCounts, "odb_workflow_due",
			`state = ? AND `+workflowSearch+` AND due_us BETWEEN 1 AND ?`+workflowGroups),
		// The order is complete, so that all replicas delete the same batch.
		expiredWorkflowRuns: workflowScan(`run_key, version, event_count, (SELECT COALESCE(SUM(e.bytes), 0) FROM odb_workflow_event e WHERE e.run_key = r.run_key)`,
			"odb_workflow_due", workflowExpired+` ORDER BY state, due_us, updated_us, run_key {LIMIT}`),
		workflowPackages: workflowScan(`DISTINCT state, hash`, "odb_workflow_status", workflowUnfinished+` AND hash IS NOT NULL`),
		workflowCost: {all: `SELECT (SELECT COUNT(*) FROM odb_workflow_run), (SELECT COUNT(*) FROM odb_workflow_run WHERE ` + workflowExpired + `),
			(SELECT COALESCE(SUM(bytes + 100), 0) FROM odb_workflow_event) FROM odb_schema WHERE version = 0`},

		insertWorkflowEvent:   {all: insertWorkflowEvents + `VALUES ` + list(4)},
		insertWorkflowEvent16: multiRow(insertWorkflowEvents, 4),
		updateWorkflowEvent:   {all: `UPDATE odb_workflow_event SET bytes = ?, body = ?` + workflowEventKey},
		deleteWorkflowEvents:  {all: `DELETE FROM odb_workflow_event WHERE run_key = ? AND seq >= ?`},
		readWorkflowEvent:     {all: `SELECT body FROM odb_workflow_event` + workflowEventKey},
		workflowEventsAfter: {all: `SELECT run_key, seq, bytes FROM odb_workflow_event WHERE run_key >= ? AND (run_key > ? OR seq > ?)
			ORDER BY run_key, seq {LIMIT}`},
		workflowBodies:   workflowBodiesText(1),
		workflowBodies4:  workflowBodiesText(few),
		workflowBodies64: workflowBodiesText(many),
	}
}
