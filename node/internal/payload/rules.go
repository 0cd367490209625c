package payload

import (
	"encoding/json"
	"fmt"
	"sync"
	"sync/atomic"

	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/shape"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/timezone"
)

// Rules are how the bodies of one channel are read. Any number of goroutines may use them.
type Rules struct {
	// TempDir holds the string table of a large workbook. Set it before the first use.
	TempDir string

	service    string
	notation   shape.Notation
	maxBody    int64
	minRecords int64
	framed     bool // each body is a frame of a connection
	csv        odb.CSVRules
	xml        library.XMLOptions
	records    records.Options
	shape      atomic.Pointer[schemaShape]
}

// schemaShape is the shape of a service's input, and the schema that it was read from.
type schemaShape struct {
	schema json.RawMessage
	of     *shape.Shape
	// record and semicolonRecord are the shape of an array's elements; see [Rules.Record].
	record, semicolonRecord *shape.Shape
	validator               func() *service.Validator // compiled on first use
}

// RulesOf reads the rules of a channel and tries those of XML, so that some which
// contradict each other show now.
func RulesOf(s *odb.ChannelSpec) (*Rules, error) {
	if FormatOf(s.Body).Name == "" {
		return nil, fmt.Errorf("body is %q, which this release does not support", s.Body)
	}
	dates, err := shape.ParseDateFormat(s.CSV.DateFormat)
	if err != nil {
		return nil, fmt.Errorf("invalid csv.date_format: %w", err)
	}
	r := &Rules{service: s.Service, maxBody: int64(s.MaxBody), csv: s.CSV, notation: shape.Notation{Decimal: s.CSV.DecimalMark(), Dates: dates}}
	if s.CSV.Zone != "" {
		if r.notation.Zone, err = timezone.Load(s.CSV.Zone); err != nil {
			return nil, fmt.Errorf("invalid csv.zone: %w", err)
		}
	}
	r.minRecords, r.framed = int64(s.File.MinRecords), s.Transport == "tcp"
	columns, err := odb.ParseColumns(s.File.Columns)
	if err != nil {
		return nil, fmt.Errorf("invalid file.columns: %w", err)
	}
	r.records = records.Options{
		ExactHL7: true, Formats: RecordFormats(), Charset: s.File.Charset, Path: s.File.Record, Sheet: s.File.Sheet, Columns: columns,
		MaxRecord: int(min(s.MaxBody, records.MaxRecord)), MaxSheet: int64(s.File.MaxSize), DecimalComma: r.notation.Decimal == ',',
		RecordLength: s.File.RecordLength, BytePositions: s.File.BytePositions, RejectErrors: s.CSV.RejectErrorCells,
	}
	if s.Body != Auto {
		r.records.Format = s.Body
	}
	most := max(10<<20, 2*int(s.MaxBody))
	r.xml = library.XMLOptions{Namespaces: Namespaces(s.XML), Strip: s.XML.Strip, Arrays: s.XML.Arrays, MaxBytes: most}
	if _, err := library.ParseXML([]byte("<x/>"), r.xml); err != nil {
		return nil, fmt.Errorf("invalid XML rules: %w", err)
	}
	return r, nil
}

// Namespaces returns the namespaces of the rules as the library takes them; nil for none.
func Namespaces(x odb.XMLRules) map[string]string {
	if len(x.Namespaces) == 0 {
		return nil
	}
	out := make(map[string]string, len(x.Namespaces))
	for prefix, uri := range x.Namespaces {
		if prefix == "_" {
			prefix = ""
		}
		out[prefix] = uri
	}
	return out
}

// Shape returns the shape of a service's input schema, in the channel's notation; nil if there
// is no schema.
func (r *Rules) Shape(schema json.RawMessage) *shape.Shape {
	if len(schema) == 0 {
		return nil
	}
	return r.prepared(schema).of
}

// prepared returns what is derived from a schema, which must not be empty. It caches the most
// recent one.
func (r *Rules) prepared(schema json.RawMessage) *schemaShape {
	cached := r.shape.Load()
	if cached != nil && &cached.schema[0] == &schema[0] && len(cached.schema) == len(schema) {
		return cached
	}
	of := shape.Of(schema).In(r.notation)
	cached = &schemaShape{schema: schema, of: of, record: of.Item(), semicolonRecord: of.Item().In(r.notationOf(';'))}
	cached.validator = sync.OnceValue(func() *service.Validator {
		v, _ := service.NewValidator(schema) //nolint:errcheck // the schema of a deployed service compiles; nil accepts everything
		return v
	})
	r.shape.Store(cached)
	return cached
}

// notationOf returns the notation of a table with this delimiter.
func (r *Rules) notationOf(delimiter rune) shape.Notation {
	n := r.notation
	n.CommaLikely = delimiter == ';'
	return n
}
