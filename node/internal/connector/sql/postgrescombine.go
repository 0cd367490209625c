package sql

import (
	"context"
	"fmt"
	"hash/maphash"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// minRowsPerStatement is the average below which statements with arrays are slower than one per row.
const minRowsPerStatement = 32

// postgresCombiner sends each parameter as an array. Its elements have the type that the server infers
// for the parameter of a single row, so they are parsed and assigned to their column in the same way.
type postgresCombiner struct {
	arrays     map[uint32]postgresArray // by the type of the parameter
	referenced []string                 // the columns that foreign keys refer to
}

// postgresArray is how the values of a parameter are sent.
type postgresArray struct {
	oid       uint32
	delimiter string
	cast      string // from text, for values that are arrays themselves; it has no length
}

// accepts implements [combiner]. Foreign keys are checked at the end of a statement, when a later row
// may have restored a value that an earlier one removed. An UPDATE would need a join, for which the planner can
// scan the whole table in each batch.
func (c *postgresCombiner) accepts(w *tableWrite) bool {
	return w.keyword != "UPDATE" && !slices.ContainsFunc(c.referenced, func(column string) bool {
		updated := len(w.table.Key) > 0 && slices.Contains(w.table.Columns, column) && !slices.Contains(w.table.Key, column)
		return updated || w.keyword == "DELETE"
	})
}

func (c *postgresCombiner) write(ctx context.Context, on execer, w *tableWrite, parts writeParts) (int64, error) {
	return onPostgres(on, func(conn *pgx.Conn) (affected int64, err error) {
		params, err := prepareRow(ctx, conn, w.text, w.rows.width)
		if err != nil {
			return 0, err
		}
		var batch pgconn.Batch
		if err := c.queue(&batch, w, parts, params); err != nil {
			return 0, err
		}
		affected, _, err = execPipeline(ctx, conn, &batch, bound{})
		return affected, err
	})
}

// queue adds the statements for all rows to a pipeline.
func (c *postgresCombiner) queue(pipeline *pgconn.Batch, w *tableWrite, parts writeParts, params *postgresParams) error {
	params.preferText = true
	arrays := make([]postgresArray, len(params.oids))
	for i, oid := range params.oids {
		if arrays[i] = c.arrays[oid]; arrays[i].oid == 0 {
			return errNotCombinable
		}
	}
	return newArrayBatch(pipeline, unnestText(w.keyword, parts, arrays), arrays).addAll(w, params)
}

// unnestText returns the statement for arrays. In a FROM clause, unnest would copy its rows, and expand
// composite values into several columns.
func unnestText(keyword string, parts writeParts, arrays []postgresArray) string {
	name := func(n int) string { return "signalbox_" + strconv.Itoa(n) }
	columns := make([]string, len(arrays))
	for i, array := range arrays {
		columns[i] = fmt.Sprintf("pg_catalog.unnest($%d)%s AS %s", i+1, array.cast, name(i+1))
	}
	source := "(SELECT " + strings.Join(columns, ", ") + ") AS signalbox_rows"
	row := parts.rowText(func(n int) string { return "signalbox_rows." + name(n) }, true)
	if keyword == "DELETE" {
		return parts.head + "USING " + source + " WHERE" + row
	}
	return parts.head + "SELECT " + row + " FROM " + source + parts.tail
}

// arrayBatch collects rows in array literals, and the executions of a statement in a pipeline.
type arrayBatch struct {
	text       string
	arrays     []postgresArray
	oids       []uint32
	literals   [][]byte // of the current execution, without the closing brace
	pipeline   *pgconn.Batch
	executions int
}

func newArrayBatch(pipeline *pgconn.Batch, text string, arrays []postgresArray) *arrayBatch {
	b := &arrayBatch{pipeline: pipeline, text: text, arrays: arrays, literals: make([][]byte, len(arrays))}
	for _, array := range arrays {
		b.oids = append(b.oids, array.oid)
	}
	return b
}

// addAll starts another execution where a key repeats, because an upsert cannot change a row twice.
// Keys that are equal only to the database make the statement fail.
func (b *arrayBatch) addAll(w *tableWrite, params *postgresParams) error {
	keys := newKeySet(w)
	for i := range w.rows.count {
		if params.encode(w.rows.row(i)) != nil || slices.Contains(params.formats, pgx.BinaryFormatCode) {
			return errNotCombinable
		}
		if keys.restartsAt(params.values) {
			b.execute()
		}
		if b.executions > w.rows.count/minRowsPerStatement {
			return errNotCombinable
		}
		b.add(params.values)
		if i == 0 {
			b.reserve(w.rows.count)
		}
	}
	b.execute()
	return nil
}

func (b *arrayBatch) add(values [][]byte) {
	for i, value := range values {
		separator := b.arrays[i].delimiter
		if len(b.literals[i]) == 0 {
			separator = "{"
		}
		b.literals[i] = appendElement(append(b.literals[i], separator...), value)
	}
}

// reserve estimates the size of the literals from their first row.
func (b *arrayBatch) reserve(rows int) {
	const slack, maxEstimate = 4, 64 // bytes per value
	for i, literal := range b.literals {
		b.literals[i] = slices.Grow(literal, min(len(literal)+slack, maxEstimate)*rows)
	}
}

func (b *arrayBatch) execute() {
	for i := range b.literals {
		b.literals[i] = append(b.literals[i], '}')
	}
	b.pipeline.ExecParams(b.text, b.literals, b.oids, nil, nil)
	b.executions++
	for i := range b.literals {
		b.literals[i] = b.literals[i][:0]
	}
}

// appendElement appends a value, or NULL for nil, to an array literal.
func appendElement(literal, value []byte) []byte {
	if value == nil {
		return append(literal, "NULL"...)
	}
	literal = append(literal, '"')
	from := 0
	for i, c := range value {
		if c == '"' || c == '\\' {
			literal = append(append(literal, value[from:i]...), '\\')
			from = i
		}
	}
	return append(append(literal, value[from:]...), '"')
}

// keySet holds the hashes of an upsert's keys. A collision only costs another statement.
type keySet struct {
	columns []int
	hash    maphash.Hash
	seen    map[uint64]struct{}
}

func newKeySet(w *tableWrite) *keySet {
	k := &keySet{}
	for i, column := range w.table.Columns {
		if slices.Contains(w.table.Key, column) {
			k.columns = append(k.columns, i)
		}
	}
	if k.columns != nil {
		k.seen = make(map[uint64]struct{}, w.rows.count)
	}
	return k
}

// restartsAt adds the key of a row. If the set had it, it forgets all others and returns true.
func (k *keySet) restartsAt(values [][]byte) bool {
	if k.columns == nil {
		return false
	}
	k.hash.Reset()
	for _, i := range k.columns {
		_, _ = k.hash.Write(values[i]) // a hash never fails
		_ = k.hash.WriteByte(0)
	}
	sum := k.hash.Sum64()
	_, repeated := k.seen[sum]
	if repeated {
		clear(k.seen)
	}
	k.seen[sum] = struct{}{}
	return repeated
}
