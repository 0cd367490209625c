package sqldb

// messageLoader restores queued messages in batches. A backlog can have millions of rows, and
// the source of a copy is frozen until they are written.
type messageLoader struct {
	t     durableTx
	rows  [][]any
	bytes int
}

// add defers the insertion of a row of odb_message, whose body comes last.
func (m *messageLoader) add(row []any) error {
	body, _ := row[len(row)-1].([]byte)
	row[len(row)-1] = m.t.bytes(body)
	if len(body) < largeBody {
		m.rows = append(m.rows, row)
	} else {
		m.t.queue(insertMessage, row...)
	}
	if m.bytes += len(body); len(m.rows) < 16*rowsAtOnce && m.bytes < payloadBytes {
		return nil
	}
	return m.flush()
}

func (m *messageLoader) flush() error {
	m.t.insertAll(insertMessage, insertMessage16, m.rows)
	m.rows, m.bytes = nil, 0
	return m.t.flush()
}
