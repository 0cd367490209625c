package recordops

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"strings"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/platform/glob"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Limits of the input, in bytes.
const (
	maxRecord   = 4 << 20
	maxUnpacked = 10 << 30
)

type openArgs struct {
	entryArgs
	UsesFileName bool `json:"usesFileName"` // the integration reads the name of the file or entry

	Blob      service.Blob `json:"blob"`
	Format    string       `json:"format"`
	Records   []string     `json:"records"`
	Delimiter string       `json:"delimiter"`
	Charset   string       `json:"charset"`
	Sheet     string       `json:"sheet"`
	Columns   string       `json:"columns"`
	Decimal   string       `json:"decimal"`
	NoHeader  bool         `json:"noHeader"`
	Skip      int          `json:"skip"`
	SkipLast  int          `json:"skipLast"`
	Footer    string       `json:"footer"`
	Sample    bool         `json:"sample"`    // it may be only the start of a file, so it is not read ahead for its footer
	Mirror    bool         `json:"mirror"`    // the input must not say that it is partial
	CheckOnly bool         `json:"checkOnly"` // it is not read after the checks of its footers and lists

	Quote         string `json:"quote"`
	BytePositions bool   `json:"bytePositions"`
	RecordLength  int    `json:"recordLength"`
	ExactHL7      bool   `json:"exactHl7"`
}

func (a openArgs) isTree() bool { return a.Format == payload.JSON || a.Format == payload.XML }

// options returns those of a file channel with the same settings.
func (a openArgs) options(tempDir string) (records.Options, error) {
	spec := &odb.ChannelSpec{
		Body: a.Format, MaxBody: maxRecord, XML: odb.XMLRules{Strip: true},
		CSV:  odb.CSVRules{Delimiter: cmp.Or(a.Delimiter, "auto"), Quote: cmp.Or(a.Quote, "auto"), Skip: a.Skip, Decimal: a.Decimal, RejectErrorCells: true},
		File: odb.FileRules{Charset: a.Charset, Sheet: a.Sheet, Columns: a.Columns, Record: strings.Join(a.Records, "/"), MaxSize: maxUnpacked},
	}
	spec.File.BytePositions, spec.File.RecordLength = a.BytePositions, a.RecordLength
	if a.NoHeader {
		spec.CSV.Header = "absent"
	}
	rules, err := payload.RulesOf(spec)
	if err != nil {
		return records.Options{}, err
	}
	rules.TempDir = tempDir
	options, format := rules.RecordOptions(), payload.FormatOf(a.Format).Format
	options.ExactHL7 = a.ExactHL7
	if a.isTree() && len(a.Records) == 0 || !format.HasRecords() {
		format.Read = func(r io.Reader, o records.Options) (records.Reader, error) { return readDocument(rules, r, o) }
		options.Formats = append([]records.Format{format}, options.Formats...)
	}
	if a.Format == payload.XLSX {
		format.Workbook = records.NewStrictSheet
		options.Formats = append([]records.Format{format}, options.Formats...)
	}
	return options, nil
}

// readDocument reads a whole document as one record, unless it is a JSON array.
func readDocument(rules *payload.Rules, r io.Reader, o records.Options) (records.Reader, error) {
	buffered := bufio.NewReader(r)
	start, err := buffered.Peek(buffered.Size())
	if err != nil && err != io.EOF { //nolint:errorlint // a wrapped one means a truncated file
		return nil, err
	}
	if i := bytes.IndexAny(start, `[{"`); o.Format == payload.JSON && i >= 0 && start[i] == '[' {
		return records.ReadArray(buffered, o)
	}
	text, err := io.ReadAll(io.LimitReader(buffered, maxRecord+1))
	if err != nil || records.Blank(text) {
		return &document{}, err
	}
	if len(text) > maxRecord {
		return nil, errors.New("the document is one record, and larger than 4 MiB; select the list of its records with source.records")
	}
	input, err := rules.Input(text, payload.Media{Kind: o.Format, DefaultCharset: o.Charset}, nil, nil)
	return &document{input}, err
}

type document struct{ value json.RawMessage }

// Next implements [records.Reader].
func (d *document) Next() (records.Record, error) {
	value := d.value
	d.value = nil
	if value == nil {
		return records.Record{}, io.EOF
	}
	return records.Record{Line: 1, Raw: string(value), Value: value}, nil
}

// sourceOf returns how some content is read with the settings of a source.
func (s *session) sourceOf(content *io.SectionReader, a openArgs) (source records.Source, options records.Options, err error) {
	if a.SkipLast < 0 || a.SkipLast > maxSkipLast {
		return source, options, invalid("source.skip_last must be between 0 and %d", maxSkipLast)
	}
	if options, err = a.options(s.tempDir); err != nil {
		return source, options, readError(err)
	}
	source = records.Source{Name: a.Blob.Name, Content: content, MaxSize: maxUnpacked, Stage: s.stage, EntryCharset: a.EntryCharset}
	if source.CheckEntry, err = a.nameCheck(a.UsesFileName); err != nil {
		return source, options, err
	}
	if a.Entries != "" {
		pattern, err := glob.Compile(a.Entries)
		if err != nil {
			return source, options, invalid("source.entries: %v", err)
		}
		source.Entries = pattern.MatchPath
	}
	return source, options, nil
}

// open starts reading a blob, and closes the previous one.
func (s *session) open(ctx context.Context, a openArgs) (any, error) {
	content, err := s.blobs.Open(a.Blob)
	if err != nil {
		return nil, err
	}
	source, options, err := s.sourceOf(content, a)
	if err != nil {
		return nil, err
	}
	input := tables{source: source, options: options, skipLast: a.SkipLast, footer: a.Footer}
	if a.SkipLast > 0 && !a.Sample {
		if err := input.requireFooters(ctx); err != nil {
			return nil, readError(err)
		}
	}
	var opened struct {
		Doubt string `json:"doubt,omitempty"` // an uncertain sign that a mirror's list is partial
	}
	if a.Mirror && len(a.Records) > 0 && a.isTree() {
		if opened.Doubt, err = input.requireComplete(ctx, a.Records); err != nil {
			return nil, readError(err)
		}
	}
	if a.CheckOnly {
		return opened, nil
	}
	s.reader.close()
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx)) // reading outlasts this operation
	s.reader = &reader{ids: s.ids, input: input, checksFooter: a.Sample, cancel: cancel, batches: make(chan json.RawMessage)}
	go s.reader.run(ctx)
	return opened, nil
}

func (s *session) stage(from io.Reader) (*io.SectionReader, func(), error) {
	blob, err := s.blobs.Write("", "", func(to io.Writer) error {
		_, err := io.Copy(to, from)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	content, err := s.blobs.Open(blob)
	return content, func() { s.blobs.Release(blob) }, err
}

type matchArgs struct {
	Pattern string `json:"pattern"`
	Name    string `json:"name"`
}

// matches reports whether a file name matches a pattern, as on a file channel.
func (*session) matches(_ context.Context, a matchArgs) (any, error) {
	pattern, err := glob.Compile(a.Pattern)
	if err != nil {
		return nil, invalid("source.attachments: %v", err)
	}
	return pattern.Match(a.Name), nil
}

// settingNames adapts the advice of the readers, which names a channel's settings.
var settingNames = strings.NewReplacer(
	"csv.header=absent", "source.no_header", "csv.skip", "source.skip", "csv.delimiter", "source.delimiter",
	"csv.charset", "source.charset", "file.charset", "source.charset", "file.record_length", "source.record_length",
	"csv.quote", "source.quote", "file.byte_positions", "source.byte_positions",
	"the channel has body=", "source.format is ", "set body to xlsx or auto", "set it to xlsx", "body=jsonl", "source.format to jsonl",
	"file.record", "source.records", "file.sheet", "source.sheet", "file.entries", "source.entries", "file.columns", "source.columns",
)

func reason(err error) string { return settingNames.Replace(records.Reason(err)) }

// unlessInvalid returns an error only if the content is unavailable.
func unlessInvalid(err error) error {
	if _, unavailable := errors.AsType[*records.ReadError](err); unavailable {
		return err
	}
	return nil
}

// readError distinguishes unavailable content, which is retried, from invalid content.
func readError(err error) error {
	if known, ok := errors.AsType[*service.Error](err); ok {
		return known
	}
	if _, unavailable := errors.AsType[*records.ReadError](err); unavailable || err == nil {
		return err
	}
	return invalid("cannot read the input: %s", reason(err))
}
