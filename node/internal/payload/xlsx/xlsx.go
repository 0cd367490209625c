// Package xlsx reads and writes Excel workbooks row by row, in bounded memory.
// It does not calculate formulas.
//
// Invalid input and exceeded limits are reported as a *fault.Error. Any other error
// comes from the caller's reader or writer, or from a temporary file.
package xlsx

import (
	"strconv"

	"signalbox.internal/node/library/fault"
)

// Error codes, in addition to fault.Limit and those of package archive.
const (
	CodeInvalid     = "xlsx.invalid"     // not a workbook, or damaged
	CodeUnsupported = "xlsx.unsupported" // another spreadsheet format, or encrypted
	CodeSheet       = "xlsx.sheet"       // no such sheet
	CodeValue       = "xlsx.value"       // a value cannot be written
)

// Limits of the file format.
const (
	MaxRows      = 1 << 20
	MaxColumns   = 1 << 14
	MaxCellChars = 1<<15 - 1 // UTF-16 code units
)

// Default limits of a Reader.
const (
	DefaultMaxBytes    = 4 << 30
	DefaultMaxCells    = 200_000_000
	DefaultMaxRowBytes = 16 << 20
)

// Kind is the type of a cell's value.
type Kind uint8

// The kinds of cells, with the form of their text.
const (
	Text    Kind = iota // also an empty cell, and a number whose format pads it with zeros
	Number              // -1234.5: a decimal point and no grouping
	Date                // ISO 8601 without a zone: 2026-01-31, 2026-01-31T08:30:00, 08:30:00 or PT36H0M0S
	Boolean             // true or false
	Error               // #DIV/0!, another of Excel's error values, or NotCalculated
)

// NotCalculated is the text of a formula cell that has no stored result.
const NotCalculated = "#NOT_CALCULATED"

// Cell is the value of one cell. The zero value is an empty cell.
type Cell struct {
	Text string
	Kind Kind
}

// ColumnName returns the letters of a zero-based column: A, B, … XFD.
func ColumnName(column int) string {
	name := ""
	for n := column + 1; n > 0; n = (n - 1) / 26 {
		name = string(rune('A'+(n-1)%26)) + name
	}
	return name
}

func cellName(column, row int) string { return ColumnName(column) + strconv.Itoa(row) }

func damaged(format string, args ...any) error {
	return fault.New(CodeInvalid, "the workbook is damaged: "+format+"; open it in a spreadsheet program and save it again", args...)
}
