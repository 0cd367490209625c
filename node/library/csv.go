package library

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
)

// maxCells is the number of fields that a CSV text may have.
const maxCells = 1_000_000

// CSVOptions say how ParseCSV reads. The zero value reads a table with a header and
// finds out by the text how it is written.
type CSVOptions struct {
	Delimiter  rune     // zero: as a first line "sep=;" says, else the one of tab ; , | that splits the lines
	Quote      rune     // around fields; zero: ", or ' when all of the first line are in such; NoQuote for none
	NoHeader   bool     // the first row is data
	Columns    []string // names of the columns, instead of the header's
	Comment    rune     // lines that start with it are skipped; zero means none
	LazyQuotes bool     // takes quotes in places where RFC 4180 does not
	Trim       bool     // removes white space around every field
	Charset    string   // character set of the bytes; empty: as a byte order mark says, else UTF-8
	Skip       int      // lines to ignore at the start, blank ones included

	padded bool // a blank after a separator belongs to it
}

func (o CSVOptions) check() error {
	if err := checkDelimiter(o.Delimiter); err != nil {
		return err
	}
	if o.Skip < 0 {
		return fault.New("csv.options", "the number of lines to skip cannot be negative")
	}
	if !o.canQuote() {
		return fault.New("csv.options", "%q cannot be the quote character", o.Quote)
	}
	if !o.canComment() {
		return fault.New("csv.options", "%q cannot start a comment", o.Comment)
	}
	return checkColumns(o.Columns)
}

// canQuote says whether fields can stand in the quotes that were chosen.
func (o CSVOptions) canQuote() bool {
	if o.Quote == NoQuote || o.Quote == '"' {
		return true
	}
	return o.Quote < utf8.RuneSelf && checkDelimiter(o.Quote) == nil && (o.Quote == 0 || o.Quote != o.Delimiter)
}

// canComment says whether the character that was chosen can begin a comment.
func (o CSVOptions) canComment() bool {
	if o.Comment == 0 {
		return true
	}
	return checkDelimiter(o.Comment) == nil && o.Comment != o.Delimiter && (o.Delimiter != 0 || o.Comment != ',')
}

func checkDelimiter(r rune) error {
	hasOtherMeaning := r == '"' || r == '\r' || r == '\n'
	if hasOtherMeaning || r == utf8.RuneError || !utf8.ValidRune(r) {
		return fault.New("csv.options", "%q cannot be a delimiter", r)
	}
	return nil
}

func checkColumns(columns []string) error {
	seen := make(map[string]bool, len(columns))
	for i, name := range columns {
		if name == "" || seen[name] {
			return fault.New("csv.header", "column %d has an empty or duplicate name: %s", i+1, fault.Quote(name)).
				With(ordered.Of("column", i+1))
		}
		seen[name] = true
	}
	return nil
}

// ParseCSV reads rows: with a header or Columns each is an *Object of strings, and a
// row with another number of fields is an error, but for empty ones beyond the last
// name; without both each is a []string of any length. Lines end with LF, CR LF or CR.
// Lines that are blank or have only separators are skipped; a line break inside quotes
// stays, CR LF as "\n". PowerShell's #TYPE line and a DOS end-of-file mark are ignored.
//
// Wrong text has code "csv.syntax" (line and column in Details), a header without a
// name of its own for each column "csv.header", more than a million fields "csv.limit".
// A text that two separators split evenly, or that another one splits than the set one,
// has "csv.delimiter".
func ParseCSV(data []byte, o CSVOptions) ([]any, error) {
	t, err := ReadCSV(data, o)
	if err != nil {
		return nil, err
	}
	return t.Rows, nil
}

// CSVTable is a parsed table with the position of its rows.
type CSVTable struct {
	Rows       []any    // as ParseCSV returns them
	Lines      []int    // line on which each row starts, from 1
	HeaderLine int      // 0 without a header
	Delimiter  rune     // as set or detected
	Columns    []string // nil if rows are lists
}

// ReadCSV is ParseCSV for callers that report errors by line.
func ReadCSV(data []byte, o CSVOptions) (*CSVTable, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	text, err := csvText(o.Charset, data)
	if err != nil {
		return nil, err
	}
	text, line, err := o.start(trimEndMark(text))
	if err != nil {
		return nil, err
	}
	t := &csvTable{csvReader: newCSVReader(text, o), names: o.Columns, width: len(o.Columns), trim: o.Trim}
	t.line = line
	if !o.NoHeader {
		ok, err := t.next()
		if ok && len(o.Columns) == 0 {
			err = t.header()
		}
		if err != nil {
			return nil, err
		}
	}
	table := &CSVTable{HeaderLine: t.first, Delimiter: o.Delimiter, Columns: t.names}
	if table.Rows, err = t.rows(); err != nil {
		return nil, err
	}
	table.Lines = t.starts
	return table, nil
}

// csvTable makes rows of records.
type csvTable struct {
	*csvReader
	names []string // of the columns; nil when rows are lists
	width int      // columns of the header, those without a name at its end too
	trim  bool

	headerLine int   // of the names; 0 if the text has none
	starts     []int // first line of each row that rows has returned
}

// header takes the record as the names; empty ones at its end are no columns.
func (t *csvTable) header() error {
	t.names, t.width = make([]string, len(t.fields)), len(t.fields)
	t.headerLine = t.first
	last := 0
	for i, name := range t.fields {
		if t.names[i] = strings.TrimSpace(name); t.names[i] != "" {
			last = i + 1
		}
	}
	t.names = t.names[:last]
	if e, ok := errors.AsType[*fault.Error](checkColumns(t.names)); ok {
		column, _ := e.Details.(*Object).Get("column")
		return t.badName(column.(int), e.Message)
	}
	if last == 0 {
		return fault.New("csv.header", "the header on line %d has no names", t.first)
	}
	return nil
}

// badName explains an empty or repeated name in the header.
func (t *csvTable) badName(column int, problem string) error {
	switch empty := t.names[column-1] == ""; {
	case empty && column == 1 && checkColumns(t.names[1:]) == nil && len(t.names) > 1:
		return fault.New("csv.header", "column 1 has no name in the header on line %d; name the column, or export the table without its index column", t.first).
			With(ordered.Of("column", column))
	case empty:
		return fault.New("csv.header", "column %d has no name in the header on line %d; name the column or, if that line is a title, skip it", column, t.first).
			With(ordered.Of("column", column, "option", "skip"))
	}
	return fault.New("csv.header", "%s; rename the column or, if the first line contains data, disable the header option", problem).
		With(ordered.Of("column", column, "option", "header")).Because(errors.New(problem))
}

func (t *csvTable) rows() ([]any, error) {
	list := []any{}
	object := ordered.Like(t.names)
	for {
		ok, err := t.next()
		if err != nil {
			return nil, err
		}
		if !ok {
			return list, nil
		}
		t.starts = append(t.starts, t.first)
		row, err := t.row(object)
		if err != nil {
			return nil, err
		}
		list = append(list, row)
	}
}

// row converts the current record.
func (t *csvTable) row(object func([]any) *Object) (any, error) {
	fields, err := t.checkedFields()
	if err != nil {
		return nil, err
	}
	if t.names == nil {
		return slices.Clone(fields), nil
	}
	vals := make([]any, len(fields))
	for i, field := range fields {
		vals[i] = field
	}
	return object(vals), nil
}

// checkedFields returns the fields of the current record: one per column, if the columns have names.
func (t *csvTable) checkedFields() ([]string, error) {
	if t.trim {
		for i, f := range t.fields {
			t.fields[i] = strings.TrimSpace(f)
		}
	}
	if t.names == nil {
		return t.fields, nil
	}
	if err := t.fits(); err != nil {
		return nil, err
	}
	return t.fields[:len(t.names)], nil
}

// fits says whether the record has a field for each name, and nothing beyond.
func (t *csvTable) fits() error {
	size := len(t.fields)
	for size > len(t.names) && strings.TrimSpace(t.fields[size-1]) == "" {
		size--
	}
	if size == len(t.names) {
		return nil
	}
	e := fault.New("csv.syntax", "line %d has %d fields instead of %d (delimiter %s)", t.first, size, len(t.names), strconv.Quote(t.comma))
	details := ordered.Of("line", t.first, "column", 1)
	if size > len(t.names) && size <= t.width {
		e, details = fault.New("csv.header", "column %d has a value on line %d, but no name", size, t.first), ordered.Of("column", size)
	}
	if t.couldBeHeader(size) {
		e.Message += fmt.Sprintf("; if line %d is a title or comment, set the number of lines to skip above the header", t.headerLine)
		details.Set("option", "skip")
	}
	return e.With(details)
}

// maxTitleLines is how far below the supposed header the real one is suspected.
const maxTitleLines = 30

// couldBeHeader reports whether a record that does not fit may be the header below a title.
func (t *csvTable) couldBeHeader(size int) bool {
	distance := t.first - t.headerLine
	if t.headerLine == 0 || distance > maxTitleLines || size < len(t.names) && distance > 2 {
		return false
	}
	return !slices.ContainsFunc(t.fields[:size], func(f string) bool { return !strings.ContainsFunc(f, unicode.IsLetter) })
}
