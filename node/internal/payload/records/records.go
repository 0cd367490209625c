// Package records reads the records of a file one at a time, in bounded memory: CSV, JSON Lines,
// a JSON array, repeated XML elements, fixed-width text, plain lines, HL7, EDI and xlsx, also inside
// gzip or zip.
//
// It does not convert or validate values; package payload does that.
package records

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/hl7"
	"signalbox.internal/odb"
)

// MaxRecord is the largest record that any channel accepts, in bytes.
const MaxRecord = 16 << 20

// ErrTooLarge is wrapped by the errors of a record or file that exceeds a limit.
var ErrTooLarge = errors.New("too large")

// Record is one row, line, JSON value or XML element.
type Record struct {
	Part *hl7.Part // nil unless it is an HL7 message

	Line int    // where it starts, from 1; the row number in a sheet
	Raw  string // its text in the file
	// Value is a *library.Object, *TextRow, []any, []string, string, hl7.Message or [JSONText]; nil if Err is set.
	Value any
	Err   error // why the record cannot be read; the records after it can

	// Identity is set by a reader of another package, whose Value is ready for use. It is equal for equal records.
	Identity string

	Message int // the number of an HL7 message in its document, from 1

	Delimiter rune // of a CSV table
}

// JSONText is valid JSON. Unlike a json.RawMessage, it shares the memory of [Record.Raw].
type JSONText string

// MarshalJSON implements json.Marshaler.
func (t JSONText) MarshalJSON() ([]byte, error) { return []byte(t), nil }

// Reader yields the records of one document.
type Reader interface {
	// Next returns io.EOF after the last record. Any other error ends the document too.
	Next() (Record, error)
}

// Table is a [Reader] of rows below a header.
type Table interface {
	// Columns returns the names in the header, once it has been read.
	Columns() []string
}

// Options describe a document.
type Options struct {
	ExactHL7 bool // HL7 messages have their layout

	Formats   []Format           // all that are known
	Format    string             // the name of one; empty means that file names decide
	Charset   string             // applies unless the document declares its own
	CSV       library.CSVOptions // Skip and NoHeader apply to sheets too, and Skip to lines
	XML       library.XMLOptions
	Path      string // the repeated XML element, or the key of the JSON array; segments are separated by /
	Sheet     string
	Columns   []odb.Column // of fixed-width text
	MaxRecord int          // in bytes; at most MaxRecord

	RecordLength  int  // of fixed-width text; 0 means that each line is a record
	BytePositions bool // Columns and RecordLength count the bytes of the file instead of characters

	MaxSheet     int64  // uncompressed size of a workbook; 0 means the default
	DecimalComma bool   // number cells are written with a comma, like the channel's texts
	RejectErrors bool   // a row with an error cell such as #N/A is a bad record
	TempDir      string // for the string table of a large workbook

	Outline *Outline // is filled by the readers of JSON arrays and XML; can be nil
	// Ignore, if set, selects by their text the lines, JSON objects and XML records that need no value. They are then not
	// validated either. It gets no XML record with a comment or a processing instruction.
	Ignore func(raw string) bool
	// RowsInUse, if set, is the number of the latest [TextRow] values that remain valid. Their texts always do.
	RowsInUse int

	textRows bool // see [File.UseTextRows]
}

func (o Options) limit() int { return min(cmp.Or(o.MaxRecord, MaxRecord), MaxRecord) }

// limitError is an error that wraps ErrTooLarge without repeating its text.
type limitError string

func (e limitError) Error() string { return string(e) }

// Unwrap returns [ErrTooLarge].
func (limitError) Unwrap() error { return ErrTooLarge }

func recordTooLarge(line, limit int, advice string) error {
	if advice == "" && limit < MaxRecord {
		advice = "; raise max_body, or check the channel's body setting"
	}
	return limitError(fmt.Sprintf("line %d: the record is larger than the limit of %d bytes%s", line, limit, advice))
}

var errEncoding = errors.New("the text is not valid in its character set; set file.charset, for example to windows-1252")

// checkEncoding marks a record whose text was not decoded correctly.
func (r *Record) checkEncoding() {
	if !utf8.ValidString(r.Raw) {
		*r = Record{Line: r.Line, Raw: strings.ToValidUTF8(r.Raw, "\uFFFD"), Err: errEncoding, Delimiter: r.Delimiter}
	}
}

// Reason returns the text of an error without the code that library errors start with.
func Reason(err error) string {
	if e, ok := errors.AsType[*library.Error](err); ok {
		return strings.Replace(err.Error(), e.Code+": ", "", 1)
	}
	return err.Error()
}
