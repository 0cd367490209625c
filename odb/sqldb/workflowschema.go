package sqldb

// workflowSchema is the schema that adds the tables of [odb.Workflows].
const workflowSchema = 37

// bodyPosition is the position of a run's body among its events. Storing the body there keeps the
// rows that lists and counts scan small.
const bodyPosition = int64(-1)

// workflowSteps are the statements of [workflowSchema].
func workflowSteps() []step {
	return []step{
		// due_us is 0 if there is no due time. queue and seq identify the message that was enqueued when
		// it was set, as in odb_delayed, so that a time step moves both by the same amount.
		{"workflow run", `CREATE TABLE odb_workflow_run (
			run_key {TEXT 32} NOT NULL PRIMARY KEY,
			id {TEXT 200} NOT NULL,
			workflow {TEXT 200} NOT NULL,
			state {TEXT 16} NOT NULL,
			step {TEXT 200},
			reason {TEXT 32},
			hash {TEXT 64},
			version {INT} NOT NULL,
			event_count {INT} NOT NULL,
			started_us {INT} NOT NULL,
			updated_us {INT} NOT NULL,
			due_us {INT} NOT NULL,
			queue {TEXT 64},
			seq {INT} NOT NULL
		){SUFFIX}`},
		{"workflow run start", `CREATE INDEX odb_workflow_start ON odb_workflow_run (state, started_us, run_key)`},
		{"workflow run status", `CREATE INDEX odb_workflow_status ON odb_workflow_run (state, hash, workflow, step, reason, updated_us)`},
		{"workflow run due time", `CREATE INDEX odb_workflow_due ON odb_workflow_run (state, due_us, updated_us, run_key)`},
		{"workflow event", `CREATE TABLE odb_workflow_event (
			run_key {TEXT 32} NOT NULL,
			seq {INT} NOT NULL,
			bytes {INT} NOT NULL,
			body {BLOB},
			PRIMARY KEY (run_key, seq)
		){SUFFIX}`},
	}
}
