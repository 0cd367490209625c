package generate

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
)

const drivers = "postgres, mysql, sqlite"

// columnType matches the types that may appear in CREATE TABLE.
var columnType = regexp.MustCompile(`^[A-Za-z][\w ]*(\(\d+(, ?\d+)?\))?[\w ]*(\[\])?$`)

func (g *generator) tableWriter(t *target, o object) string {
	at, q := t.at+".sql", t.SQL
	t.flat, t.context.Output, t.context.Driver = true, columns.Row, g.requireChoice(at+".driver", q.Driver, drivers)
	g.onlyWith(t.at+".unchanged", t.Unchanged, "http, soap, file, mail, publish")
	g.parseFields(t)
	o.option("driver", q.Driver)
	o.option("schema", q.Schema)
	o.option("table", g.require(at+".table", q.Table))
	o.option("mode", g.requireChoice(at+".mode", q.Mode, "insert, upsert, update, replace, mirror"))
	o.option("key", q.Key)
	o.option("create", q.Create)
	key := g.tableKey(t)
	g.omitCopiesBack(t)
	var list []string
	for _, f := range t.fields {
		if f.isMapped() {
			list = append(list, g.column(t, f).String())
		}
	}
	o.set("columns", array(list))
	g.onlyWith(at+".on_empty", q.OnEmpty != "" && !t.updatesRows(), "mode: upsert, update")
	g.choice(at+".on_empty", q.OnEmpty, "retain, erase")
	g.onlyWith(at+".max_removed", q.MaxRemoved != nil && q.Mode != "mirror", "mode: mirror")
	switch q.Mode {
	case "mirror":
		o.set("mirror", g.mirrorOptions(t, key))
	case "insert":
		if s := g.m.Source; (s.Query != nil || s.Request != nil) && g.m.ChangedStep() == nil {
			g.warn(at+".mode", "insert_per_run")
		}
	case "update":
		if len(list) == len(key) {
			g.fail(t.at+".fields", "nothing_mapped")
		}
	case "replace":
		g.require(t.at+".each", t.Each)
		g.replaceByKey(t, key)
	}
	g.dependOn("ctx.conn.sql", t.Connection)
	t.table = o
	return g.call("toTable", o.String())
}

func (g *generator) tableKey(t *target) (key []field) {
	at, q := t.at+".sql.key", t.SQL
	if len(q.Key) == 0 && among(q.Mode, "upsert, update, replace, mirror") {
		g.fail(at, "required")
	}
	for i, name := range q.Key {
		if slices.Contains(q.Key[:i], name) {
			g.fail(at, "duplicate", "name", name)
		} else if f, ok := g.requireField(t, at, child(nil, name)); ok {
			key = append(key, f)
		}
	}
	return key
}

func (g *generator) column(t *target, f field) (o object) {
	name, driver := f.path[0].Name, t.context.Driver
	o.option("name", name)
	if cast := columns.Placeholder(driver, f.Field); cast != "?" {
		o.option("cast", cast)
	}
	g.emptyColumn(t, f, &o)
	assumed := columns.Assumed(t.SQL, f.Field, name)
	o.option("assumed", assumed)
	o.option("clock", assumed == "" && f.Value != nil && f.Value.From == "$meta.time")
	if t.SQL.Create {
		if f.Declared != "" && !columnType.MatchString(f.Declared) {
			g.fail(f.at+".declared", "invalid", "reason", "must be a column type such as numeric(10,2)")
		}
		o.option("declared", cmp.Or(f.Declared, columns.NewType(driver, f.Field, slices.Contains(t.SQL.Key, name))))
		o.option("required", f.Required)
	}
	return o
}

func (g *generator) httpWriter(t *target, o object) string {
	at, h := t.at+".http", t.HTTP
	if strings.Contains(h.MediaType, "xml") || strings.Contains(h.MediaType, "urlencoded") {
		t.context.Output = columns.Text
	}
	if t.Unchanged {
		g.unchangedRequest(t)
	} else {
		g.parseFields(t)
	}
	for _, f := range t.fields {
		switch isParameter := len(f.path) > 1 && among(f.path[0].Name, "params, query, headers"); {
		case !f.isMapped():
		case isParameter:
			g.checkCredential(f.at+".value", f.path[1].Name, *f.Value)
		case f.path[0].Name != "json":
			g.fail(f.at+".to", "request_field", "path", f.To)
		}
	}
	for _, match := range pathParameter.FindAllStringSubmatch(h.Path, -1) {
		g.requireField(t, at+".path", model.Path{{Name: "params"}, {Name: match[1]}})
	}
	g.checkURL(at+".path", h.Path)
	o.option("method", g.requireChoice(at+".method", strings.ToUpper(h.Method), "POST, PUT, PATCH, DELETE, GET"))
	o.option("path", h.Path)
	o.option("mediaType", h.MediaType)
	g.dependOn("ctx.conn.http", t.Connection)
	return g.call("toHttp", append(o, g.responseOptions(t)...).String())
}

// unchangedRequest sends the record as the body. Parameters and headers are still mapped.
func (g *generator) unchangedRequest(t *target) {
	parameters := *t
	parameters.Unchanged, parameters.Fields = false, slices.Clone(t.Fields)
	for i, f := range t.Fields {
		if strings.HasPrefix(f.To, "json") {
			parameters.Fields[i] = model.Field{To: f.To}
		}
	}
	if slices.ContainsFunc(parameters.Fields, func(f model.Field) bool { return f.Value != nil }) {
		g.parseFields(&parameters)
	}
	t.fields = parameters.fields
	t.envelope = func(s scope, content string) string {
		o := object{"json: " + content}
		if g.m.Source.Format == "bytes" {
			o = object{"blob: " + content}
		}
		for _, name := range []string{"params", "query", "headers"} {
			if fields := below(t.fields, 0, model.Segment{Name: name}); len(fields) > 0 {
				o.set(name, g.structure(s, t, fields, 1))
			}
		}
		return o.String()
	}
}

func (g *generator) soapWriter(t *target, o object) string {
	t.context.Output = columns.Text
	g.parseDocument(t)
	o.option("operation", g.require(t.at+".soap.operation", t.SOAP.Operation))
	g.dependOn("ctx.conn.soap", t.Connection)
	return g.call("toSoap", append(o, g.responseOptions(t)...).String())
}

// parseDocument is parseFields for a target that cannot receive bytes.
func (g *generator) parseDocument(t *target) {
	if t.Unchanged && g.m.Source.Format == "bytes" {
		g.fail(t.at+".unchanged", "bytes")
	}
	g.parseFields(t)
}

func (g *generator) brokerWriter(t *target, o object) string {
	at, p := t.at+".publish", t.Publish
	g.parseDocument(t)
	g.require(at+".topic", p.Topic+p.Exchange)
	g.onlyWith(at+".exchange", p.Exchange != "" && p.Broker != "amqp", "broker: amqp")
	g.onlyWith(at+".key", p.Key != "" && among(p.Broker, "amqp, mqtt"), "broker: topic, kafka")
	o.option("broker", g.requireChoice(at+".broker", p.Broker, "topic, amqp, kafka, mqtt"))
	o.option("exchange", p.Exchange)
	t.envelope = func(s scope, content string) string {
		message := object{"topic: " + g.text(s, at+".topic", p.Topic)}
		if p.Key != "" {
			message.set("key", g.text(s, at+".key", p.Key))
		}
		message.set("json", content)
		return message.String()
	}
	if among(p.Broker, "amqp, kafka, mqtt") {
		g.dependOn("ctx.conn."+p.Broker, t.Connection)
	} else if !strings.Contains(p.Topic, "{") {
		g.dependOn("ctx.publish", p.Topic, "null")
	}
	return g.call("toBroker", o.String())
}

func (g *generator) text(s scope, at, template string) string {
	return g.orElse(s, quote(template), func() string { return g.template(s, at, template, false).code })
}
