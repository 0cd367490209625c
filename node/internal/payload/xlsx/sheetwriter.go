package xlsx

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library/fault"
)

// sheetWriter encodes the rows of one sheet. The column widths precede the rows in the
// file, so they are derived from the first buffer of rows.
type sheetWriter struct {
	table  Table
	name   string
	styles styles

	row     int
	buffer  []byte
	letters []string
	widths  []int
	started bool
}

func (s *sheetWriter) write(w io.Writer, head, tail []byte) error {
	const bufferBytes = 512 << 10
	if s.table.Header {
		titles := make([]Cell, len(s.table.Columns))
		for i, c := range s.table.Columns {
			titles[i].Text = c.Title
		}
		if err := s.addRow(titles); err != nil {
			return err
		}
	}
	for cells, err := range s.table.Rows {
		if err == nil {
			err = s.addRow(cells)
		}
		if err == nil && len(s.buffer) >= bufferBytes {
			err = s.flush(w, head)
		}
		if err != nil {
			return err
		}
	}
	s.buffer = append(append(s.buffer, "</sheetData>"...), tail...)
	return s.flush(w, head)
}

func (s *sheetWriter) flush(w io.Writer, head []byte) error {
	if !s.started {
		s.started = true
		if _, err := fmt.Fprintf(w, "%s%s<sheetData>", head, s.columnWidths()); err != nil {
			return err
		}
	}
	_, err := w.Write(s.buffer)
	s.buffer = s.buffer[:0]
	return err
}

func (s *sheetWriter) columnWidths() string {
	const narrowest, widest, padding = 9, 60, 3
	if len(s.widths) == 0 {
		return ""
	}
	var cols strings.Builder
	for i, chars := range s.widths {
		width := cmp.Or(s.column(i).Width, float64(min(max(chars+padding, narrowest), widest)))
		fmt.Fprintf(&cols, `<col min="%d" max="%[1]d" width="%g" customWidth="1"/>`, i+1, width)
	}
	return "<cols>" + cols.String() + "</cols>"
}

func (s *sheetWriter) column(i int) Column {
	if i < len(s.table.Columns) {
		return s.table.Columns[i]
	}
	return Column{}
}

func (s *sheetWriter) addRow(cells []Cell) error {
	if s.row++; s.row > MaxRows || len(cells) > MaxColumns {
		return fault.New(fault.Limit, "sheet %s exceeds Excel's limit of %d rows and %d columns; split it into several sheets",
			fault.Quote(s.name), MaxRows, MaxColumns)
	}
	for i := len(s.letters); i < len(cells); i++ {
		s.letters, s.widths = append(s.letters, ColumnName(i)), append(s.widths, 0)
	}
	row := strconv.Itoa(s.row)
	s.add(`<row r="`, row, `">`)
	for i, cell := range cells {
		if cell.Text == "" {
			continue
		}
		s.add(`<c r="`, s.letters[i], row)
		if err := s.addValue(i, cell); err != nil {
			return err
		}
	}
	s.add("</row>")
	return nil
}

// addValue completes a cell element that ends after the reference.
func (s *sheetWriter) addValue(i int, cell Cell) error {
	styles := s.styles.byFormat
	if s.table.IsBold != nil && s.table.IsBold() {
		styles = s.styles.bold
	}
	column, textStyle := s.column(i), styles[textFormat]
	if s.table.Header && s.row == 1 {
		column, textStyle = Column{}, s.styles.header
	}
	if cell.Kind == Boolean && column.Type != AsText {
		value := "0"
		if isTrue(cell.Text) {
			value = "1"
		}
		s.add(`" t="b"><v>`, value, "</v></c>")
		return nil
	}
	if value, format, ok := numeric(cell, column.Type, s.table.Comma); ok {
		format = cmp.Or(column.Format, format)
		s.add(`" s="`, strconv.Itoa(styles[format]), `"><v>`, value, "</v></c>")
		// A number that does not fit is shown as ###, so allow for grouping and symbols.
		s.widths[i] = max(s.widths[i], len(format), min(len(cell.Text), len(dateTimeFormat))+len(column.Format)/2)
		return nil
	}
	text := cell.Text
	if len(shorten(text, MaxCellChars)) < len(text) {
		if !s.table.Truncate {
			return fault.New(CodeValue, "cell %s of sheet %s exceeds Excel's limit of %d characters; shorten it or set the truncate option",
				cellName(i, s.row), fault.Quote(s.name), MaxCellChars)
		}
		text = shorten(text, MaxCellChars-1) + "…"
	}
	if !s.started {
		s.widths[i] = max(s.widths[i], (utf8.RuneCountInString(text)+len(text))/2) // CJK characters count twice
	}
	s.add(`" s="`, strconv.Itoa(textStyle), `" t="inlineStr"><is><t xml:space="preserve">`)
	s.buffer = appendEscaped(s.buffer, text)
	s.add("</t></is></c>")
	return nil
}

func (s *sheetWriter) add(texts ...string) {
	for _, text := range texts {
		s.buffer = append(s.buffer, text...)
	}
}

// appendEscaped is the inverse of XML decoding followed by unescape.
func appendEscaped(out []byte, text string) []byte {
	for i, r := range text {
		switch {
		case r == '<':
			out = append(out, "&lt;"...)
		case r == '>':
			out = append(out, "&gt;"...)
		case r == '&':
			out = append(out, "&amp;"...)
		case r == '\r':
			out = append(out, "&#13;"...)
		case !isXMLChar(r), r == '_' && startsEscape(text[i:]):
			out = fmt.Appendf(out, "_x%04X_", r)
		default:
			out = utf8.AppendRune(out, r)
		}
	}
	return out
}

// startsEscape ignores the closing underscore, which the next character's escape could supply.
func startsEscape(text string) bool {
	return len(text) > len("_x0000") && text[1] == 'x' && strings.Trim(text[2:6], "0123456789abcdefABCDEF") == ""
}

func isXMLChar(r rune) bool {
	if r < ' ' {
		return r == '\t' || r == '\n' || r == '\r'
	}
	return r != 0xFFFE && r != 0xFFFF
}
