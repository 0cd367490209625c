package reader

import (
	"cmp"
	"io"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/runtime/pipeline/layout"
	"signalbox.internal/node/internal/runtime/pipeline/source/parent"
	"signalbox.internal/node/library/edi"
	"signalbox.internal/odb"
)

// Settings say how content is split into records. They are those of source in integration.yaml.
type Settings struct {
	Format    string   `json:"format,omitzero"`
	Records   []string `json:"records,omitzero"` // the names that lead to the list of records
	Delimiter string   `json:"delimiter,omitzero"`
	Quote     string   `json:"quote,omitzero"`
	Charset   string   `json:"charset,omitzero"`
	Sheet     string   `json:"sheet,omitzero"`
	Decimal   string   `json:"decimal,omitzero"`

	Entries      string `json:"entries,omitzero"` // selects the files of a zip archive
	EntryCharset string `json:"entryCharset,omitzero"`
	// UsesFileName means that the name of a file reaches a step or a target, so that of a zip entry must be certain.
	UsesFileName bool `json:"usesFileName,omitzero"`

	Columns       string `json:"columns,omitzero"` // of fixed-width text
	BytePositions bool   `json:"bytePositions,omitzero"`
	RecordLength  int    `json:"recordLength,omitzero"`

	Layout      []model.Line    `json:"layout,omitzero"`
	MessageType string          `json:"messageType,omitzero"`
	Parent      parent.Settings `json:"parent,omitzero"`

	// ExactHL7 means that HL7 messages have their layout, so that they can be forwarded byte for byte.
	ExactHL7 bool `json:"exactHl7,omitzero"`

	NoHeader bool `json:"noHeader,omitzero"`
	Skip     int  `json:"skip,omitzero"`
	SkipLast int  `json:"skipLast,omitzero"`
	// Footer is the text with which the first line below the table starts. If it is empty, package footer decides.
	Footer string `json:"footer,omitzero"`
}

func (s *Settings) isTree() bool { return s.Format == payload.JSON || s.Format == payload.XML }

// IsVerified reports whether each file proves in a pass of its own that it is complete.
func (s *Settings) IsVerified() bool { return len(s.Layout) > 0 || edi.IsStandard(s.Format) }

// layoutFormat returns the format of a file that [Settings.IsVerified].
func (s *Settings) layoutFormat(isPartial bool) records.Format {
	r := layout.Reading{Format: s.Format, Parent: s.Parent, Decimal: s.Decimal, MessageType: s.MessageType, IsPartial: isPartial}
	if edi.IsStandard(s.Format) {
		return layout.New(s.Layout).Segments(r)
	}
	if len(s.Records) > 0 {
		r.Records = s.Records[len(s.Records)-1]
	}
	format := layout.New(s.Layout).Lines(r)
	format.Extensions = payload.FormatOf(s.Format).Extensions
	return format
}

// options returns those of a file channel with the same settings. isPartial means that the content may be only the start of a file.
func (s *Settings) options(tempDir string, isPartial bool) (records.Options, error) {
	spec := &odb.ChannelSpec{
		Body: s.Format, MaxBody: maxRecord, XML: odb.XMLRules{Strip: true},
		CSV:  odb.CSVRules{Delimiter: cmp.Or(s.Delimiter, "auto"), Quote: cmp.Or(s.Quote, "auto"), Skip: s.Skip, Decimal: s.Decimal, RejectErrorCells: true},
		File: odb.FileRules{Charset: s.Charset, Sheet: s.Sheet, Columns: s.Columns, Record: strings.Join(s.Records, "/"), MaxSize: MaxUnpacked},
	}
	spec.File.BytePositions, spec.File.RecordLength = s.BytePositions, s.RecordLength
	if s.NoHeader {
		spec.CSV.Header = "absent"
	}
	rules, err := payload.RulesOf(spec)
	if err != nil {
		return records.Options{}, err
	}
	rules.TempDir = tempDir
	options, format := rules.RecordOptions(), payload.FormatOf(s.Format).Format
	options.ExactHL7 = s.ExactHL7
	options.RowsInUse = s.SkipLast + 3 // a [body] also has the next row and the current one, while it reads another
	if s.isTree() && len(s.Records) == 0 || !format.HasRecords() {
		format.Read = func(r io.Reader, o records.Options) (records.Reader, error) { return readDocument(rules, r, o) }
		options.Formats = append([]records.Format{format}, options.Formats...)
	}
	if s.IsVerified() {
		options.Formats = append([]records.Format{s.layoutFormat(isPartial)}, options.Formats...)
	}
	if s.Format == payload.XLSX {
		format.Workbook = records.NewStrictSheet
		options.Formats = append([]records.Format{format}, options.Formats...)
	}
	return options, nil
}
