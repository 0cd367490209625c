package records

import (
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/ordered"
)

// Consecutive rows share one allocation, up to about these sizes. A block retains the text of all its rows.
const (
	blockFields = 256
	blockBytes  = 64 << 10
)

// TextRow is a CSV row that has not become an object yet, which costs more than reading it.
type TextRow struct {
	table  *textTable
	fields []string
}

// Object returns the row by the names of its columns.
func (r *TextRow) Object() *library.Object {
	values := make([]any, len(r.fields))
	for i, field := range r.fields {
		values[i] = field
	}
	return r.table.object(values)
}

// Field returns the text of a column, or "" if the table has none of that name.
func (r *TextRow) Field(column string) string {
	if i, ok := r.table.indexes[column]; ok && i < len(r.fields) {
		return r.fields[i]
	}
	return ""
}

// Fields returns the texts of all columns. The caller must not change them.
func (r *TextRow) Fields() []string { return r.fields }

// AppendJSON appends the JSON of [TextRow.Object].
func (r *TextRow) AppendJSON(out []byte) []byte {
	for i, field := range r.fields {
		out = ordered.AppendText(append(out, r.table.prefixes[i]...), field)
	}
	return append(out, '}')
}

// textTable reads a table with at least one named column as [TextRow] values.
type textTable struct {
	table
	object   func([]any) *library.Object
	indexes  map[string]int // of the columns, by name
	prefixes []string       // the JSON that precedes each field
	rows     []TextRow      // the unused rest of the current block
	fields   []string       // for those rows
	size     int            // of the text in the current block

	ring []TextRow // if set, the rows that are reused instead; see [Options.RowsInUse]
	turn int
}

func newTextTable(from table, rowsInUse int) *textTable {
	t, separator := &textTable{table: from, object: ordered.Like(from.Columns()), indexes: map[string]int{}}, "{"
	if rowsInUse > 0 {
		t.ring = make([]TextRow, rowsInUse)
	}
	for i, name := range from.Columns() {
		t.indexes[name] = i
		t.prefixes, separator = append(t.prefixes, separator+string(ordered.AppendText(nil, name))+":"), ","
	}
	return t
}

// Next implements [Reader].
func (t *textTable) Next() (Record, error) {
	row, fields, err := t.stream.NextFields()
	if fields != nil {
		row.Value = t.newRow(fields, len(row.Text))
	}
	return t.record(&row), err
}

func (t *textTable) newRow(fields []string, size int) *TextRow {
	if t.ring != nil {
		t.turn = (t.turn + 1) % len(t.ring)
		row := &t.ring[t.turn]
		row.table, row.fields = t, append(row.fields[:0], fields...)
		return row
	}
	if t.size += size; len(t.rows) == 0 || t.size > blockBytes {
		n := 1 + blockFields/len(fields)
		t.rows, t.fields, t.size = make([]TextRow, n), make([]string, n*len(fields)), size
	}
	row, n := &t.rows[0], copy(t.fields, fields)
	row.table, row.fields = t, t.fields[:n]
	t.rows, t.fields = t.rows[1:], t.fields[n:]
	return row
}
