package generate

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/odb"
	"signalbox.internal/odb/timezone"
)

const formats = "csv, xlsx, json, jsonl, xml, fixed, lines, hl7, form, text, bytes"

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
	forFormats(g, "records", &s.Records, "json, xml")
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
	if s.Format == "fixed" {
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

func (g *generator) reader() deferred {
	source, s, before := g.m.Source, runScope(), g.errors
	var o, params object
	function := "query"
	switch {
	case source.Query != nil:
		o, params = g.query("source.query", source.Query), g.parameters(s, "source.query.params", source.Query.Params)
	case Downloads(source):
		return g.download()
	case source.Request != nil:
		function = "pages"
		o, params = g.request("source.request", source.Request), g.parameters(s, "source.request.params", source.Request.Params)
	default:
		return g.message()
	}
	if g.errors > before {
		return func() string { return "() => []" }
	}
	if len(params) > 0 {
		o.set("params", s.arrow(nil, params.String()))
	}
	return func() string {
		g.setNotations(&o, nil)
		g.setNumbers(&o)
		return g.call(function, o.String())
	}
}

func (g *generator) message() deferred {
	o := g.readingOptions("source.records", g.m.Source.Records)
	if unpacks(g.m.Source) {
		return g.reading("unpack", o)
	}
	return g.reading("message", o)
}

// readingOptions returns how content is split into records. at is the setting that has the path of their list.
func (g *generator) readingOptions(at, list string) (o object) {
	s := g.m.Source
	o.option("format", s.Format)
	o.option("base64", s.Request == nil && bodyOf(s) == "binary")
	o.option("attachments", s.Attachments)
	o.option("entries", s.Entries)
	o.option("entryCharset", g.charset("source.entry_charset", s.EntryCharset))
	records := g.path(at, strings.TrimSuffix(list, "[]"))
	if listsOf(records) != nil {
		g.fail(at, "invalid", "reason", "must be the outermost list; select an inner list with each in a target")
	}
	o.option("records", namesOf(records))
	o.option("delimiter", g.delimiter("source.delimiter", s.Delimiter))
	o.option("charset", g.charset("source.charset", cmp.Or(s.Charset, textSetting(s.Channel, "file.charset"))))
	o.option("sheet", s.Sheet)
	o.option("columns", s.Columns)
	o.option("quote", g.quoteCharacter(s))
	o.option("bytePositions", s.BytePositions)
	o.option("recordLength", g.upTo("source.record_length", s.RecordLength, 1<<20))
	o.option("minRecords", g.upTo("source.min_records", s.MinRecords, 1e9))
	o.option("exactHl7", relaysHL7(g.m))
	o.option("noHeader", s.NoHeader)
	o.option("skip", g.upTo("source.skip", s.Skip, 1000))
	o.option("skipLast", g.upTo("source.skip_last", s.SkipLast, 100))
	o.option("footer", s.Footer)
	if s.Format == "xlsx" {
		o.option("decimal", s.Decimal)
	}
	return o
}

// reading returns the call of a source that parses content. The columns are known once all targets are generated.
func (g *generator) reading(function string, o object) deferred {
	return func() string {
		o.option("expect", g.columns)
		o.option("usesFileName", g.usesFileName && g.m.Source.Format != "bytes")
		o = append(o, g.earlyFilters()...)
		args := []string{o.String()}
		if function != "unpack" {
			args = append(args, g.notationsCode()...)
		}
		return g.call(function, args...)
	}
}

func (g *generator) query(at string, q *model.Query) (o object) {
	g.dependOn("ctx.conn.sql", q.Connection)
	o.option("connection", g.require(at+".connection", q.Connection))
	o.option("sql", g.require(at+".sql", q.SQL))
	return o
}

func (g *generator) request(at string, r *model.Request) (o object) {
	g.checkURL(at+".path", r.Path)
	for _, name := range slices.Sorted(maps.Keys(r.Params)) {
		g.checkCredential(at+".params."+name, name, r.Params[name])
	}
	for _, match := range pathParameter.FindAllStringSubmatch(r.Path, -1) {
		if _, ok := r.Params[match[1]]; !ok {
			g.fail(at+".params", "field_unmapped", "name", match[1])
		}
	}
	g.dependOn("ctx.conn.http", r.Connection)
	o.option("connection", g.require(at+".connection", r.Connection))
	o.option("path", r.Path)
	o.option("records", g.path(at+".records", strings.TrimSuffix(r.Records, "[]")))
	if r.Paging != nil {
		o.set("paging", g.paging(at+".paging", r.Paging).String())
	}
	o.option("allowPartial", r.AllowPartial)
	return o
}

func (g *generator) paging(at string, p *model.Paging) (o object) {
	o.option("style", g.requireChoice(at+".style", p.Style, "page, offset, cursor, url, link"))
	if among(p.Style, "page, offset, cursor") {
		o.option("param", p.Param)
	}
	if among(p.Style, "cursor, url") {
		o.option("next", g.path(at+".next", p.Next))
	}
	if p.Start != nil {
		o.set("start", literal(g.upTo(at+".start", *p.Start, 1e9)))
	}
	if p.SizeParam != "" && p.Size == 0 {
		g.fail(at+".size", "required")
	}
	o.option("sizeParam", p.SizeParam)
	o.option("size", g.upTo(at+".size", p.Size, 1e6))
	o.option("maxPages", g.upTo(at+".max_pages", p.MaxPages, 1e6))
	return o
}
