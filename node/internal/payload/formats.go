package payload

import (
	"path"
	"slices"
	"strings"

	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/library/edi"
	"signalbox.internal/node/library/shape"
)

// The values of a channel's body setting.
const (
	Auto    = "auto"
	JSON    = "json"
	XML     = "xml"
	Form    = "form"
	CSV     = "csv"
	Text    = "text"
	Binary  = "binary"
	JSONL   = "jsonl"
	Lines   = "lines"
	Fixed   = "fixed"
	XLSX    = "xlsx"
	Blob    = "blob"
	SOAP    = "soap" // converted by package soap
	HL7     = "hl7"
	EDIFACT = edi.EDIFACT
	X12     = edi.X12
	MCP     = "mcp" // handled by package traffic/mcp
	None    = "none"
)

// Format describes one value of a channel's body setting.
type Format struct {
	// Format has the name, the file extensions, and the reader that file.batch requires.
	records.Format

	// Types are the advertised media types, the usual one first. application/*+x matches a suffix.
	Types    []string
	Synonyms []string // also identify the format
	Aliases  []string // are accepted only by a channel that is set to the format
	// AnyType means that the media type is ignored, so body=auto does not detect the format.
	AnyType bool

	// Parse decodes a whole body. If it is nil, the body becomes the array of its records.
	Parse func(r *Rules, body []byte, m Media) (any, error)
	// Complete, if set, adds the values that the format cannot express, such as empty lists.
	Complete func(s *shape.Shape, value any)
	// Memory implements [Rules.Memory]. Nil means that it is proportional to the body's size.
	Memory func(r *Rules, body []byte) int64
	// Exceeds, if set, reports whether the start of a body may exceed a limit; see [Rules.Peek].
	Exceeds func(start []byte) bool

	Schema Schema

	Verbatim bool // the body is the service's input already
	Scalar   bool // the body becomes one string, even if it is empty
	Typed    bool // strings are not converted to the types of the input schema
	Binary   bool // the body is not text
	Columns  bool // all records have the same fields
	Object   bool // the input can be an object, into which parameters are merged
	Unparsed bool // services that parse their own input receive the body unchanged
}

// Schema says how OpenAPI describes a body.
type Schema int

// The schemas of bodies.
const (
	SchemaAny    Schema = iota // no schema
	SchemaInput                // the service's input schema
	SchemaFields               // the same, if it has no nested objects
	SchemaXML                  // the input's only property, as the root element
	SchemaText                 // a string
	SchemaBinary               // a binary string
)

// Formats is read-only. It is searched in order, so the most frequent format is first.
var Formats = []*Format{
	{
		Format: records.Format{Name: JSON, Extensions: []string{".json"}, Read: records.ReadArray},
		Types:  []string{"application/json", "application/*+json"}, Synonyms: []string{"text/json"},
		Schema: SchemaInput, Verbatim: true, Typed: true, Object: true, Unparsed: true,
	},
	{Format: records.Format{Name: Auto}, Object: true},
	{
		Format: records.Format{Name: XML, Extensions: []string{".xml"}, Read: records.ReadXML},
		Types:  []string{"application/xml", "text/xml", "application/*+xml"},
		Parse:  (*Rules).readXML, Complete: func(s *shape.Shape, value any) { s.Complete(value, false) },
		Memory: func(_ *Rules, body []byte) int64 { return XMLMemory(body) }, Exceeds: xmlExceeds,
		Schema: SchemaXML, Object: true, Unparsed: true,
	},
	{
		Format: records.Format{Name: Form}, Types: []string{"application/x-www-form-urlencoded"},
		Parse: readForm, Complete: func(s *shape.Shape, value any) { s.Complete(value, true) }, Memory: (*Rules).formMemory,
		Schema: SchemaFields, Object: true,
	},
	{
		Format: records.Format{Name: CSV, Extensions: []string{".csv", ".tsv"}, Read: records.ReadCSV},
		Types:  []string{"text/csv"}, Synonyms: []string{"application/csv", "text/tab-separated-values"},
		Aliases: []string{"application/vnd.ms-excel", "text/plain", "text/x-csv", "text/comma-separated-values"},
		Parse:   (*Rules).readCSV, Memory: (*Rules).csvMemory, Exceeds: csvExceeds,
		Schema: SchemaText, Columns: true, Unparsed: true,
	},
	{
		Format: records.Format{Name: Text, Extensions: []string{".txt"}}, Types: []string{"text/plain"}, AnyType: true,
		Parse: readText, Schema: SchemaText, Scalar: true, Unparsed: true,
	},
	{
		Format: records.Format{Name: Binary}, AnyType: true,
		Parse: readBinary, Scalar: true, Typed: true, Binary: true, Unparsed: true,
	},
	{
		Format: records.Format{Name: JSONL, Extensions: []string{".jsonl", ".ndjson"}, Read: records.ReadJSONLines},
		Types:  []string{"application/x-ndjson"}, AnyType: true,
		Memory: (*Rules).linesMemory, Schema: SchemaText, Typed: true,
	},
	{
		Format: records.Format{Name: Lines, Read: records.ReadLines}, Types: []string{"text/plain"}, AnyType: true,
		Memory: (*Rules).linesMemory, Schema: SchemaText,
	},
	{
		Format: records.Format{Name: Fixed, Read: records.ReadFixed}, Types: []string{"text/plain"}, AnyType: true,
		Memory: (*Rules).fixedMemory, Schema: SchemaText, Columns: true,
	},
	{
		Format: records.Format{Name: XLSX, Extensions: []string{".xlsx", ".xlsm"}, Related: []string{".xls", ".xlsb", ".ods"}, Workbook: records.NewSheet},
		Types:  []string{"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"}, AnyType: true,
		Schema: SchemaBinary, Binary: true, Columns: true,
	},
	{
		Format: records.Format{Name: HL7, Read: records.ReadHL7, Verify: records.VerifyHL7}, Types: []string{"x-application/hl7-v2+er7"}, AnyType: true,
		Parse: readHL7, Memory: (*Rules).hl7Memory, Schema: SchemaText, Typed: true,
	},
	{Format: records.EDI(EDIFACT), Types: []string{"application/edifact"}, AnyType: true, Memory: (*Rules).ediMemory, Schema: SchemaText, Typed: true},
	{Format: records.EDI(X12), Types: []string{"application/edi-x12"}, AnyType: true, Memory: (*Rules).ediMemory, Schema: SchemaText, Typed: true},
	{Format: records.Format{Name: SOAP}, Types: []string{"text/xml", "application/soap+xml", "multipart/related"}},
	{Format: records.Format{Name: MCP}},
	{Format: records.Format{Name: Blob}},
	{Format: records.Format{Name: None}, AnyType: true, Object: true},
}

var unknownFormat Format

// FormatOf returns the format of a body setting or a [Media.Kind]. Its Name is empty if there is none.
func FormatOf(name string) *Format {
	for _, f := range Formats {
		if f.Name == name {
			return f
		}
	}
	return &unknownFormat
}

// Detected reports whether body=auto selects the format by its media type.
func (f *Format) Detected() bool { return !f.AnyType && (f.Parse != nil || f.HasRecords()) }

// Plain reports whether a body is not decoded to a tree, so its input is at least as long.
func (f *Format) Plain() bool { return f.Verbatim || f.Scalar }

// Candidates returns the formats that a channel accepts, by its body setting.
func Candidates(setting string) []*Format {
	if setting != Auto {
		return []*Format{FormatOf(setting)}
	}
	return slices.DeleteFunc(slices.Clone(Formats), func(f *Format) bool { return !f.Detected() })
}

// RecordFormats returns the formats that can be read one record at a time.
func RecordFormats() (list []records.Format) {
	for _, f := range Formats {
		if f.HasRecords() {
			list = append(list, f.Format)
		}
	}
	return list
}

// TypeOfFile returns the media type of a file, by the channel's body setting or else by its name.
// It is empty for a list of records that the setting alone identifies, and for an unknown format.
func TypeOfFile(name, setting string) string {
	f := FormatOf(setting)
	if setting == Auto {
		extension := strings.ToLower(path.Ext(name))
		for _, f := range Formats {
			if slices.Contains(f.Extensions, extension) || slices.Contains(f.Related, extension) {
				if f.Workbook != nil {
					return f.Types[0]
				}
				return TypeOfFile(name, f.Name)
			}
		}
	}
	if len(f.Types) == 0 || f.AnyType && f.Parse == nil {
		return ""
	}
	return f.Types[0]
}
