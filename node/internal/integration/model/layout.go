package model

import (
	"slices"
	"strings"
)

// Line is one kind of line in a file with several. In EDI, it is a segment that starts a loop, and in a workbook a kind
// of row.
type Line struct {
	Name    string   `json:"name"`
	Starts  string   `json:"starts,omitempty"` // its prefix, or its first cell; the columns follow it
	Under   string   `json:"under,omitempty"`  // the earlier line to which it belongs
	Once    bool     `json:"once,omitempty"`   // exactly one per file or parent, at its listed place
	Bold    bool     `json:"bold,omitempty"`   // in a workbook
	PadTo   int      `json:"pad_to,omitempty"` // it follows all others, until their number is a multiple of this
	Columns []Column `json:"columns,omitempty"`
}

// Column is a part of a [Line]. One without a name is filler.
type Column struct {
	Name  string `json:"name,omitempty"`
	Width int    `json:"width,omitempty"` // of fixed-width text

	Decimals *int   `json:"decimals,omitempty"` // the implied decimal places of a number
	Sign     string `json:"sign,omitempty"`     // leading (the default; only a minus is written), trailing or none

	Align string `json:"align,omitempty"` // left or right; default: right for a number
	Fill  string `json:"fill,omitempty"`  // one character; default: 0 before a number, and otherwise a space

	Total *LineTotal `json:"total,omitempty"`
}

// LineTotal is a value that is computed when writing, and verified when reading.
type LineTotal struct {
	Op string `json:"op"` // count, sum, or blocks of [Line.PadTo] lines
	// From has the lines to count, by default all, or the columns to add as LINE.COLUMN.
	From []string `json:"from,omitempty"`

	By       string   `json:"by,omitempty"`       // a column of those lines that has a code, such as for debit or credit
	Include  []string `json:"include,omitempty"`  // the codes that are added; default: all that are not subtracted
	Subtract []string `json:"subtract,omitempty"` // the codes that are subtracted

	LastDigits     bool `json:"last_digits,omitempty"`      // it omits the leading digits that do not fit, as a hash total does
	SkipCheckDigit bool `json:"skip_check_digit,omitempty"` // it adds each number without its last digit
}

// LineExample has what a sample shows of one [Line].
type LineExample struct {
	Count int      `json:"count"`           // of the sample's lines that have its prefix
	Texts []string `json:"texts"`           // the first few
	Cells []string `json:"cells,omitempty"` // of the first, by column
}

// ParentField has the fields around a record: those of the enclosing element, line, envelope or document.
const ParentField = "$parent"

// WithoutTag returns the path into an EDI message without the segment that its value names, as QTY-1.2 does.
func (p Path) WithoutTag() Path {
	for i := 1; i < len(p); i++ {
		if !p[i-1].List && strings.HasPrefix(p[i].Name, p[i-1].Name+"-") {
			return slices.Concat(p[:i-1], p[i:])
		}
	}
	return p
}

// ParentDepth returns how many times a path starts with $parent.
func (p Path) ParentDepth() (n int) {
	for n < len(p) && p[n].Name == ParentField {
		n++
	}
	return n
}

// RecordsSetting returns the location and the value of the setting that has the path of the records.
func (s Source) RecordsSetting() (at, path string) {
	if s.Request != nil {
		return "source.request.records", s.Request.Records
	}
	return "source.records", s.Records
}
