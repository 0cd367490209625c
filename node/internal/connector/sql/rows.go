package sql

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"time"
	"unicode/utf8"

	"signalbox.internal/node/library/ordered"
)

// maxResult is the largest result of a query, in bytes of values.
const maxResult = 32 << 20

// maxExact is the largest integer that JSON readers hold exactly.
const maxExact = 1<<53 - 1

// resultSet is the answer to a query: names of columns and values of rows, each
// nil, bool, int64, uint64, float64, string, []byte or json.RawMessage.
type resultSet struct {
	Columns []string
	Rows    [][]any
}

// MarshalJSON implements [json.Marshaler].
func (r resultSet) MarshalJSON() ([]byte, error) { return r.json(), nil }

// json writes {"columns": […], "rows": [{…}]} as DESIGN.md says.
func (r resultSet) json() json.RawMessage {
	keys := r.keys()
	b := append(make([]byte, 0, 64+32*len(r.Columns)*(1+min(len(r.Rows), 100))), `{"columns":[`...)
	for i, name := range r.Columns {
		if i > 0 {
			b = append(b, ',')
		}
		b = ordered.AppendText(b, name)
	}
	b = append(b, `],"rows":[`...)
	for i, row := range r.Rows {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendRow(b, keys, row)
	}
	return append(b, "]}"...)
}

// keys returns the names of the columns as JSON, each with its colon.
func (r resultSet) keys() [][]byte {
	keys := make([][]byte, len(r.Columns))
	for i, name := range r.Columns {
		keys[i] = append(ordered.AppendText(make([]byte, 0, len(name)+3), name), ':')
	}
	return keys
}

func appendRow(b []byte, keys [][]byte, row []any) []byte {
	b = append(b, '{')
	for i, v := range row {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendValue(append(b, keys[i]...), v)
	}
	return append(b, '}')
}

func appendValue(b []byte, v any) []byte {
	switch v := v.(type) {
	case bool:
		return strconv.AppendBool(b, v)
	case int64:
		if v > maxExact || v < -maxExact {
			return append(strconv.AppendInt(append(b, '"'), v, 10), '"')
		}
		return strconv.AppendInt(b, v, 10)
	case uint64:
		if v > maxExact {
			return append(strconv.AppendUint(append(b, '"'), v, 10), '"')
		}
		return strconv.AppendUint(b, v, 10)
	case float64:
		return appendFloat(b, v)
	case string:
		if !utf8.ValidString(v) {
			return appendBytes(b, []byte(v))
		}
		return ordered.AppendText(b, v)
	case []byte:
		return appendBytes(b, v)
	case json.RawMessage:
		return append(b, v...)
	}
	return append(b, "null"...)
}

func appendFloat(b []byte, f float64) []byte {
	text, err := json.Marshal(f)
	if err != nil { // NaN and infinities
		return append(strconv.AppendFloat(append(b, '"'), f, 'g', -1, 64), '"')
	}
	return append(b, text...)
}

func appendBytes(b, v []byte) []byte {
	b = append(b, `{"base64":"`...)
	b = base64.StdEncoding.AppendEncode(b, v)
	return append(b, `"}`...)
}

// resultError says why the rows of a query cannot be given to the service.
type resultError struct {
	message  string
	tooLarge bool
}

func (e *resultError) Error() string { return e.message }

func twoColumns(name string) error {
	return &resultError{fmt.Sprintf("the query has two columns named %q; give one an alias", name), false}
}

func errResultTooLarge() error {
	return &resultError{fmt.Sprintf("the query returned more than %d MiB", maxResult>>20), true}
}

// tooManyRows says that a query passes the limit of rows.
type tooManyRows struct{ limit int }

func (e *tooManyRows) Error() string {
	if e.limit == 1 {
		return "the query returned more than 1 row"
	}
	return fmt.Sprintf("the query returned more than %d rows", e.limit)
}

func duplicate(names []string) (string, bool) {
	seen := make(map[string]bool, len(names))
	for _, n := range names {
		if seen[n] {
			return n, true
		}
		seen[n] = true
	}
	return "", false
}

func sizeOf(v any) int {
	switch v := v.(type) {
	case string:
		return len(v) + 16
	case []byte:
		return len(v) + 16
	case json.RawMessage:
		return len(v) + 16
	}
	return 16
}

// jsonOrText gives a JSON column as the value, or as text when it is nested too deep.
func jsonOrText(text []byte) any {
	text = bytes.TrimSpace(text)
	if ordered.CheckDepth(text, ordered.MaxDepth) == nil && json.Valid(text) {
		return json.RawMessage(text)
	}
	return string(text)
}

// shortest returns a number of 4 bytes as the number of 8 bytes that has its
// shortest text: 11.4, not 11.399999618530273.
func shortest(f float32) float64 {
	wide, err := strconv.ParseFloat(strconv.FormatFloat(float64(f), 'g', -1, 32), 64)
	if err != nil {
		return float64(f)
	}
	return wide
}

// instant writes a point in time; wall clocks count as UTC.
func instant(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }

// wallClock writes the fields of t as if they were UTC.
func wallClock(t time.Time) string { return t.Format("2006-01-02T15:04:05.999999999Z") }

// dateOnly writes a day.
func dateOnly(t time.Time) string {
	year, month, day := t.Date()
	if year < 0 || year > 9999 {
		return t.Format(time.DateOnly)
	}
	digit := func(n int) byte { return "0123456789"[n%10] } // Format is slow for every row of a query
	return string([]byte{
		digit(year / 1000), digit(year / 100), digit(year / 10), digit(year), '-', digit(int(month) / 10), digit(int(month)), '-', digit(day / 10), digit(day),
	})
}

// decimalText writes a number that the database calls a decimal but hands over as a float.
func decimalText(f float64) any {
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return f
	}
	return strconv.FormatFloat(f, 'f', -1, 64)
}
