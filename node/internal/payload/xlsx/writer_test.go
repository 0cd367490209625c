package xlsx

import (
	"bytes"
	"cmp"
	"io"
	"iter"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/library/fault"
)

func rowsOf(rows ...[]Cell) iter.Seq2[[]Cell, error] {
	return func(yield func([]Cell, error) bool) {
		for _, row := range rows {
			if !yield(row, nil) {
				return
			}
		}
	}
}

// written returns the workbook, and the same as excelize reads it.
func written(t *testing.T, tables ...Table) ([]byte, *excelize.File) {
	t.Helper()
	var file bytes.Buffer
	must(t, Write(&file, tables))
	book, err := excelize.OpenReader(bytes.NewReader(file.Bytes()))
	must(t, err)
	t.Cleanup(func() { _ = book.Close() })
	return file.Bytes(), book
}

func TestWrittenCells(t *testing.T) {
	number, date := Column{Type: AsNumber}, Column{Type: AsDate}
	for _, c := range []struct {
		in     Cell
		column Column
		comma  bool
		kind   Kind
		shown  string // empty: the input
	}{
		{in: Cell{Text: `=HYPERLINK("http://example.com")`}},
		{in: Cell{Text: "=1+2"}, column: number},
		{in: Cell{Text: "00123"}},
		{in: Cell{Text: " <a> & b\r\n\x00_x0041_ "}},
		{in: Cell{"19.9", Number}, kind: Number},
		{in: Cell{"0.30000000000000004", Number}, kind: Number, shown: "0.3"},
		{in: Cell{"4006381333931", Number}, kind: Number},
		{in: Cell{"1234567890123456", Number}},
		{in: Cell{"12345678901234567.89", Number}},
		{in: Cell{"1e999", Number}},
		{in: Cell{"7", Number}, column: Column{Type: AsText}},
		{in: Cell{"true", Boolean}, kind: Boolean, shown: "TRUE"},
		{in: Cell{Text: "-19.90"}, column: number, kind: Number},
		{in: Cell{Text: "19,90"}, column: number, comma: true, kind: Number, shown: "19.90"},
		{in: Cell{Text: "1.23"}, column: number, comma: true},
		{in: Cell{Text: "1.249,50"}, column: number, comma: true, kind: Number, shown: "1249.50"},
		{in: Cell{Text: "1,234"}, column: number},
		{in: Cell{Text: "1234567890.1234567"}, column: number},
		{in: Cell{Text: "1234.5"}, column: Column{Type: AsNumber, Format: "#,##0.00"}, kind: Number, shown: "1,234.50"},
		{in: Cell{Text: "2026-01-31"}, column: date, kind: Date},
		{in: Cell{Text: "2026-01-31T23:30:00-05:00"}, column: date, kind: Date, shown: "2026-01-31 23:30:00"},
		{in: Cell{Text: "2026-01-31 08:30:00.25+01"}, column: date, kind: Date, shown: "2026-01-31 08:30:00"},
		{in: Cell{Text: "08:30"}, column: date, kind: Date, shown: "08:30:00"},
		{in: Cell{Text: "2026-01-31"}, column: Column{Type: AsDate, Format: "dd.mm.yyyy"}, kind: Date, shown: "31.01.2026"},
		{in: Cell{Text: "2026-02-30"}, column: date},
		{in: Cell{Text: "1899-12-31"}, column: date},
	} {
		t.Run(c.in.Text, func(t *testing.T) {
			file, book := written(t, Table{Columns: []Column{c.column}, Comma: c.comma, Rows: rowsOf([]Cell{c.in})})
			shown, err := book.GetCellValue("Sheet1", "A1")
			formula, formulaErr := book.GetCellFormula("Sheet1", "A1")
			rows, readErr := readAll(file, Options{})
			must(t, err, formulaErr, readErr)
			if want := cmp.Or(c.shown, c.in.Text); shown != want || formula != "" || rows[1][0].Kind != c.kind {
				t.Errorf("got %q of kind %d and formula %q, want %q of kind %d", shown, rows[1][0].Kind, formula, want, c.kind)
			}
		})
	}
}

func TestHeaderAndWidths(t *testing.T) {
	_, book := written(t, Table{
		Header: true, Columns: []Column{{Title: "2026", Type: AsNumber}, {Title: "name"}, {Title: "fixed", Width: 30}},
		Rows: rowsOf([]Cell{{Text: "1"}, {Text: strings.Repeat("x", 20)}, {}, {Text: strings.Repeat("x", 500)}}),
	})
	var widths []float64
	for i := range 4 {
		width, _ := book.GetColWidth("Sheet1", ColumnName(i))
		widths = append(widths, width)
	}
	if want := []float64{9, 23, 30, 60}; !slices.Equal(widths, want) {
		t.Errorf("got widths %v, want %v", widths, want)
	}
	id, _ := book.GetCellStyle("Sheet1", "A1")
	style, err := book.GetStyle(id)
	panes, panesErr := book.GetPanes("Sheet1")
	must(t, err, panesErr)
	if !style.Font.Bold || !panes.Freeze {
		t.Errorf("the header has bold=%t and frozen=%t, want both", style.Font.Bold, panes.Freeze)
	}
}

func TestSheetNames(t *testing.T) {
	long := strings.Repeat("ä", 30)
	var tables []Table
	for _, name := range []string{"Sheet2", "", "'Q1/Q2: [a]\x00'", "HISTORY", long + "😀", long + "😀", "R&D <1>"} {
		tables = append(tables, Table{Name: name, Rows: rowsOf([]Cell{{Text: "in " + name}})})
	}
	file, book := written(t, tables...)
	want := []string{"Sheet2", "Sheet2 (2)", "Q1_Q2_ _a__", "HISTORY (2)", long, long[:54] + " (2)", "R&D <1>"}
	if got := book.GetSheetList(); !slices.Equal(got, want) {
		t.Fatalf("got %q, want %q", got, want)
	}
	for i, name := range want {
		wantRows(t, file, Options{Sheet: name}, map[int][]Cell{1: {{Text: "in " + tables[i].Name}}})
	}
}

func TestWriteLimits(t *testing.T) {
	full := strings.Repeat("é", MaxCellChars)
	overlong := Table{Rows: rowsOf([]Cell{{Text: full}, {Text: full + "x"}})}
	wantError(t, Write(io.Discard, []Table{overlong}), CodeValue, "cell B1")
	overlong.Truncate = true
	file, _ := written(t, overlong)
	wantRows(t, file, Options{}, map[int][]Cell{1: {{Text: full}, {Text: full[2:] + "…"}}})

	wantError(t, Write(io.Discard, []Table{{Rows: rowsOf(make([]Cell, MaxColumns+1))}}), fault.Limit, "16384 columns")
	wantError(t, Write(io.Discard, nil), fault.Limit, "between 1 and")
	last := sheetWriter{row: MaxRows - 1}
	must(t, last.addRow(nil))
	wantError(t, last.addRow(nil), fault.Limit, "1048576 rows")
}

func TestTextRoundTrip(t *testing.T) {
	random := testkit.Rand(t)
	pieces := []string{"_", "_x", "_x0041", "005F", "\x01", "\r", "\n", "\t", " ", "<", "&amp;", "]]>", "=", "😀", "\uffff", "\ufeff", "1"}
	var rows [][]Cell
	want := map[int][]Cell{}
	for row := 1; row <= 2000; row++ {
		var text strings.Builder
		for range 1 + random.IntN(6) {
			text.WriteString(pieces[random.IntN(len(pieces))])
		}
		want[row] = []Cell{{Text: text.String()}}
		rows = append(rows, want[row])
	}
	file, _ := written(t, Table{Rows: rowsOf(rows...)})
	wantRows(t, file, Options{}, want)
}
