package records

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textfile"
)

// fixed cuts fixed-width text into records and fields.
type fixed struct {
	columns []odb.Column
	object  func([]any) *library.Object
	end     int            // the last position of any column
	width   func(rune) int // the number of positions that a character occupies
	offsets []int          // reused by parse

	lastStart    int // the positions before the last column
	lineLength   int // of all ordinary lines; 0 if they differ
	countsBytes  bool
	unterminated bool    // the current line has no line end
	starts       [2]byte // the first bytes of the previous two lines
}

// ReadFixed reads fixed-width records.
func ReadFixed(r io.Reader, o Options) (Reader, error) {
	f := &fixed{columns: o.Columns, width: func(rune) int { return 1 }, countsBytes: o.BytePositions}
	names := make([]string, len(o.Columns))
	for i, c := range o.Columns {
		names[i], f.end, f.lastStart = c.Name, max(f.end, c.To), max(f.lastStart, c.From-1)
	}
	f.object = ordered.Like(names)
	buffered := bufio.NewReader(r)
	if o.BytePositions {
		head, err := buffered.Peek(4)
		if err != nil && err != io.EOF { //nolint:errorlint // a wrapped one is a failure
			return nil, err
		}
		f.width = encodedWidth(o.Charset, head)
	}
	text, err := charset.NewReader(o.Charset, buffered)
	if err != nil {
		return nil, err
	}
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

// encodedWidth returns a function that gives the bytes of a character in a file with this start.
func encodedWidth(label string, head []byte) func(rune) int {
	switch {
	case textfile.IsUTF16(head), label == "" && bytes.Count(head, []byte{0}) == 2:
		label = "utf-16le"
	case label == "", bytes.HasPrefix(head, []byte(textfile.Mark)):
		return utf8.RuneLen
	}
	mark, _ := charset.Encode(label, nil) // reading reports an unknown character set
	widths := map[rune]int{}
	return func(r rune) int {
		width, known := widths[r]
		if !known {
			encoded, _ := charset.Encode(label, []byte(string(r))) // it was decoded from this set
			width = max(1, len(encoded)-len(mark))
			if len(widths) < 1<<16 {
				widths[r] = width
			}
		}
		return width
	}
}

// parse cuts a record into fields. A short line has empty trailing fields, because editors remove
// trailing spaces.
func (f *fixed) parse(line string) (any, error) {
	if err := f.checkLength(line); err != nil {
		return nil, err
	}
	const inside = -1
	f.offsets = f.offsets[:0] // in line, of each position
	for offset, r := range line {
		if len(f.offsets) > f.end {
			break
		}
		f.offsets = append(f.offsets, offset)
		for range f.width(r) - 1 {
			f.offsets = append(f.offsets, inside)
		}
	}
	f.offsets = append(f.offsets, len(line))
	last := len(f.offsets) - 1
	values := make([]any, len(f.columns))
	for i, c := range f.columns {
		from, to := f.offsets[min(c.From-1, last)], f.offsets[min(c.To, last)]
		if from == inside || to == inside {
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

// splitLength splits text into records of one length. Line ends between them are ignored.
func (f *fixed) splitLength(length int) bufio.SplitFunc {
	const advice = "check file.record_length and file.byte_positions"
	record := 1
	return func(data []byte, atEOF bool) (int, []byte, error) {
		rest := bytes.TrimLeft(data, "\r\n"+nel)
		end, positions := 0, 0
		for positions < length && end < len(rest) && (atEOF || utf8.FullRune(rest[end:])) {
			r, size := utf8.DecodeRune(rest[end:])
			if r == utf8.RuneError && size == 1 { // its width is unknown, and so is the start of the next record
				return 0, nil, fmt.Errorf("record %d: %w", record, errEncoding)
			}
			if r == '\r' || r == '\n' {
				break
			}
			end, positions = end+size, positions+f.width(r)
		}
		switch {
		case positions == length:
			record++
			return len(data) - len(rest) + end, rest[:end], nil
		case positions > length:
			return 0, nil, fmt.Errorf("record %d ends inside a character; %s", record, advice)
		case !atEOF && !bytes.ContainsAny(rest[end:], "\r\n"), len(bytes.Trim(rest, " \r\n\x1a")) == 0:
			return len(data) - len(rest), nil, nil
		}
		return 0, nil, fmt.Errorf("record %d ends after %d of %d positions; if the file is complete, %s", record, positions, length, advice)
	}
}
