package sql

import (
	"context"
	"regexp"
	"slices"
	"strings"
)

const (
	// maxCombinedParams bounds the server's memory for the prepared statements that a connection caches.
	maxCombinedParams = 2048
	// paramOverhead is the most that a packet needs for a parameter in addition to its text.
	paramOverhead = 32
)

// mysqlInspection returns a row for an InnoDB table without triggers or a foreign key to itself. Other
// engines cannot undo a failed statement. Without a strict mode, a statement with several rows would
// store a default for a NULL that a single row may not have. The same happens after a trigger has written
// to a table of another engine. Triggers are hidden from a user without the TRIGGER privilege, so that is required.
const mysqlInspection = `SELECT @@max_allowed_packet, COALESCE((
	SELECT column_name FROM information_schema.columns WHERE table_schema = {schema} AND table_name = {table} AND extra LIKE '%auto_increment%'
), '') FROM information_schema.tables
WHERE table_schema = {schema} AND table_name = {table} AND table_type = 'BASE TABLE' AND engine = 'InnoDB' AND @@sql_mode LIKE '%STRICT%'
	AND NOT EXISTS (SELECT 1 FROM information_schema.triggers WHERE event_object_schema = {schema} AND event_object_table = {table})
	AND NOT EXISTS (
		SELECT 1 FROM information_schema.referential_constraints
		WHERE constraint_schema = {schema} AND table_name = {table} AND referenced_table_name = table_name
	)
	AND CONCAT('''', REPLACE(CURRENT_USER(), '@', '''@'''), '''') IN (
		SELECT grantee FROM information_schema.user_privileges WHERE privilege_type = 'TRIGGER'
		UNION ALL SELECT grantee FROM information_schema.schema_privileges
		WHERE privilege_type = 'TRIGGER' AND {schema} LIKE table_schema
		UNION ALL SELECT grantee FROM information_schema.table_privileges
		WHERE privilege_type = 'TRIGGER' AND table_schema = {schema} AND table_name = {table}
	)`

var catalogNames = regexp.MustCompile(`\{(schema|table)\}`)

// mysqlCombiner repeats the row's part of a statement. The server processes the rows in order.
type mysqlCombiner struct {
	link          *link
	maxPacket     int
	autoIncrement string // the column, if there is one
}

// inspectMySQL implements [dialect.inspect].
func inspectMySQL(ctx context.Context, s *link, on execer, table *targetTable) (combiner, error) {
	var args []any
	query := catalogNames.ReplaceAllStringFunc(mysqlInspection, func(marker string) string {
		switch {
		case marker == "{table}":
			args = append(args, table.Name)
		case table.Schema == "":
			return "database()"
		default:
			args = append(args, table.Schema)
		}
		return "?"
	})
	c := &mysqlCombiner{link: s}
	if found, err := scanFirst(ctx, on, query, args, &c.maxPacket, &c.autoIncrement); err != nil || !found {
		return nil, err
	}
	return c, nil
}

// accepts implements [combiner]. A statement reserves its generated IDs in advance, so other ones than
// those of single rows could collide with the IDs that the input has.
func (c *mysqlCombiner) accepts(w *tableWrite) bool {
	if w.keyword == "UPDATE" {
		return w.setsEqualValues()
	}
	column := slices.IndexFunc(w.table.Columns, func(name string) bool { return strings.EqualFold(name, c.autoIncrement) })
	for i := 0; column >= 0 && i < w.rows.count; i++ {
		if mayGenerateID(w.rows.row(i)[column]) {
			return false
		}
	}
	return true
}

// setsEqualValues reports whether the rows of an UPDATE differ only in their keys, as when they mark a query's rows.
func (w *tableWrite) setsEqualValues() bool {
	for j, column := range w.table.Columns {
		if slices.Contains(w.table.Key, column) {
			continue
		}
		first := w.rows.row(0)[j]
		if _, isBytes := first.([]byte); isBytes { // they cannot be compared like the others
			return false
		}
		for i := range w.rows.count {
			if w.rows.row(i)[j] != first {
				return false
			}
		}
	}
	return true
}

func mayGenerateID(value any) bool {
	switch v := value.(type) {
	case int64:
		return v == 0
	case string:
		return v == "" || v[0] < '1' || v[0] > '9'
	}
	return true
}

func (c *mysqlCombiner) write(ctx context.Context, on execer, w *tableWrite, parts writeParts) (affected int64, err error) {
	statements, err := c.statements(ctx, on, w, parts)
	if err != nil {
		return 0, err
	}
	affected, err = execCombined(ctx, on, statements)
	if err == nil && w.keyword == "UPDATE" && affected != int64(w.rows.count) { // a repeated key has counted only once
		return 0, errNotCombinable
	}
	return affected, err
}

// combinedStatement writes several rows.
type combinedStatement struct {
	text   string
	values []any
}

func (c *mysqlCombiner) statements(ctx context.Context, on execer, w *tableWrite, parts writeParts) (statements []combinedStatement, err error) {
	values, err := c.valuesOf(ctx, on, w)
	if err != nil {
		return nil, err
	}
	parsed, err := parseSQL(parts.head, c.link.dialect.lexis)
	if err != nil {
		return nil, err
	}
	start := shapeOf(parsed, c.link.dialect.mark, false)
	head, separator := start.text+"WHERE ", " OR "
	if w.keyword == "INSERT" {
		head, separator = start.text+"VALUES ", ", "
	}
	row := "(" + parts.rowText(c.link.dialect.mark, false) + ")"
	width := len(w.params.order)
	for len(values) > 0 {
		count := rowsPerStatement(values, width, c.maxPacket-len(w.text)-paramOverhead, len(separator+row))
		text := head + row + strings.Repeat(separator+row, count-1) + parts.tail
		statements = append(statements, combinedStatement{text, sharingFirst(values[:count*width], width, len(start.names))})
		values = values[count*width:]
	}
	return statements, nil
}

// sharingFirst omits the first values of each row except the first.
func sharingFirst(values []any, width, shared int) []any {
	if shared == 0 {
		return values
	}
	remaining := slices.Clone(values[:shared])
	for row := range slices.Chunk(values, width) {
		remaining = append(remaining, row[shared:]...)
	}
	return remaining
}

func execCombined(ctx context.Context, on execer, statements []combinedStatement) (affected int64, err error) {
	for _, st := range statements {
		result, err := on.ExecContext(ctx, st.text, st.values...)
		if err != nil {
			return 0, err
		}
		n, err := result.RowsAffected()
		if err != nil {
			return 0, err
		}
		affected += n
	}
	return affected, nil
}

// valuesOf returns a value for each placeholder of each row, with times in the form of their columns.
func (c *mysqlCombiner) valuesOf(ctx context.Context, on execer, w *tableWrite) ([]any, error) {
	values := make([]any, 0, w.rows.count*len(w.params.order))
	b := w.bound
	b.values = make([]any, len(w.params.order))
	for i := range w.rows.count {
		w.params.arrange(b.values, w.rows.row(i))
		fitted, err := c.link.dialect.fit.fit(ctx, on, b)
		if err != nil {
			return nil, err
		}
		values = append(values, fitted...)
	}
	return values, nil
}

// rowsPerStatement returns how many of the first rows fit into a packet, each with textSize bytes of
// SQL. It is at least 1, and a power of two, so that few statements are prepared.
func rowsPerStatement(values []any, width, packetSize, textSize int) int {
	count, size := 0, 0
	for row := range slices.Chunk(values[:min(len(values), maxCombinedParams/width*width)], width) {
		size += textSize + width*paramOverhead
		for _, value := range row {
			switch v := value.(type) {
			case string:
				size += len(v)
			case []byte:
				size += len(v)
			}
		}
		if size > packetSize {
			break
		}
		count++
	}
	return floorPowerOfTwo(count)
}
