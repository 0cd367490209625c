package generate

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/node/internal/runtime/pipeline/target/file"
	"signalbox.internal/node/internal/runtime/pipeline/target/mail"
	"signalbox.internal/node/internal/runtime/pipeline/target/output"
)

func perRecord(out *model.Output) bool { return out.Per == "record" || out.Format == "bytes" }

func (g *generator) fileWriter(t *target) deferred[pipeline.Writer] {
	at, out := t.at+".file", t.File
	o := file.Options{Connection: t.Connection, Options: g.output(t, at, out)}
	o.IfExists = g.choice(at+".if_exists", out.IfExists, "fail, replace, rename")
	g.shareWorkbook(t, &o)
	o.Reserve = g.checkSharedFile(t) && out.IfExists != "replace"
	if perRecord(out) {
		t.combined = t.each.list != nil && deepestList(templatePaths(out.Name)) == nil && !t.isEmbedded
		t.envelope = func(s scope, content expr.Expr) expr.Expr {
			var result expr.Fields
			return g.withFile(s, t, &result, g.fileName(s, at, out), content)
		}
	}
	g.dependOn("file", t.Connection)
	return func() pipeline.Writer { return file.New(o) }
}

// withFile completes a result that is a file.
func (g *generator) withFile(s scope, t *target, result *expr.Fields, name, content expr.Expr) expr.Expr {
	result.Set("name", name)
	result.Set("content", content)
	if len(t.frame) > 0 {
		result.Set("frame", g.structure(s, t, t.frame, 0))
	}
	return result.Object()
}

func (g *generator) fileName(s scope, at string, out *model.Output) expr.Expr {
	return g.orElse(s, expr.Constant("invalid"), func() expr.Expr { return g.template(s, at+".name", out.Name, true).code })
}

// output returns the options of a file or an attachment.
func (g *generator) output(t *target, at string, out *model.Output) output.Options {
	o := output.Options{Sheet: out.Sheet, Root: out.Root}
	o.Format = g.requireChoice(at+".format", out.Format, "csv, xlsx, fixed, json, jsonl, xml, hl7, bytes")
	g.choice(at+".per", out.Per, "run, record")
	if strings.HasPrefix(g.require(at+".name", out.Name), "/") || slices.Contains(strings.Split(out.Name, "/"), "..") {
		g.fail(at+".name", "invalid", "reason", "must be a name inside the connection's folder, without .. or a leading slash")
	}
	switch out.Format {
	case "csv":
		t.flat, t.context.Output = true, columns.Row
	case "xlsx":
		t.flat, t.context.Output = true, columns.Cell
	case "xml", "fixed":
		t.context.Output = columns.Text
	}
	g.parseOutput(t, at, out, &o)
	if hasSheetTemplate(out) {
		o.Sheet, o.NamesSheets = "", true
		t.inSheet = g.inSheet(at, out, &o)
	}
	if !perRecord(out) {
		o.Name = expr.MetaFunc[string](g.fileName(runScope(), at, out))
	}
	if t.flat && !t.Unchanged && !t.hasLayout {
		o.Columns = mapped(t.fields, func(f field) output.Column { return fileColumn(out, f) })
	}
	o.Delimiter, o.Charset = g.delimiter(at+".delimiter", out.Delimiter), g.charset(at+".charset", out.Charset)
	g.setCSVOptions(at, out, &o)
	if out.PGP != nil {
		o.PGP = g.pgp(at+".pgp", out.PGP)
	}
	return o
}

// parseOutput sets the fields of a file or an attachment.
func (g *generator) parseOutput(t *target, at string, out *model.Output, o *output.Options) {
	hasLayout := len(out.Layout) > 0
	g.onlyWith(at+".drop", len(out.Drop) > 0 && out.Format != "hl7", "format: hl7")
	g.onlyWith(at+".layout", hasLayout && !among(out.Format, "fixed, csv, xlsx"), "format: fixed, csv, xlsx")
	g.onlyWith(at+".delimiter", out.Delimiter != "" && out.Format == "fixed", "format: csv")
	t.isWorkbook = out.Format == "xlsx"
	switch {
	case out.Format == "hl7":
		g.onlyWith(at+".charset", out.Charset != "", "other formats, because MSH-18 selects the character set")
		g.parseHL7(t, at, out.Drop)
		o.HL7Completion = g.hl7Completion(t.patch)
	case out.Format == "bytes" && g.m.Source.Format == "bytes":
		t.Unchanged = true
	case out.Format == "bytes":
		g.parseEmbedded(t, at)
	case hasLayout:
		g.parseLayout(t, at, out, o)
	case out.Format == "fixed":
		g.fail(at+".layout", "layout_required")
	default:
		g.parseDocument(t)
	}
}

// parseEmbedded sets the only field of a file that a record contains.
func (g *generator) parseEmbedded(t *target, at string) {
	if t.Unchanged || len(t.Fields) != 1 || t.Fields[0].To != output.Base64Field {
		g.fail(at+".format", "bytes")
		t.Unchanged = true
		return
	}
	t.Fields = []model.Field{{To: output.Base64Field, Value: t.Fields[0].Value, Required: true}}
	t.flat, t.isEmbedded, t.context.Output = true, true, columns.Text
	g.parseFields(t)
}

func (g *generator) pgp(at string, p *model.PGP) *output.PGP {
	if strings.Contains(g.require(at+".encrypt", strings.Join(p.Encrypt, "")+p.Sign), "PRIVATE KEY") {
		g.fail(at, "secret")
	}
	for _, name := range append(slices.Clip(p.Encrypt), p.Sign) {
		g.dependOn(usePGPKey, name)
	}
	o := &output.PGP{Encrypt: nilIfEmpty(p.Encrypt), Armor: p.Armor}
	if p.Sign != "" {
		o.Sign = &p.Sign
	}
	return o
}

func (g *generator) setCSVOptions(at string, out *model.Output, o *output.Options) {
	isCSV := out.Format == "csv"
	g.onlyWith(at+".for", !isCSV && out.For != "", "format: csv")
	g.onlyWith(at+".header", !isCSV && out.Header != nil, "format: csv")
	g.onlyWith(at+".line_end", !isCSV && out.Format != "fixed" && out.LineEnd != "", "format: csv, fixed")
	o.For, o.Header = g.choice(at+".for", out.For, "program, spreadsheet"), out.Header
	o.LineEnd = g.choice(at+".line_end", out.LineEnd, "lf, crlf")
}

func fileColumn(out *model.Output, f field) output.Column {
	c := output.Column{Name: f.path[len(f.path)-1].Name, Format: f.CellFormat}
	switch {
	case out.Format == "xlsx" && f.Write != "": // a formatted value is a text cell
	case isNumber(f.Type):
		c.Type = "number"
	case isDate(f.Type):
		c.Type = "date"
	}
	return c
}

func (g *generator) mailWriter(t *target) deferred[pipeline.Writer] {
	at, m := t.at+".mail", t.Mail
	g.require(at+".to", strings.Join(m.To, ""))
	g.require(at+".subject", m.Subject)
	g.dependOn("mail", t.Connection)
	o := mail.Options{Connection: t.Connection}
	switch {
	case m.Table != nil:
		g.oneOf(at, "attachment, table", m.Attachment != nil, true)
		g.setMailTable(t, at, &o)
	case m.Attachment != nil:
		g.setAttachment(t, at, &o)
	default:
		t.envelope = func(s scope, _ expr.Expr) expr.Expr { return g.mailEnvelope(s, at, m).Object() }
	}
	return func() pipeline.Writer { return mail.New(o) }
}

func (g *generator) setAttachment(t *target, at string, o *mail.Options) {
	m, out := t.Mail, t.Mail.Attachment
	g.onlyWith(at+".attachment.if_exists", out.IfExists != "", "file")
	o.Attachment = new(g.output(t, at+".attachment", out))
	if !perRecord(out) {
		o.Envelope = expr.MetaFunc[any](g.mailEnvelope(runScope(), at, m).Object())
		return
	}
	texts := slices.Concat(m.To, m.Cc, []string{m.Subject, m.Text, out.Name})
	t.combined = t.each.list != nil && deepestList(templatePaths(texts...)) == nil && !t.isEmbedded
	t.envelope = func(s scope, content expr.Expr) expr.Expr {
		return g.withFile(s, t, g.mailEnvelope(s, at, m), g.fileName(s, at+".attachment", out), content)
	}
}

// setMailTable sets the options of a mail that shows its rows in its body.
func (g *generator) setMailTable(t *target, at string, o *mail.Options) {
	m := t.Mail
	t.flat, t.context.Output = true, columns.Row
	g.parseDocument(t)
	o.Table = &mail.Table{Columns: nilIfEmpty(mapped(t.fields, func(f field) string { return f.path[0].Name }))}
	if g.choice(at+".table.per", m.Table.Per, "run, record") != "record" {
		o.Envelope = expr.MetaFunc[any](g.mailEnvelope(runScope(), at, m).Object())
		return
	}
	texts := slices.Concat(m.To, m.Cc, []string{m.Subject, m.Text, m.Table.Footer})
	t.combined = t.each.list != nil && deepestList(templatePaths(texts...)) == nil
	t.envelope = func(s scope, content expr.Expr) expr.Expr {
		result := g.mailEnvelope(s, at, m)
		result.Set("content", content)
		return result.Object()
	}
}

func (g *generator) mailEnvelope(s scope, at string, m *model.Mail) *expr.Fields {
	o := &expr.Fields{}
	recipients := func(name string, templates []string) {
		o.Set(name, expr.List(mapped(templates, func(template string) expr.Expr { return g.text(s, at+"."+name, template) })...))
	}
	recipients("to", m.To)
	if len(m.Cc) > 0 {
		recipients("cc", m.Cc)
	}
	o.Set("subject", g.text(s, at+".subject", m.Subject))
	if m.Text != "" {
		o.Set("text", g.text(s, at+".text", m.Text))
	}
	if m.Table != nil && m.Table.Footer != "" {
		o.Set("footer", g.text(s, at+".table.footer", m.Table.Footer))
	}
	return o
}
