package records

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/ordered"
)

// lines reads the formats that have one record per line. Blank lines are not records.
type lines struct {
	scanner *bufio.Scanner
	line    int
	skip    int
	limit   int
	advice  string // for a first line that is too long; empty selects the usual one
	parse   func(string) (any, error)
	ignore  func(string) bool // see [Options.Ignore]
	isWhole func(string) bool // nil if no line shows that
}

func newLines(text io.Reader, o Options) *lines {
	return scanLines(text, o, lineSplitter(), func(line string) (any, error) { return line, nil })
}

func scanLines(text io.Reader, o Options, split bufio.SplitFunc, parse func(string) (any, error)) *lines {
	l := &lines{scanner: bufio.NewScanner(text), skip: o.CSV.Skip, limit: o.limit(), parse: parse, ignore: o.Ignore}
	l.scanner.Buffer(make([]byte, 0, min(64<<10, l.limit)), l.limit+len("\r\n"))
	l.scanner.Split(split)
	return l
}

// nel is the line end of mainframes.
const nel = "\u0085"

// lineSplitter is splitLines, and also splits at NEL if the text starts without other line ends.
// Otherwise, NEL is probably an ellipsis in windows-1252 that was read as ISO 8859-1.
func lineSplitter() bufio.SplitFunc {
	var decided, atNEL bool
	return func(data []byte, atEOF bool) (int, []byte, error) {
		if !decided {
			count, other := bytes.Count(data, []byte(nel)), bytes.IndexAny(data, "\r\n")
			if other < 0 && !atEOF && count < 2 {
				return 0, nil, nil
			}
			onlyLine := other < 0 || len(bytes.Trim(data[other:], "\r\n\x1a")) == 0
			decided, atNEL = true, count > 0 && onlyLine
		}
		if atNEL {
			if end := bytes.IndexAny(data, "\r\n"+nel); end >= 0 && bytes.HasPrefix(data[end:], []byte(nel)) {
				return end + len(nel), data[:end], nil
			}
		}
		return splitLines(data, atEOF)
	}
}

// splitLines splits at LF, CR LF and CR, and drops a DOS end mark.
func splitLines(data []byte, atEOF bool) (int, []byte, error) {
	end := lineEnd(data)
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

// lineEnd returns the index of the first CR or LF, or -1. It searches in parts, because a text can lack either.
func lineEnd(data []byte) int {
	const partSize = 512
	for from := 0; from < len(data); from += partSize {
		part := data[from:min(from+partSize, len(data))]
		end := bytes.IndexByte(part, '\n')
		if end >= 0 {
			part = part[:end]
		}
		if cr := bytes.IndexByte(part, '\r'); cr >= 0 {
			end = cr
		}
		if end >= 0 {
			return from + end
		}
	}
	return -1
}

// Next implements [Reader].
func (l *lines) Next() (Record, error) {
	for l.scanner.Scan() {
		if l.scanner.Err() != nil { // the scanner returns the incomplete line before a read error
			break
		}
		l.line++
		if len(l.scanner.Bytes()) > l.limit {
			return Record{}, l.tooLarge(l.line)
		}
		if l.line <= l.skip || len(bytes.TrimSpace(l.scanner.Bytes())) == 0 {
			continue
		}
		r := Record{Line: l.line, Raw: l.scanner.Text()}
		r.checkEncoding()
		if r.Err == nil && (l.ignore == nil || !l.ignore(r.Raw)) {
			r.Value, r.Err = l.parse(r.Raw)
		}
		return r, nil
	}
	switch err := l.scanner.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return Record{}, l.tooLarge(l.line + 1)
	case err != nil:
		return Record{}, err
	}
	return Record{}, io.EOF
}

func (l *lines) tooLarge(line int) error {
	if line > 1 {
		return recordTooLarge(line, l.limit, "")
	}
	return recordTooLarge(line, l.limit, l.advice)
}

func checkDepth(text string) error {
	if len(text) <= ordered.MaxDepth {
		return nil
	}
	return library.CheckDepth([]byte(text), 0)
}

func parseJSON(text string) (any, error) {
	if err := checkDepth(text); err != nil {
		return nil, err
	}
	if !gjson.Valid(text) {
		return nil, fmt.Errorf("the line is not one JSON value: %w", json.Unmarshal([]byte(text), new(any)))
	}
	return JSONText(text), nil
}
