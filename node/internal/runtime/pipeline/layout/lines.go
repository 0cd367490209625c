package layout

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/fault"
)

// lineSource yields the lines of a file, and cuts them into the texts of their columns.
type lineSource interface {
	// next returns the next line that is not blank, or io.EOF.
	next() (number int, text string, err error)
	// starts reports whether that line has the prefix of a kind.
	starts(k *Kind) bool
	// cut returns a trimmed text for each column. The next call overwrites them. isWhole means that no end can be missing.
	// With onlyNumbers, the texts that no total needs may be empty.
	cut(k *Kind, onlyNumbers bool) (cells []string, isWhole bool, err error)
}

// fixedLines is the source for fixed-width text.
type fixedLines struct {
	reader      records.Reader
	positions   *records.Positions
	countsBytes bool
	isSimple    bool // the positions of an ASCII line are its offsets
	hasTrimmed  bool // an ASCII line was shorter than its kind

	text  string
	cells []string
}

func newFixedLines(r io.Reader, o records.Options) (lineSource, error) {
	reader, positions, err := records.ReadPositions(r, o)
	if err != nil {
		return nil, err
	}
	return &fixedLines{reader: reader, positions: positions, countsBytes: o.BytePositions, isSimple: positions.FollowsASCII()}, nil
}

func (f *fixedLines) next() (int, string, error) {
	record, err := f.reader.Next()
	if record.Err != nil {
		err = fmt.Errorf("line %d: %w", record.Line, record.Err)
	}
	f.text = record.Raw
	return record.Line, f.text, err
}

// starts allows for the trailing spaces of a prefix to be trimmed.
func (f *fixedLines) starts(k *Kind) bool {
	return strings.HasPrefix(f.text, k.Starts) || len(f.text) < len(k.Starts) && strings.TrimRight(f.text, " ") == strings.TrimRight(k.Starts, " ")
}

func isPrintableASCII(text string) bool {
	for i := range len(text) {
		if text[i]-' ' > '~'-' ' {
			return false
		}
	}
	return true
}

func (f *fixedLines) cut(k *Kind, onlyNumbers bool) (_ []string, isWhole bool, err error) {
	text, length := f.text, len(f.text)
	var offsets []int // nil if the positions are the offsets
	offset := func(position int) int {
		if offsets == nil {
			return min(position, length)
		}
		return offsets[min(position, length)]
	}
	if !f.isSimple || !isPrintableASCII(text) {
		offsets = f.positions.Offsets(text, k.width)
		length = len(offsets) - 1
		if err := f.checkShift(k, length); err != nil {
			return nil, false, err
		}
	} else if length < k.width {
		f.hasTrimmed = true
	}
	f.cells = f.cells[:0]
	for _, c := range k.Columns {
		from, to := offset(c.from), offset(c.from+c.Width)
		if from == records.InsideCharacter || to == records.InsideCharacter {
			return nil, false, fmt.Errorf("the column %s starts or ends inside a character; check the layout and file.byte_positions", fault.Quote(c.Name))
		}
		cell := ""
		if !onlyNumbers || c.HasNumbers() || c.isCode {
			cell = strings.TrimSpace(text[from:to])
		}
		if length < c.from+c.Width && cell != "" && c.isCutAt(length) {
			return nil, false, fmt.Errorf("the line ends inside the number %s; the file may be incomplete, or the layout is wrong", fault.Quote(c.Name))
		}
		f.cells = append(f.cells, cell)
	}
	if rest := strings.TrimSpace(text[max(offset(k.width), 0):]); rest != "" {
		return nil, false, fmt.Errorf("the line has text after its %d positions; add a column for that, or set file.record_length if the file has no line ends", k.width)
	}
	return f.cells, length >= k.width, nil
}

// isCutAt reports whether a number lacks digits if its line has a length. Editors remove trailing spaces, which can be a sign.
func (c *Column) isCutAt(length int) bool {
	lacksOnlySign := c.Sign == "trailing" && length == c.from+c.Width-1
	return c.HasNumbers() && c.Align != "left" && !lacksOnlySign
}

// endsFilled reports whether a line has no trailing spaces that an editor could remove.
func (k *Kind) endsFilled() bool {
	return len(k.Columns) > 0 && strings.TrimSpace(k.Columns[len(k.Columns)-1].Fill) != ""
}

// numberAfter returns the first number of fixed-width text that a line of some length does not reach, or nil.
func (k *Kind) numberAfter(length int) *Column {
	for _, c := range k.Columns {
		if c.Width > 0 && c.from >= length && c.HasNumbers() {
			return c
		}
	}
	return nil
}

// checkShift rejects a line in which special characters have moved the later columns.
func (f *fixedLines) checkShift(k *Kind, length int) error {
	if length >= k.width || len(k.Columns) == 0 {
		return nil
	}
	start := f.text[:min(len(f.text), k.Columns[len(k.Columns)-1].from)]
	switch {
	case strings.ContainsRune(start, '\t'):
		return errors.New("the line has a tab, which shifts its columns; replace it with spaces")
	case len(f.text) == k.width && !f.countsBytes && !f.hasTrimmed && utf8.RuneCountInString(start) < len(start):
		return errors.New("the line is padded by bytes instead of characters, which shifts its columns; set file.byte_positions")
	}
	return nil
}

// delimitedLines is the source for CSV.
type delimitedLines struct {
	stream *library.CSVStream
	fields []string
	cells  []string
}

func newDelimitedLines(r io.Reader, o records.Options) (lineSource, error) {
	o.CSV.Charset, o.CSV.NoHeader, o.CSV.Trim = cmp.Or(o.CSV.Charset, o.Charset), true, true
	stream, err := library.NewCSVStream(r, o.CSV, cmp.Or(o.MaxRecord, records.MaxRecord))
	return &delimitedLines{stream: stream}, err
}

func isFilled(cell string) bool { return cell != "" }

func (d *delimitedLines) next() (int, string, error) {
	for {
		row, fields, err := d.stream.NextFields()
		switch {
		case err != nil || row.Err != nil:
			return 0, "", cmp.Or(err, row.Err)
		case !utf8.ValidString(row.Text):
			return 0, "", fmt.Errorf("line %d: the text is not valid in its character set; set file.charset, for example to windows-1252", row.Line)
		case slices.ContainsFunc(fields, isFilled):
			d.fields = fields
			return row.Line, row.Text, nil
		}
	}
}

func (d *delimitedLines) starts(k *Kind) bool { return k.Starts == "" || d.fields[0] == k.Starts }

func (d *delimitedLines) cut(k *Kind, _ bool) (_ []string, isWhole bool, _ error) {
	fields := d.fields[min(len(k.Starts), 1):]
	count := min(len(fields), len(k.Columns))
	if slices.ContainsFunc(fields[count:], isFilled) {
		return nil, false, fmt.Errorf("the line has more than its %d columns; add them to the layout, or have the sender quote a value with the delimiter", len(k.Columns))
	}
	d.cells = append(append(d.cells[:0], fields[:count]...), make([]string, len(k.Columns)-count)...)
	return d.cells, false, nil
}
