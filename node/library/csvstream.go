package library

import (
	"cmp"
	"errors"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
)

// csvWindow is how many bytes a CSVStream reads at a time. It exceeds surveyBytes, so that the
// dialect is detected as it is for a whole text.
const csvWindow = 4 * surveyBytes

// CSVRow is a row of a [CSVStream].
type CSVRow struct {
	Line  int    // where it starts, from 1
	Text  string // as written; invalid UTF-8 if its bytes do not belong to the character set
	Value any    // as ParseCSV returns it; nil if Err is set
	Err   error  // why this row cannot be read
}

// CSVStream reads a table of any size as [ParseCSV] does, one row at a time. After a malformed
// row it continues with the next line.
type CSVStream struct {
	table     *csvTable // its text consists of whole lines
	object    func([]any) *Object
	headings  []string
	delimiter rune
	maxRow    int

	from    io.Reader
	partial []byte // read, but not yet a whole line
	eof     bool
	budget  int // bytes that recovering from unbalanced quotes may still scan twice
}

// NewCSVStream reads the header of a table. A row may have up to maxRow bytes.
func NewCSVStream(r io.Reader, o CSVOptions, maxRow int) (*CSVStream, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	text, err := newTableText(o.Charset, r)
	if err != nil {
		return nil, err
	}
	s := &CSVStream{from: text, maxRow: maxRow, budget: 16 * maxRow, table: &csvTable{csvReader: &csvReader{line: 1}}}
	if err := s.start(o); err != nil {
		return nil, err
	}
	if !o.NoHeader {
		row, err := s.record()
		if err == io.EOF { //nolint:errorlint // a wrapped one is a failure
			return s, nil
		}
		s.headings = slices.Clone(s.table.fields)
		if err = cmp.Or(err, row.Err); err == nil && len(o.Columns) == 0 {
			err = s.header(row)
		}
		if err != nil {
			return nil, err
		}
	}
	s.object = ordered.Like(s.table.names)
	return s, nil
}

func (s *CSVStream) start(o CSVOptions) error {
	for t := s.table; !s.eof && len(t.text) < s.maxRow+csvWindow; {
		if err := s.fill(); err != nil {
			return err
		}
		if max(strings.Count(t.text, "\n"), strings.Count(t.text, "\r")) > o.Skip+min(o.Skip, surveyLines) {
			break
		}
	}
	if err := checkNotContainer([]byte(s.table.text[:min(len(s.table.text), 512)])); err != nil {
		return err
	}
	text, line, err := o.start(s.table.text)
	s.table = &csvTable{csvReader: newCSVReader(text, o), names: o.Columns, width: len(o.Columns), trim: o.Trim}
	s.table.line, s.delimiter = line, o.Delimiter
	return err
}

func (s *CSVStream) header(row CSVRow) error {
	if !utf8.ValidString(row.Text) {
		return fault.New("charset.invalid", "the header on line %d is not valid in its character set; set the charset, for example to windows-1252", row.Line).
			With(ordered.Of("option", "charset"))
	}
	return s.table.header()
}

// Columns returns the names of the columns; nil if rows are lists.
func (s *CSVStream) Columns() []string { return s.table.names }

// Header returns the fields of the header as written, even if [CSVOptions.Columns] replaces them;
// nil if there is none.
func (s *CSVStream) Header() []string { return s.headings }

// Delimiter returns the delimiter that was set or detected.
func (s *CSVStream) Delimiter() rune { return s.delimiter }

// fill drops the text that has been read and appends at least one line, unless the input ends.
func (s *CSVStream) fill() error {
	t := s.table
	rest, data := t.text[t.at:], s.partial
	for {
		from := len(data)
		data = slices.Grow(data, max(csvWindow, len(rest), from))
		n, err := readSome(s.from, data[from:cap(data)])
		s.eof, s.budget, data = err == io.EOF, s.budget+4*n, data[:from+n] //nolint:errorlint // a wrapped one is a failure
		if s.eof {
			t.text, t.at, t.from, s.partial = trimEndMark(rest+string(data)), 0, 0, nil
			return nil
		}
		if err != nil {
			return err
		}
		end := len(data)
		for end > 0 && data[end-1] != '\n' && (data[end-1] != '\r' || end == len(data)) { // LF may follow a final CR
			end--
		}
		if end > 0 {
			t.text, t.at, t.from = rest+string(data[:end]), 0, 0
			s.partial = append(data[:0], data[end:]...)
			return nil
		}
		if len(data) > s.maxRow {
			return s.tooLarge(t.line)
		}
	}
}

// readSome fills p unless r ends or fails. Unlike io.ReadFull, it returns r's error unchanged.
func readSome(r io.Reader, p []byte) (n int, err error) {
	for n < len(p) && err == nil {
		var more int
		more, err = r.Read(p[n:])
		n += more
	}
	return n, err
}

// ErrRecordTooLarge is the cause of the error for a record that exceeds the limit of a [CSVStream].
var ErrRecordTooLarge = errors.New("the record is too large")

func (s *CSVStream) tooLarge(line int) error {
	return fault.New(fault.Limit, "line %d: the record is larger than the limit of %d bytes", line, s.maxRow).Because(ErrRecordTooLarge)
}

// record reads the next record into the table's fields.
func (s *CSVStream) record() (CSVRow, error) {
	if text, ok := s.table.plainRecord(); ok {
		if len(text) > s.maxRow {
			return CSVRow{}, s.tooLarge(s.table.first)
		}
		return CSVRow{Line: s.table.first, Text: text}, nil
	}
	for t := s.table; ; {
		at, line := t.at, t.line
		t.cells = 0
		found, err := t.next()
		if fault.Code(err) == "csv.limit" {
			return CSVRow{}, fault.New(fault.Limit, "line %d has more than %d fields", t.first, maxCells)
		}
		if !found && err == nil {
			if s.eof {
				return CSVRow{}, io.EOF
			}
			if err := s.fill(); err != nil {
				return CSVRow{}, err
			}
			continue
		}
		end, endLine := t.at, t.line
		for t.at, t.line = at, line; t.line < t.first; t.newline() { // blank lines and comments
			t.at += t.plain("")
		}
		unclosed := errors.Is(err, errUnterminated)
		mayContinue := unclosed || t.lazy && end == len(t.text)
		if mayContinue && !s.eof && len(t.text)-t.at <= s.maxRow {
			if err := s.fill(); err != nil {
				return CSVRow{}, err
			}
			continue
		}
		if unclosed {
			end = len(t.text)
		}
		return s.finish(end, endLine, err)
	}
}

// finish consumes the record that starts at the table's position and was scanned up to end. Of a
// malformed record it consumes only the first line, because a stray quote swallows good rows.
func (s *CSVStream) finish(end, endLine int, malformed error) (CSVRow, error) {
	t := s.table
	start := t.at
	if malformed == nil {
		t.at, t.line, t.from = end, endLine, end
	} else {
		t.at += t.plain("")
		t.newline()
		if s.budget -= max(0, end-t.at); s.budget < 0 {
			return CSVRow{}, fault.New(fault.Limit, "line %d: too many records have unbalanced quotes; if quotes are literal text in this table, disable quoting", t.first)
		}
	}
	row := CSVRow{Line: t.first, Text: strings.TrimRight(t.text[start:t.at], "\r\n"), Err: malformed}
	if len(row.Text) > s.maxRow {
		return CSVRow{}, s.tooLarge(row.Line)
	}
	return row, nil
}

// Next returns the next row, or io.EOF. Any error ends the table.
func (s *CSVStream) Next() (CSVRow, error) {
	row, err := s.record()
	if err == nil && row.Err == nil {
		row.Value, row.Err = s.table.row(s.object)
	}
	return row, err
}

// NextFields is [CSVStream.Next] that returns the row's fields instead of setting its Value. The next
// call overwrites the slice.
func (s *CSVStream) NextFields() (row CSVRow, fields []string, err error) {
	if row, err = s.record(); err == nil && row.Err == nil {
		fields, row.Err = s.table.checkedFields()
	}
	return row, fields, err
}
