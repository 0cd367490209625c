package payload

import (
	"bytes"

	"signalbox.internal/node/internal/payload/archive"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/xmlmap"
)

// The peak memory of decoding, validating and passing on a body, in bytes.
const (
	perByte    = 5   // of text: its string, the growing JSON, and the copies of the validator and the engine
	perRow     = 160 // of a table
	perField   = 64
	perXMLMark = 200 // a tag or an attribute, in the document's tree and in the mapped value

	sheetBuffers = 128 << 10 // of a sheet's reader, for any workbook
	sheetMost    = 24 << 20  // with a full string table
)

// tableSize describes the decoded records of a body.
type tableSize struct {
	rows, fields int64
	text, names  int64 // bytes of all values, and of the names that each row repeats
}

func (s *tableSize) add(record records.Record) {
	s.rows++
	field := func(name string, value any) {
		text, _ := value.(string)
		s.fields, s.text, s.names = s.fields+1, s.text+int64(len(text)), s.names+int64(len(name))
	}
	switch v := record.Value.(type) {
	case *library.Object:
		for name, value := range v.All() {
			field(name, value)
		}
	case []any:
		for _, value := range v {
			field("", value)
		}
	default:
		field("", record.Raw)
	}
}

func (r *Rules) tableMemory(s tableSize) int64 {
	return perByte*min(s.text+s.names, int64(r.maxInput())) + perRow*min(s.rows, mostCells) + perField*min(s.fields, mostCells)
}

// Memory estimates the peak memory of a call with this body, by what the body expands to. It
// returns 0 for formats whose memory is proportional to their size.
//
// A workbook is measured by reading it without retaining its rows, which itself needs
// [ScanMemory]. An error is the one that [Rules.Input] would return.
func (r *Rules) Memory(body []byte, m Media) (int64, error) {
	switch f := r.formatOfBody(body, m); {
	case f.Workbook != nil:
		return r.sheetMemory(f, body, m)
	case f.Memory != nil:
		return f.Memory(r, body), nil
	}
	return 0, nil
}

// count returns how many bytes of a body are one of marks.
func count(body []byte, marks string) (n int64) {
	for i := range len(marks) {
		n += int64(bytes.Count(body, []byte{marks[i]}))
	}
	return n
}

// linesOf measures a text that has one record per line.
func linesOf(body []byte) tableSize {
	return tableSize{text: int64(len(body)), rows: 1 + max(count(body, "\n"), count(body, "\r"))}
}

// formMemory counts each field as a row: it has a name, a value and an index entry.
func (r *Rules) formMemory(body []byte) int64 {
	return r.tableMemory(tableSize{text: int64(len(body)), rows: count(body, "&")})
}

func (r *Rules) linesMemory(body []byte) int64 { return r.tableMemory(linesOf(body)) }

func (r *Rules) csvMemory(body []byte) int64 {
	size := linesOf(body)
	size.fields, size.names = size.rows+count(body, ",;\t|"), size.rows*longestLine(body, r.csv.Skip+3) // sep= and #TYPE can precede the header
	return r.tableMemory(size)
}

func (r *Rules) fixedMemory(body []byte) int64 {
	size := linesOf(body)
	if r.records.RecordLength > 0 {
		size.rows = size.text / int64(r.records.RecordLength)
	}
	for _, c := range r.records.Columns {
		size.fields, size.names = size.fields+size.rows, size.names+size.rows*int64(len(c.Name))
	}
	return r.tableMemory(size)
}

// ediMemory assumes short segments and values, because each interchange declares its own separators.
func (r *Rules) ediMemory(body []byte) int64 {
	size := int64(len(body))
	return r.tableMemory(tableSize{text: size, rows: size / 16, fields: size / 4, names: 2 * size})
}

func (r *Rules) sheetMemory(f *Format, body []byte, m Media) (int64, error) {
	reader, release, err := r.openList(f, body, m)
	if err != nil {
		return 0, err
	}
	defer release()
	size, err := r.scan(reader, func(records.Record) {})
	return ScanMemory(body, m) + r.tableMemory(size), err
}

// ScanMemory returns the memory that [Rules.Memory] needs for a body.
func ScanMemory(body []byte, m Media) int64 {
	if FormatOf(m.Kind).Workbook == nil {
		return 0
	}
	entries, _ := archive.OpenZip(bytes.NewReader(body), int64(len(body)), archive.Limits{MaxBytes: maxSheetBytes}) // reading reports the error
	var expanded int64
	for _, e := range entries {
		expanded += e.Size
	}
	return int64(len(body)) + min(sheetBuffers+3*expanded, sheetMost)
}

// XMLMemory is [Rules.Memory] for an XML document, such as a SOAP envelope.
func XMLMemory(document []byte) int64 {
	marks := bytes.Count(document, []byte("<")) + bytes.Count(document, []byte("="))
	return perByte*int64(len(document)) + perXMLMark*int64(min(marks, 2*xmlmap.MaxNodes))
}

// longestLine returns the length of the longest of the first n lines that are not blank.
func longestLine(text []byte, n int) (longest int64) {
	for ; n > 0 && len(text) > 0; n-- {
		text = bytes.TrimLeft(text, " \r\n\x00")
		end := bytes.IndexAny(text, "\r\n")
		if end < 0 {
			end = len(text)
		}
		longest, text = max(longest, int64(end)), text[end:]
	}
	return longest
}
