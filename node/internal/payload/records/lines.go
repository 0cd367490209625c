package records

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/odb"
)

// lines reads the formats that have one record per line. Blank lines are not records.
type lines struct {
	scanner *bufio.Scanner
	line    int
	skip    int
	limit   int
	parse   func(string) (any, error)
}

func newLines(text io.Reader, o Options) *lines {
	l := &lines{scanner: bufio.NewScanner(text), skip: o.CSV.Skip, limit: o.limit()}
	l.scanner.Buffer(make([]byte, 0, min(64<<10, l.limit)), l.limit+len("\r\n"))
	l.scanner.Split(splitLines)
	switch o.Format {
	case JSONL:
		l.parse = parseJSON
	case Fixed:
		l.parse = fixedParser(o.Columns)
	default:
		l.parse = func(line string) (any, error) { return line, nil }
	}
	return l
}

// splitLines splits at LF, CR LF and CR, and drops a DOS end mark.
func splitLines(data []byte, atEOF bool) (int, []byte, error) {
	end := bytes.IndexAny(data, "\r\n")
	switch {
	case end < 0 && atEOF && len(data) > 0:
		return len(data), bytes.TrimSuffix(data, []byte{0x1A}), nil
	case end < 0, data[end] == '\r' && end+1 == len(data) && !atEOF:
		return 0, nil, nil
	case bytes.HasPrefix(data[end:], []byte("\r\n")):
		return end + 2, data[:end], nil
	}
	return end + 1, data[:end], nil
}

// Next implements [Reader].
func (l *lines) Next() (Record, error) {
	for l.scanner.Scan() {
		if l.scanner.Err() != nil { // the scanner returns the incomplete line before a read error
			break
		}
		l.line++
		if len(l.scanner.Bytes()) > l.limit {
			return Record{}, recordTooLarge(l.line, l.limit, "")
		}
		if l.line <= l.skip || len(bytes.TrimSpace(l.scanner.Bytes())) == 0 {
			continue
		}
		r := checked(Record{Line: l.line, Raw: l.scanner.Text()})
		if r.Err == nil {
			r.Value, r.Err = l.parse(r.Raw)
		}
		return r, nil
	}
	switch err := l.scanner.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return Record{}, recordTooLarge(l.line+1, l.limit, "")
	case err != nil:
		return Record{}, err
	}
	return Record{}, io.EOF
}

func parseJSON(text string) (any, error) {
	value := json.RawMessage(text)
	if err := library.CheckDepth(value, 0); err != nil {
		return nil, err
	}
	if !gjson.ValidBytes(value) {
		return nil, fmt.Errorf("the line is not one JSON value: %w", json.Unmarshal(value, new(any)))
	}
	return value, nil
}

// fixedParser cuts a line at character positions. A short line has empty trailing fields,
// because editors remove trailing spaces.
func fixedParser(columns []odb.Column) func(string) (any, error) {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = c.Name
	}
	object := ordered.Like(names)
	return func(line string) (any, error) {
		characters := []rune(line)
		values := make([]any, len(columns))
		for i, c := range columns {
			values[i] = strings.TrimSpace(string(characters[min(c.From-1, len(characters)):min(c.To, len(characters))]))
		}
		return object(values), nil
	}
}
