package records

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"strings"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/odb"
)

// fixed cuts fixed-width text into records and fields.
type fixed struct {
	*Positions
	columns []odb.Column
	object  func([]any) *library.Object
	end     int // the last position of any column

	lastStart    int // the positions before the last column
	lineLength   int // of all ordinary lines; 0 if they differ
	countsBytes  bool
	unterminated bool    // the current line has no line end
	starts       [2]byte // the first bytes of the previous two lines
}

// ReadFixed reads fixed-width records.
func ReadFixed(r io.Reader, o Options) (Reader, error) {
	text, positions, err := openPositions(r, o)
	if err != nil {
		return nil, err
	}
	f := &fixed{Positions: positions, columns: o.Columns, countsBytes: o.BytePositions}
	names := make([]string, len(o.Columns))
	for i, c := range o.Columns {
		names[i], f.end, f.lastStart = c.Name, max(f.end, c.To), max(f.lastStart, c.From-1)
	}
	f.object = ordered.Like(names)
	if o.RecordLength > 0 {
		l := scanLines(text, o, f.splitLength(o.RecordLength), f.parse)
		l.isWhole = f.hasFullWidth
		return l, nil
	}
	surveyed := bufio.NewReaderSize(text, surveySize)
	head, err := surveyed.Peek(surveySize)
	if err != nil && err != io.EOF { //nolint:errorlint // a wrapped one is a failure
		return nil, err
	}
	f.lineLength = commonLength(head, o.CSV.Skip)
	l := scanLines(surveyed, o, f.noteEnd(f.checkLineEnds(lineSplitter())), f.parse)
	l.isWhole = f.hasFullWidth
	l.advice = "; if the file has no line ends, set file.record_length; otherwise raise max_body"
	return l, nil
}

// parse cuts a record into fields. A short line has empty trailing fields, because editors remove
// trailing spaces.
func (f *fixed) parse(line string) (any, error) {
	if err := f.checkLength(line); err != nil {
		return nil, err
	}
	offsets := f.Offsets(line, f.end)
	last := len(offsets) - 1
	values := make([]any, len(f.columns))
	for i, c := range f.columns {
		from, to := offsets[min(c.From-1, last)], offsets[min(c.To, last)]
		if from == InsideCharacter || to == InsideCharacter {
			return nil, fmt.Errorf("the column %s starts or ends inside a character; check file.columns and file.byte_positions", fault.Quote(c.Name))
		}
		values[i] = strings.TrimSpace(line[from:to])
	}
	return f.object(values), nil
}

func (f *fixed) length(text []byte) (positions int) {
	for _, r := range string(text) {
		positions += f.width(r)
	}
	return positions
}

// checkLineEnds rejects a file whose only line seems to hold several records, because text after
// the last column is ignored.
func (f *fixed) checkLineEnds(split bufio.SplitFunc) bufio.SplitFunc {
	checked := false
	return func(data []byte, atEOF bool) (int, []byte, error) {
		advance, line, err := split(data, atEOF)
		if checked || len(line) == 0 {
			return advance, line, err
		}
		terminated := advance > len(line) && data[len(line)] != 0x1A
		if len(bytes.Trim(data[advance:], " \t\r\n\x1a")) > 0 || !f.hasSeveral(line, terminated) {
			checked = true
			return advance, line, err
		}
		if !atEOF {
			return 0, nil, nil
		}
		return 0, nil, fmt.Errorf("the file has no line ends between records: its only line has %d positions, but file.columns covers %d; "+
			"set file.record_length to the length of one record, or add a column for the rest of the line", f.length(line), f.end)
	}
}

// hasSeveral reports whether a line may be several records. One with a line end is usually a
// record with fields that the channel does not read, unless its length suggests otherwise.
func (f *fixed) hasSeveral(line []byte, terminated bool) bool {
	const longRecord = 4096
	if f.end == 0 || f.length(bytes.TrimRight(line, " \t")) <= f.end {
		return false
	}
	length := f.length(line)
	return !terminated || length%f.end == 0 || length > max(longRecord, 2*f.end)
}
