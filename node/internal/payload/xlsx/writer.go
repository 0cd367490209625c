package xlsx

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"slices"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/xuri/excelize/v2"

	"signalbox.internal/node/library/fault"
)

// MediaType is the media type of an xlsx file.
const MediaType = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"

// Limits of Write.
const (
	MaxSheets  = 1000
	MaxFormats = 200 // distinct values of Column.Format; Excel loads little more
)

// Table is the content of one sheet.
type Table struct {
	Name     string // adjusted to Excel's rules; empty selects Sheet1, Sheet2 and so on
	Columns  []Column
	Header   bool // write the titles as a bold, frozen first row
	Comma    bool // text in number columns has a decimal comma
	Truncate bool // shorten text to MaxCellChars instead of failing

	// Rows is iterated once. A row may be longer or shorter than Columns.
	Rows iter.Seq2[[]Cell, error]
	// IsBold, if set, reports whether the latest of Rows is bold.
	IsBold func() bool
}

// Column describes how the values of a column are written.
type Column struct {
	Title  string
	Type   Type
	Format string  // an Excel number format for numbers and dates, such as #,##0.00
	Width  float64 // in characters; zero fits the first rows
}

// Type selects a conversion. A value that it cannot convert exactly stays as it is.
type Type string

// The column types.
const (
	AsIs     Type = ""
	AsText   Type = "text"
	AsNumber Type = "number" // from text such as -19.90
	AsDate   Type = "date"   // from an ISO 8601 date, time or both; an offset is ignored
)

// Write writes a workbook to w. It never writes a formula.
//
// excelize builds the workbook with empty sheets, and the rows are inserted while that is
// copied to w. Its StreamWriter would retain up to 32 MB of memory for each sheet.
func Write(w io.Writer, tables []Table) error {
	if err := CheckSheetCount(len(tables)); err != nil {
		return err
	}
	book := excelize.NewFile()
	defer book.Close() //nolint:errcheck // a new workbook has no temporary files
	styles, err := addStyles(book, tables)
	if err != nil {
		return err
	}
	sheets := map[string]*sheetWriter{}
	for i, name := range sheetNames(tables) {
		if err := addSheet(book, i, name, tables[i].Header); err != nil {
			return fmt.Errorf("add sheet %s: %w", name, err)
		}
		sheets[fmt.Sprintf("xl/worksheets/sheet%d.xml", i+1)] = &sheetWriter{table: tables[i], name: name, styles: styles}
	}
	empty, err := book.WriteToBuffer()
	if err != nil {
		return fmt.Errorf("build the workbook: %w", err)
	}
	return fill(w, empty.Bytes(), sheets)
}

// CheckSheetCount lets a caller fail before it prepares too many tables.
func CheckSheetCount(n int) error {
	if n == 0 || n > MaxSheets {
		return fault.New(fault.Limit, "a workbook must have between 1 and %d sheets, not %d", MaxSheets, n)
	}
	return nil
}

func addSheet(book *excelize.File, index int, name string, header bool) (err error) {
	if index == 0 {
		err = book.SetSheetName(book.GetSheetName(0), name)
	} else {
		_, err = book.NewSheet(name)
	}
	if err == nil && header {
		err = book.SetPanes(name, &excelize.Panes{Freeze: true, YSplit: 1, TopLeftCell: "A2", ActivePane: "bottomLeft"})
	}
	// Some readers stop at the declared dimension, which is optional and not yet known.
	return errors.Join(err, book.SetSheetDimension(name, ""))
}

func fill(w io.Writer, empty []byte, sheets map[string]*sheetWriter) error {
	in, err := zip.NewReader(bytes.NewReader(empty), int64(len(empty)))
	if err != nil {
		return fmt.Errorf("build the workbook: %w", err)
	}
	out := zip.NewWriter(w)
	out.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) { return flate.NewWriter(w, flate.BestSpeed) })
	for _, file := range in.File {
		if sheet, ok := sheets[file.Name]; ok {
			delete(sheets, file.Name) // frees its buffer after use
			err = fillSheet(out, in, file.Name, sheet)
		} else {
			err = out.Copy(file)
		}
		if err != nil {
			return err
		}
	}
	return out.Close()
}

func fillSheet(out *zip.Writer, in fs.FS, name string, sheet *sheetWriter) error {
	empty, err := fs.ReadFile(in, name)
	head, tail, found := bytes.Cut(empty, []byte("<sheetData></sheetData>"))
	if err != nil || !found {
		return errors.Join(err, fmt.Errorf("build the workbook: %s has no empty sheetData element", name))
	}
	w, err := out.Create(name)
	if err != nil {
		return err
	}
	return sheet.write(w, head, tail)
}

// sheetNames returns names that Excel accepts: unique regardless of case, at most 31
// characters long, and without the characters that references use.
func sheetNames(tables []Table) []string {
	const maxLength = 31
	taken := map[string]bool{"history": true} // reserved by Excel
	names := make([]string, len(tables))
	for i, t := range tables {
		base := strings.Map(func(r rune) rune {
			if strings.ContainsRune(`[]:*?/\`, r) || unicode.IsControl(r) || !isXMLChar(r) {
				return '_'
			}
			return r
		}, t.Name)
		if base = strings.Trim(base, "' "); base == "" {
			base = fmt.Sprint("Sheet", i+1)
		}
		for n, suffix := 2, ""; names[i] == "" || taken[foldName(names[i])]; n++ {
			names[i] = strings.TrimRight(shorten(base, maxLength-len(suffix)), "' ") + suffix
			suffix = fmt.Sprintf(" (%d)", n)
		}
		taken[foldName(names[i])] = true
	}
	return names
}

// IsSheetName reports whether [Write] uses a name as it is.
func IsSheetName(name string) bool { return sheetNames([]Table{{Name: name}})[0] == name }

func foldName(name string) string { return strings.ToLower(strings.ToUpper(name)) }

// shorten returns the longest prefix of text that has at most limit UTF-16 code units.
func shorten(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	for i, r := range text {
		if limit -= utf16.RuneLen(r); limit < 0 {
			return text[:i]
		}
	}
	return text
}

// The number formats that Write chooses itself.
const (
	textFormat     = "@"
	dateFormat     = "yyyy-mm-dd"
	dateTimeFormat = "yyyy-mm-dd hh:mm:ss"
	timeFormat     = "hh:mm:ss"
	fixedFormat    = "0.0000000000" // its prefixes give 0 to 10 decimal places
)

type styles struct {
	header   int
	byFormat map[string]int // the empty format is style 0
	bold     map[string]int // likewise; nil unless a table needs it
}

func addStyles(book *excelize.File, tables []Table) (styles, error) {
	const builtinText, maxFormatLength = 49, 255
	formats := []string{dateFormat, dateTimeFormat, timeFormat, "0"}
	for n := len("0.0"); n <= len(fixedFormat); n++ {
		formats = append(formats, fixedFormat[:n])
	}
	limit := len(formats) + MaxFormats
	for _, t := range tables {
		for _, c := range t.Columns {
			if c.Format != "" && c.Format != textFormat && !slices.Contains(formats, c.Format) {
				formats = append(formats, c.Format)
			}
			if len(formats) > limit || len(c.Format) > maxFormatLength {
				return styles{}, fault.New(fault.Limit, "a workbook may have %d column formats of at most %d bytes each", MaxFormats, maxFormatLength)
			}
		}
	}
	var errs []error
	add := func(style excelize.Style) int {
		id, err := book.NewStyle(&style)
		errs = append(errs, err)
		return id
	}
	s := styles{byFormat: map[string]int{textFormat: add(excelize.Style{NumFmt: builtinText})}}
	bold := &excelize.Font{Bold: true, Family: "Calibri", Size: 11}
	s.header = add(excelize.Style{NumFmt: builtinText, Font: bold})
	for _, format := range formats {
		s.byFormat[format] = add(excelize.Style{CustomNumFmt: &format})
	}
	if slices.ContainsFunc(tables, func(t Table) bool { return t.IsBold != nil }) {
		s.bold = map[string]int{"": add(excelize.Style{Font: bold}), textFormat: s.header}
		for _, format := range formats {
			s.bold[format] = add(excelize.Style{CustomNumFmt: &format, Font: bold})
		}
	}
	return s, errors.Join(errs...)
}
