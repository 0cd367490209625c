package sql

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	valueshape "signalbox.internal/node/library/shape"
)

// rowScanner reads the rows of a query and converts their values.
type rowScanner struct {
	rows         *sql.Rows
	names, types []string
	convert      func(v any, typeName string) (any, error)
	into         []any
	numbers      []int // the columns whose fractions become JSON numbers
}

func scanRows(rows *sql.Rows, convert func(v any, typeName string) (any, error)) (*rowScanner, error) {
	columns, err := rows.ColumnTypes()
	if err != nil {
		return nil, err
	}
	n := len(columns)
	s := &rowScanner{rows: rows, convert: convert, names: make([]string, n), types: make([]string, n), into: make([]any, n)}
	for i, c := range columns {
		s.names[i], s.types[i] = c.Name(), c.DatabaseTypeName()
	}
	return s, nil
}

// scan reads the current row into row and returns its size in bytes.
func (s *rowScanner) scan(row []any) (size int, err error) {
	for i := range row {
		s.into[i] = &row[i]
	}
	if err := s.rows.Scan(s.into...); err != nil {
		return 0, err
	}
	for i, v := range row {
		if row[i], err = s.convert(v, s.types[i]); err != nil {
			return 0, &resultError{fmt.Sprintf("the column %q %v", s.names[i], err), false}
		}
		size += sizeOf(row[i])
	}
	for _, i := range s.numbers {
		row[i] = fractionAsNumber(row[i])
	}
	return size, nil
}

// useNumbers makes the fractions of some columns JSON numbers, if the database calls those columns numeric.
func (s *rowScanner) useNumbers(names []string) {
	for i, name := range s.names {
		isDecimal := func(word string) bool { return strings.Contains(strings.ToUpper(s.types[i]), word) }
		if slices.Contains(names, name) && slices.ContainsFunc([]string{"DECIMAL", "NUMERIC", "NUMBER", "MONEY"}, isDecimal) {
			s.numbers = append(s.numbers, i)
		}
	}
}

// fractionAsNumber leaves an integer as text, which means the same in every notation.
func fractionAsNumber(v any) any {
	text, _ := v.(string)
	if number, ok := (valueshape.Notation{}).Number(text); ok && strings.Contains(text, ".") {
		return json.RawMessage(number)
	}
	return v
}

// all reads the whole result. More than limit rows or maxResult bytes is an error.
func (s *rowScanner) all(limit int) (resultSet, error) {
	r, total := resultSet{Columns: s.names, Rows: [][]any{}}, 0
	for s.rows.Next() {
		if len(r.Rows) == limit {
			return resultSet{}, &tooManyRows{limit}
		}
		row := make([]any, len(s.names))
		size, err := s.scan(row)
		if err != nil {
			return resultSet{}, err
		}
		if total += size; total > maxResult {
			return resultSet{}, errResultTooLarge()
		}
		r.Rows = append(r.Rows, row)
	}
	return r, s.finish()
}

// finish follows the last row. It reads to the end of the response, because a procedure reports
// its errors there. A second result set is an error.
func (s *rowScanner) finish() error {
	if err := s.rows.Err(); err != nil {
		return err
	}
	more := false
	for s.rows.NextResultSet() {
		more = true
		for s.rows.Next() { //nolint:revive // an error may follow the rows
		}
	}
	if err := s.rows.Err(); err != nil || !more {
		return err
	}
	return &resultError{"the statement returned more than one result set, which is not supported; use sql.exec to run it and discard the rows", false}
}
