package generate

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
)

func perRecord(out *model.Output) bool { return out.Per == "record" || out.Format == "bytes" }

func (g *generator) fileWriter(t *target, o object) string {
	at, out := t.at+".file", t.File
	o = append(o, g.output(t, at, out)...)
	o.option("ifExists", g.choice(at+".if_exists", out.IfExists, "fail, replace, rename"))
	o.option("reserve", g.checkSharedFile(t) && out.IfExists != "replace")
	if perRecord(out) {
		t.combined = t.each.list != nil && deepestList(templatePaths(out.Name)) == nil
		t.envelope = func(s scope, content string) string {
			return object{"name: " + g.fileName(s, at, out), "content: " + content}.String()
		}
	}
	g.dependOn("ctx.conn.file", t.Connection)
	return g.call("toFile", o.String())
}

func (g *generator) fileName(s scope, at string, out *model.Output) string {
	return g.orElse(s, `"invalid"`, func() string { return g.template(s, at+".name", out.Name, true).code })
}

// output returns the options of a file or an attachment.
func (g *generator) output(t *target, at string, out *model.Output) (o object) {
	o.option("format", g.requireChoice(at+".format", out.Format, "csv, xlsx, json, jsonl, xml, hl7, bytes"))
	g.choice(at+".per", out.Per, "run, record")
	if strings.HasPrefix(g.require(at+".name", out.Name), "/") || slices.Contains(strings.Split(out.Name, "/"), "..") {
		g.fail(at+".name", "invalid", "reason", "must be a name inside the connection's folder, without .. or a leading slash")
	}
	switch out.Format {
	case "csv":
		t.flat, t.context.Output = true, columns.Row
	case "xlsx":
		t.flat, t.context.Output = true, columns.Cell
	case "xml":
		t.context.Output = columns.Text
	}
	g.onlyWith(at+".drop", len(out.Drop) > 0 && out.Format != "hl7", "format: hl7")
	switch out.Format {
	default:
		g.parseDocument(t)
	case "hl7":
		g.onlyWith(at+".charset", out.Charset != "", "other formats, because MSH-18 selects the character set")
		g.parseHL7(t, at, out.Drop)
		o = append(o, g.hl7Completion(t.patch)...)
	case "bytes":
		t.Unchanged = true
		if g.m.Source.Format != "bytes" {
			g.fail(at+".format", "bytes")
		}
	}
	if !perRecord(out) {
		s := runScope()
		o.set("name", s.arrow(nil, g.fileName(s, at, out)))
	}
	if t.flat && !t.Unchanged {
		o.set("columns", array(mapped(t.fields, func(f field) string { return fileColumn(out, f).String() })))
	}
	o.option("delimiter", g.delimiter(at+".delimiter", out.Delimiter))
	o.option("charset", g.charset(at+".charset", out.Charset))
	o = append(o, g.csvOptions(at, out)...)
	o.option("sheet", out.Sheet)
	o.option("root", out.Root)
	if p := out.PGP; p != nil {
		g.require(at+".pgp.encrypt", strings.Join(p.Encrypt, "")+p.Sign)
		if strings.Contains(strings.Join(p.Encrypt, "")+p.Sign, "PRIVATE KEY") {
			g.fail(at+".pgp", "secret")
		}
		var pgp object
		pgp.option("encrypt", p.Encrypt)
		pgp.option("sign", p.Sign)
		pgp.option("armor", p.Armor)
		o.set("pgp", pgp.String())
	}
	return o
}

func (g *generator) csvOptions(at string, out *model.Output) (o object) {
	isCSV := out.Format == "csv"
	g.onlyWith(at+".for", !isCSV && out.For != "", "format: csv")
	g.onlyWith(at+".header", !isCSV && out.Header != nil, "format: csv")
	g.onlyWith(at+".line_end", !isCSV && out.LineEnd != "", "format: csv")
	o.option("for", g.choice(at+".for", out.For, "program, spreadsheet"))
	if out.Header != nil {
		o.set("header", literal(*out.Header))
	}
	o.option("lineEnd", g.choice(at+".line_end", out.LineEnd, "lf, crlf"))
	return o
}

func fileColumn(out *model.Output, f field) (o object) {
	o.option("name", f.path[0].Name)
	switch {
	case out.Format == "xlsx" && f.Write != "": // a formatted value is a text cell
	case isNumber(f.Type):
		o.option("type", "number")
	case isDate(f.Type):
		o.option("type", "date")
	}
	return o
}

func (g *generator) mailWriter(t *target, o object) string {
	at, m := t.at+".mail", t.Mail
	g.require(at+".to", strings.Join(m.To, ""))
	g.require(at+".subject", m.Subject)
	g.dependOn("ctx.conn.mail", t.Connection)
	out := m.Attachment
	if m.Table != nil {
		g.oneOf(at, "attachment, table", out != nil, true)
		return g.call("toMail", append(o, g.mailTable(t, at)...).String())
	}
	if out == nil {
		t.envelope = func(s scope, _ string) string { return g.mailEnvelope(s, at, m).String() }
		return g.call("toMail", o.String())
	}
	g.onlyWith(at+".attachment.if_exists", out.IfExists != "", "file")
	o.set("attachment", g.output(t, at+".attachment", out).String())
	if perRecord(out) {
		texts := slices.Concat(m.To, m.Cc, []string{m.Subject, m.Text, out.Name})
		t.combined = t.each.list != nil && deepestList(templatePaths(texts...)) == nil
		t.envelope = func(s scope, content string) string {
			return append(g.mailEnvelope(s, at, m), "name: "+g.fileName(s, at+".attachment", out), "content: "+content).String()
		}
	} else {
		s := runScope()
		o.set("envelope", s.arrow(nil, g.mailEnvelope(s, at, m).String()))
	}
	return g.call("toMail", o.String())
}

// mailTable returns the options of a mail that shows its rows in its body.
func (g *generator) mailTable(t *target, at string) (o object) {
	m := t.Mail
	t.flat, t.context.Output = true, columns.Row
	g.parseDocument(t)
	var table object
	table.option("columns", mapped(t.fields, func(f field) string { return f.path[0].Name }))
	o.set("table", table.String())
	if g.choice(at+".table.per", m.Table.Per, "run, record") != "record" {
		s := runScope()
		o.set("envelope", s.arrow(nil, g.mailEnvelope(s, at, m).String()))
		return o
	}
	texts := slices.Concat(m.To, m.Cc, []string{m.Subject, m.Text, m.Table.Footer})
	t.combined = t.each.list != nil && deepestList(templatePaths(texts...)) == nil
	t.envelope = func(s scope, content string) string {
		return append(g.mailEnvelope(s, at, m), "content: "+content).String()
	}
	return o
}

func (g *generator) mailEnvelope(s scope, at string, m *model.Mail) (o object) {
	recipients := func(name string, templates []string) {
		o.set(name, array(mapped(templates, func(template string) string { return g.text(s, at+"."+name, template) })))
	}
	recipients("to", m.To)
	if len(m.Cc) > 0 {
		recipients("cc", m.Cc)
	}
	o.set("subject", g.text(s, at+".subject", m.Subject))
	if m.Text != "" {
		o.set("text", g.text(s, at+".text", m.Text))
	}
	if m.Table != nil && m.Table.Footer != "" {
		o.set("footer", g.text(s, at+".table.footer", m.Table.Footer))
	}
	return o
}
