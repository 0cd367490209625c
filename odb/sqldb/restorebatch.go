package sqldb

// batchLoader restores queued messages and workflow runs in batches. They can have millions of rows, and
// the source of a copy is frozen until they are written.
type batchLoader struct {
	t            durableTx
	one, several statement // they insert the columns in the table's order
	hasBody      bool      // as the last column
	rows         [][]any
	bytes        int
}

// newBatchLoader returns a loader for a table, and whether it can be used.
func newBatchLoader(t *tx, tab table) (*batchLoader, bool) {
	inserts, ok := map[string][2]statement{
		"odb_message":        {insertMessage, insertMessage16},
		"odb_workflow_run":   {insertWorkflowRun, insertWorkflowRun16},
		"odb_workflow_event": {insertWorkflowEvent, insertWorkflowEvent16},
	}[tab.name]
	return &batchLoader{t: durableTx{tx: t, schema: SchemaVersion()}, one: inserts[0], several: inserts[1], hasBody: tab.name != "odb_workflow_run"}, ok
}

// add defers the insertion of a row.
func (m *batchLoader) add(row []any) error {
	body, _ := row[len(row)-1].([]byte)
	if m.hasBody {
		row[len(row)-1] = m.t.bytes(body)
	}
	if len(body) < largeBody {
		m.rows = append(m.rows, row)
	} else {
		m.t.queue(m.one, row...)
	}
	if m.bytes += len(body); len(m.rows) < 16*rowsAtOnce && m.bytes < payloadBytes {
		return nil
	}
	return m.flush()
}

func (m *batchLoader) flush() error {
	m.t.insertAll(m.one, m.several, m.rows)
	m.rows, m.bytes = nil, 0
	return m.t.flush()
}
