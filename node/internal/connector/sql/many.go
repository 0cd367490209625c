package sql

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/sql/handoff"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// maxManyRows is the largest number of rows in one sql.execMany.
const maxManyRows = 100_000

type manyArgs struct {
	connector.On
	SQL         string          `json:"sql" required:"true"`
	Rows        json.RawMessage `json:"rows" required:"true"`
	Transaction string          `json:"transaction"`
	Table       *targetTable    `json:"table"`
	Records     []int           `json:"records" help:"The number of rows of each record. With it, a record whose values the database rejects is skipped and reported."`
	Limits      []paramLimit    `json:"limits" help:"A row that one of these columns would round or could misread is an invalid argument."`
}

// Session implements [connector.Continued].
func (a *manyArgs) Session() string { return a.Transaction }

// ReadQuick implements [connector.Quick].
func (a *manyArgs) ReadQuick(raw json.RawMessage) bool {
	good := true
	texts := map[string]*string{"connection": &a.Connection, "sql": &a.SQL, "transaction": &a.Transaction}
	object := ordered.Members(raw, func(name string, value json.RawMessage) {
		switch into := texts[name]; {
		case name == "rows":
			a.Rows = value
		case name == "table" && good:
			a.Table = &targetTable{}
			good = service.DecodeArgs(opExecMany, value, a.Table) == nil
		case name == "records" && good:
			good = json.Unmarshal(value, &a.Records) == nil
		case name == "limits" && good:
			good = json.Unmarshal(value, &a.Limits) == nil
		case into != nil && good:
			*into, good = ordered.Text(value)
		default:
			good = false
		}
	})
	return object && good
}

// Read implements [connector.Reader].
func (a *manyArgs) Read(operation string) error {
	if len(a.Rows) == 0 || a.Rows[0] != '[' {
		return connector.WrongArgs(operation, a.Connection, errors.New("rows must be an array with one object of parameters per row"))
	}
	return nil
}

// paramRows holds the values of several executions of a statement.
type paramRows struct {
	values []any // row after row, with one value per distinct parameter
	width  int
	count  int
}

func (r paramRows) row(i int) []any { return r.values[i*r.width : (i+1)*r.width] }

func (r paramRows) slice(from, to int) paramRows {
	return paramRows{values: r.values[from*r.width : to*r.width], width: r.width, count: to - from}
}

// rowError is the failure of one row of sql.execMany.
type rowError struct {
	index int
	err   error
}

func (e *rowError) Error() string { return e.err.Error() }
func (e *rowError) Unwrap() error { return e.err }

func inRow(e *service.Error, index int) {
	annotate(e, "row", index, fmt.Sprintf(" (row at index %d)", index))
}

// bindMany checks the statement and reads its rows: those of batch, unless it is nil.
func (s *link) bindMany(a *manyArgs, batch *handoff.Batch) (*shape, paramRows, error) {
	sh, err := s.allowed(statement{SQL: a.SQL})
	if err != nil {
		return nil, paramRows{}, s.wrong(err)
	}
	var rows paramRows
	columns := columnsOf(sh)
	if batch != nil {
		rows, err = paramRowsOf(batch.Rows, columns)
	} else {
		rows, err = readParamRows(a.Rows, columns)
	}
	if err == nil {
		err = s.bindRows(rows, columns, a.Limits)
	}
	if err != nil {
		e := service.AsError(s.wrong(err))
		if row, ok := errors.AsType[*rowError](err); ok {
			inRow(e, row.index)
		}
		return nil, paramRows{}, e
	}
	return sh, rows, nil
}

func runExecMany(ctx context.Context, l *link, c *service.Call, a *manyArgs) (any, error) {
	st := statement{SQL: a.SQL, Call: c, Tx: a.Transaction}
	batch := handoff.From(ctx)
	sh, rows, err := l.bindMany(a, batch)
	if err != nil {
		return nil, err
	}
	var affected int64
	b := bound{source: a.SQL, text: sh.text, keyword: sh.keyword, traits: sh.traits, atomic: true, matched: new(int)}
	if a.Records != nil {
		return l.writeSkipping(ctx, st, &tableWrite{b, a.Table, columnsOf(sh), rows}, a.Records)
	}
	err = l.execute(ctx, st, b, func(ctx context.Context, on execer, b bound) (err error) {
		*b.matched = 0
		if a.Table != nil && l.dialect.inspect != nil {
			affected, err = l.writeTable(ctx, on, c, &tableWrite{b, a.Table, columnsOf(sh), rows})
		} else {
			affected, err = l.runRows(ctx, on, b, columnsOf(sh), rows)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if batch != nil {
		batch.AllMatched = *b.matched == rows.count
	}
	traceRows(ctx, affected)
	return json.RawMessage(append(strconv.AppendInt([]byte(`{"affected":`), affected, 10), '}')), nil
}

// paramColumns numbers the distinct parameters of a statement in order of appearance.
type paramColumns struct {
	names []string
	index map[string]int
	order []int // the number for each placeholder
}

func columnsOf(sh *shape) paramColumns {
	c := paramColumns{index: make(map[string]int, len(sh.places))}
	for i, name := range sh.names {
		if sh.places[name] == i {
			c.index[name] = len(c.names)
			c.names = append(c.names, name)
		}
		c.order = append(c.order, c.index[name])
	}
	return c
}

// arrange copies the values of a row to their placeholders.
func (c paramColumns) arrange(values, row []any) {
	for i, column := range c.order {
		values[i] = row[column]
	}
}

// bindRows checks the limits. Unless the dialect has its own way to run the rows, it converts their values for the driver.
func (s *link) bindRows(rows paramRows, columns paramColumns, limits []paramLimit) error {
	err := checkLimits(limits, columns, rows)
	if err != nil || s.dialect.many != nil {
		return err
	}
	if s.dialect.align != nil {
		s.dialect.align(rows)
	}
	for i, v := range rows.values {
		if rows.values[i], err = s.dialect.bind(v); err != nil {
			return &rowError{i / rows.width, fmt.Errorf("the parameter :%s %w", columns.names[i%rows.width], err)}
		}
	}
	return nil
}

// readParamRows reads a valid JSON array of parameter objects.
func readParamRows(valid json.RawMessage, columns paramColumns) (paramRows, error) {
	rows := paramRows{width: len(columns.names)}
	row, given := make([]any, rows.width), make([]bool, rows.width)
	for r := newJSONReader(valid); r.more(']'); rows.count++ {
		if rows.count == maxManyRows {
			return rows, fmt.Errorf("execMany accepts at most %d rows per call; use several calls in one transaction", maxManyRows)
		}
		if err := readParamRow(r, columns, row, given); err != nil {
			return rows, &rowError{rows.count, err}
		}
		if rows.count == 0 { // the first row gives an estimate of their number
			rows.values = make([]any, 0, rows.width*min(len(valid)/r.at+1, maxManyRows))
		}
		rows.values = append(rows.values, row...)
	}
	return rows, nil
}

func readParamRow(r *jsonReader, columns paramColumns, row []any, given []bool) (err error) {
	if r.peek() != '{' {
		return errors.New("each row must be an object with the statement's named parameters")
	}
	clear(given)
	for n := 0; r.more('}'); n++ {
		name, i := r.name(), n
		if n >= len(row) || columns.names[n] != name {
			var known bool
			if i, known = columns.index[name]; !known {
				return fmt.Errorf("the statement does not use the parameter %.100q", name)
			}
		}
		if row[i], err = r.param(); err != nil {
			return fmt.Errorf("the parameter :%s %w", name, err)
		}
		given[i] = true
	}
	if i := slices.Index(given, false); i >= 0 {
		return fmt.Errorf("there is no value for :%s; use null for a missing value", columns.names[i])
	}
	return nil
}

// count notes the number of rows that one execution has affected, and returns it.
func (b bound) count(affected int64) int64 {
	if b.matched != nil && affected > 0 {
		*b.matched++
	}
	return affected
}

// runRows executes b once per row. The connection caches the prepared statement.
func (s *link) runRows(ctx context.Context, on execer, b bound, params paramColumns, rows paramRows) (affected int64, err error) {
	if s.dialect.many != nil {
		return s.dialect.many(ctx, on, b, rows)
	}
	b.values = make([]any, len(params.order))
	for i := range rows.count {
		params.arrange(b.values, rows.row(i))
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		r, err := s.run(ctx, on, b)
		if err != nil {
			return 0, &rowError{i, err}
		}
		affected += b.count(r.Affected)
	}
	return affected, nil
}
