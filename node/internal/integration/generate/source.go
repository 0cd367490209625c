package generate

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/source/message"
	"signalbox.internal/node/internal/runtime/pipeline/source/pages"
	"signalbox.internal/node/internal/runtime/pipeline/source/query"
	"signalbox.internal/node/internal/runtime/pipeline/source/reader"
	"signalbox.internal/node/internal/runtime/pipeline/source/unpack"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/odb"
	"signalbox.internal/odb/timezone"
)

const formats = "csv, xlsx, json, jsonl, xml, fixed, lines, hl7, edifact, x12, form, text, bytes"

// checkReading validates how the source is read, and resets invalid settings for the preview.
func (g *generator) checkReading() {
	s := &g.m.Source
	if transportOf(*s) == "file" || s.Attachments != "" {
		g.require("source.format", s.Format)
	}
	s.Format = cmp.Or(g.choice("source.format", s.Format, formats), "json")
	if accepted := acceptedFormats(*s); !among(s.Format, accepted) {
		g.fail("source.format", "format_transport", "format", s.Format, "choices", accepted)
	}
	if g.checkLayout(); g.lines == nil {
		forFormats(g, "records", &s.Records, "json, xml")
	}
	if g.isEDI() && s.Decimal != "" {
		g.warn("source.decimal", "inapplicable", "with", "other formats, because EDI has no thousands separators")
		s.Decimal = ""
	}
	forFormats(g, "delimiter", &s.Delimiter, "csv")
	forFormats(g, "quote", &s.Quote, "csv")
	forFormats(g, "byte_positions", &s.BytePositions, "fixed")
	forFormats(g, "record_length", &s.RecordLength, "fixed")
	forFormats(g, "sheet", &s.Sheet, "xlsx")
	forFormats(g, "columns", &s.Columns, "fixed")
	forFormats(g, "no_header", &s.NoHeader, "csv, xlsx")
	forFormats(g, "skip", &s.Skip, "csv, xlsx, fixed, lines")
	forFormats(g, "skip_last", &s.SkipLast, "csv, xlsx, fixed, lines, jsonl")
	forFormats(g, "footer", &s.Footer, "csv, xlsx, fixed, lines, jsonl")
	if s.Footer != "" {
		s.SkipLast = cmp.Or(s.SkipLast, 1)
	}
	s.Decimal = g.choice("source.decimal", s.Decimal, "point, comma")
	s.Zone = g.timeZone("source.zone", s.Zone)
	if !g.checkDateFormat(*s) {
		s.DateFormat = ""
	}
	if s.Format == "fixed" && g.lines == nil {
		g.checkPositions(*s)
	}
	g.onlyWith("source.min_records", s.MinRecords != 0 && transportOf(*s) != "file" && !Downloads(*s), "transport: file")
	g.onlyWith("source.attachments", s.Attachments != "" && transportOf(*s) != "imap", "transport: imap")
	g.onlyWith("source.query", s.Query != nil && s.Channel != nil, "job")
	g.onlyWith("source.request", s.Request != nil && s.Channel != nil, "job")
	if s.Records != "" && s.Request != nil {
		g.fail("source.records", "invalid", "reason", "does not apply to a request; set source.request.records instead")
	}
	if s.Query != nil {
		g.oneOf("source", "query, request", true, s.Request != nil)
	}
	g.checkFiles()
}

// checkDateFormat rejects a format that would swap the day and month of the dates that the source supplies in ISO 8601.
func (g *generator) checkDateFormat(s model.Source) bool {
	hasISODates := s.Format == "xlsx" || s.Query != nil
	if hasISODates && strings.HasPrefix(s.DateFormat, "yyyy-d") {
		g.fail("source.date_format", "invalid", "reason", "would swap the day and month of date cells and date columns; set it as read of the text fields instead")
		return false
	}
	return g.checkNotation("source.date_format", "date", s.DateFormat)
}

func (g *generator) checkPositions(s model.Source) {
	columns, err := odb.ParseColumns(g.require("source.columns", s.Columns))
	g.check("source.columns", err)
	if i := slices.IndexFunc(columns, func(c odb.Column) bool { return c.To > s.RecordLength }); i >= 0 && s.RecordLength > 0 {
		g.fail("source.record_length", "invalid", "reason", "is too short for the column "+columns[i].Name)
	}
}

func (r *report) quoteCharacter(s model.Source) string {
	if s.Quote == "" || among(s.Quote, "auto, none") || len(s.Quote) == 1 && !strings.Contains("\r\n\t"+s.Delimiter, s.Quote) {
		return s.Quote
	}
	r.fail("source.quote", "invalid", "reason", "must be none, or one character other than the delimiter")
	return ""
}

// forFormats drops a setting that the source's format does not have, with a warning.
func forFormats[T comparable](g *generator, name string, setting *T, formats string) {
	var zero T
	if *setting != zero && !among(g.m.Source.Format, formats) {
		g.warn("source."+name, "inapplicable", "with", "format: "+formats)
		*setting = zero
	}
}

func (r *report) timeZone(at, name string) string {
	if _, err := timezone.Load(cmp.Or(name, "UTC")); !r.check(at, err) {
		return ""
	}
	return name
}

func (r *report) charset(at, name string) string {
	if name == "" || name == "auto" {
		return ""
	}
	if _, err := charset.UTF8(name, nil); !r.check(at, err) {
		return ""
	}
	return name
}

func (r *report) delimiter(at, text string) string {
	switch {
	case text == "tab" || text == `\t`:
		return "\t"
	case text == "auto":
		return ""
	case utf8.RuneCountInString(text) > 1 || strings.ContainsAny(text, "\"\r\n"):
		r.fail(at, "invalid", "reason", `must be tab, or one character such as ";"`)
		return ""
	}
	return text
}

// unfinishedSource stands for an invalid query or request. It has no records.
func unfinishedSource() pipeline.Source {
	read := func(*pipeline.Run, any) (pipeline.Batches, error) {
		return func(func(*pipeline.Batch, error) bool) {}, nil
	}
	return pipeline.Source{Read: read}
}

func (g *generator) reader() deferred[pipeline.Source] {
	before := g.errors
	var source deferred[pipeline.Source]
	switch s := g.m.Source; {
	case s.Query != nil:
		source = g.querySource(s.Query)
	case Downloads(s):
		return g.download()
	case s.Request != nil:
		source = g.pagesSource(s.Request)
	default:
		return g.message()
	}
	if g.errors > before {
		return unfinishedSource
	}
	return source
}

func (g *generator) querySource(q *model.Query) deferred[pipeline.Source] {
	g.query("source.query", q)
	o := query.Options{Connection: q.Connection, SQL: q.SQL, Params: g.runParameters("source.query.params", q.Params)}
	return func() pipeline.Source {
		o.Notations, o.Numbers = g.checkedColumns(nil), g.commaColumns()
		return query.New(o)
	}
}

func (g *generator) pagesSource(r *model.Request) deferred[pipeline.Source] {
	o := g.request("source.request", r)
	o.Params = g.sourceRequestParameters(r)
	return func() pipeline.Source {
		o.Notations = g.checkedColumns(nil)
		if lists := recordLists(g.path("source.request.records", r.Records)); len(lists) > 0 && (g.usesParent() || g.m.Source.AllParents) {
			o.Parent = g.parentSettings(lists[1:])
		}
		return pages.New(o)
	}
}

// runParameters returns the function for the parameters of the source, or nil if it has none.
func (g *generator) runParameters(at string, values map[string]model.Value) pipeline.MetaFunc[*value.Object] {
	if len(values) == 0 {
		return nil
	}
	return expr.MetaFunc[*value.Object](g.parameters(runScope(), at, values))
}

func (g *generator) message() deferred[pipeline.Source] {
	reading := g.reading("source.records", g.m.Source.Records)
	return func() pipeline.Source {
		o := reading()
		if unpacks(g.m.Source) {
			return unpack.New(o)
		}
		whole, parts := g.fileColumns()
		return message.New(o, whole, parts)
	}
}

// reading returns how content is split into records. at is the setting that has the path of their list. The columns
// are known once all targets are compiled.
func (g *generator) reading(at, list string) deferred[message.Options] {
	s := g.m.Source
	o := message.Options{Base64: s.Request == nil && bodyOf(s) == "binary", Attachments: s.Attachments}
	o.Settings = reader.Settings{
		Format: s.Format, Entries: s.Entries, Sheet: s.Sheet, Columns: s.Columns, BytePositions: s.BytePositions,
		ExactHL7: relaysHL7(g.m), NoHeader: s.NoHeader, Footer: s.Footer, Layout: nilIfEmpty(s.Layout), MessageType: s.MessageType,
	}
	o.EntryCharset = g.charset("source.entry_charset", s.EntryCharset)
	var inner [][]string
	lists := recordLists(g.path(at, list))
	if g.lines != nil {
		o.Records = slices.Concat(lists...)
	} else if len(lists) > 0 {
		o.Records, inner = lists[0], lists[1:]
	}
	if slices.ContainsFunc(inner, func(names []string) bool { return len(names) == 0 }) {
		g.fail(at, "invalid", "reason", "must have a name before each inner list; select a list of lists with each in a target")
		inner = nil
	}
	o.Delimiter = g.delimiter("source.delimiter", s.Delimiter)
	o.Charset = g.charset("source.charset", cmp.Or(s.Charset, textSetting(s.Channel, "file.charset")))
	o.Quote = g.quoteCharacter(s)
	o.RecordLength = g.upTo("source.record_length", s.RecordLength, 1<<20)
	o.MinRecords = g.upTo("source.min_records", s.MinRecords, 1e9)
	o.Skip = g.upTo("source.skip", s.Skip, 1000)
	o.SkipLast = g.upTo("source.skip_last", s.SkipLast, 100)
	if s.Format == "xlsx" || g.lines != nil {
		o.Decimal = s.Decimal
	}
	return func() message.Options {
		o.Expect, o.UsesFileName = g.columns, g.usesFileName && s.Format != "bytes"
		o.Only, o.OnlyFiles = g.earlyFilters()
		o.Parent = g.parentSettings(inner)
		return o
	}
}

func (g *generator) query(at string, q *model.Query) *pipeline.Statement {
	g.dependOn("sql", q.Connection)
	return &pipeline.Statement{Connection: g.require(at+".connection", q.Connection), SQL: g.require(at+".sql", q.SQL)}
}

func (g *generator) request(at string, r *model.Request) pages.Options {
	g.checkURL(at+".path", r.Path)
	for _, name := range slices.Sorted(maps.Keys(r.Params)) {
		g.checkCredential(at+".params."+name, name, r.Params[name])
	}
	for _, match := range pathParameter.FindAllStringSubmatch(r.Path, -1) {
		if _, ok := r.Params[match[1]]; !ok {
			g.fail(at+".params", "field_unmapped", "name", match[1])
		}
	}
	g.dependOn("http", r.Connection)
	o := pages.Options{Connection: g.require(at+".connection", r.Connection), Path: r.Path, AllowPartial: r.AllowPartial}
	o.Records = pathOf(g.path(at+".records", strings.TrimSuffix(r.Records, "[]")))
	if r.Paging != nil {
		o.Paging = g.paging(at+".paging", r.Paging, r.Body)
	}
	return o
}

func (g *generator) paging(at string, p *model.Paging, body []model.Field) *pages.Paging {
	o := &pages.Paging{Style: g.requireChoice(at+".style", p.Style, "page, offset, cursor, url, link")}
	o.SizeParam, o.SizeInBody = g.pagingParameter(at+".size_param", p.SizeParam, body)
	if among(p.Style, "page, offset, cursor") {
		o.Param, o.InBody = g.pagingParameter(at+".param", cmp.Or(p.Param, p.Style), body)
	}
	if among(p.Style, "cursor, url") {
		o.Next = pathOf(g.path(at+".next", p.Next))
	}
	if p.Start != nil {
		o.Start = new(g.upTo(at+".start", *p.Start, 1e9))
	}
	if p.SizeParam != "" && p.Size == 0 {
		g.fail(at+".size", "required")
	}
	o.Size, o.MaxPages = g.upTo(at+".size", p.Size, 1e6), g.upTo(at+".max_pages", p.MaxPages, 1e6)
	return o
}
