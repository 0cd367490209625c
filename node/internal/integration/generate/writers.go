package generate

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/node/internal/runtime/pipeline/target/broker"
	httptarget "signalbox.internal/node/internal/runtime/pipeline/target/http"
	"signalbox.internal/node/internal/runtime/pipeline/target/soap"
	"signalbox.internal/node/internal/runtime/pipeline/target/table"
	"signalbox.internal/node/service"
)

const drivers = "postgres, mysql, sqlite, sqlserver, oracle"

// columnType matches the types that may appear in CREATE TABLE.
var columnType = regexp.MustCompile(`^[A-Za-z][\w ]*(\(\d+(, ?\d+)?\))?[\w ]*(\[\])?$`)

func (g *generator) tableWriter(t *target) deferred[pipeline.Writer] {
	at, q := t.at+".sql", t.SQL
	t.flat, t.context.Output, t.context.Driver = true, columns.Row, g.requireChoice(at+".driver", q.Driver, drivers)
	g.onlyWith(t.at+".unchanged", t.Unchanged, "http, soap, file, mail, publish")
	g.fillScope(t)
	g.parseFields(t)
	o := &table.Options{Key: nilIfEmpty(q.Key), Create: q.Create}
	o.TableName = pipeline.TableName{Connection: t.Connection, Driver: q.Driver, Schema: q.Schema, Table: g.require(at+".table", q.Table)}
	o.Mode = g.requireChoice(at+".mode", q.Mode, "insert, upsert, update, replace, mirror")
	t.table = o
	g.checkRowDriver(t)
	key := g.tableKey(t)
	g.omitCopiesBack(t)
	for _, f := range t.fields {
		if f.isMapped() {
			o.Columns = append(o.Columns, g.column(t, f))
		}
	}
	g.onlyWith(at+".on_empty", q.OnEmpty != "" && !t.updatesRows(), "mode: upsert, update")
	g.choice(at+".on_empty", q.OnEmpty, "retain, erase")
	g.onlyWith(at+".max_removed", q.MaxRemoved != nil && q.Mode != "mirror", "mode: mirror")
	switch q.Mode {
	case "mirror":
		o.Mirror, o.Scope = g.mirrorOptions(t, key), g.scopeOptions(t)
	case "insert":
		if s := g.m.Source; (s.Query != nil || s.Request != nil) && g.m.ChangedStep() == nil && s.Position == nil {
			g.warn(at+".mode", "insert_per_run")
		} else if RepeatsLines(g.m, t.Target) {
			g.warn(at+".mode", "insert_of_lines")
		} else if len(s.Layout) > 0 && g.m.ChangedStep() == nil {
			g.warn(at+".mode", "insert_of_file")
		}
	case "update":
		if len(o.Columns) == len(key) {
			g.fail(t.at+".fields", "nothing_mapped")
		}
	case "replace":
		g.require(t.at+".each", t.Each)
		g.replaceByKey(t, key)
	}
	g.dependOn("sql", t.Connection)
	return func() pipeline.Writer { return table.New(*o) }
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

func (g *generator) column(t *target, f field) table.Column {
	name, driver := f.path[0].Name, t.context.Driver
	c := table.Column{Name: name, Assumed: columns.Assumed(t.SQL, f.Field, name)}
	if cast := columns.Placeholder(driver, f.Field); cast != "?" {
		c.Cast = cast
	}
	g.emptyColumn(t, f, &c)
	c.Clock = c.Assumed == "" && f.Value != nil && f.Value.From == "$meta.time"
	if t.SQL.Create {
		if f.Declared != "" && !columnType.MatchString(f.Declared) {
			g.fail(f.at+".declared", "invalid", "reason", "must be a column type such as numeric(10,2)")
		}
		c.Declared, c.Required = cmp.Or(f.Declared, columns.NewType(driver, f.Field, slices.Contains(t.SQL.Key, name))), f.Required
		c.Add = t.SQL.Adds(f.Field, name)
	} else if f.AddColumn {
		g.warn(f.at+".add_column", "inapplicable", "with", "create: true")
	}
	return c
}

func (g *generator) httpWriter(t *target) deferred[pipeline.Writer] {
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
	o := httptarget.Options{Path: h.Path, MediaType: h.MediaType, Batch: g.batchOptions(t)}
	o.Method = g.requireChoice(at+".method", strings.ToUpper(h.Method), "POST, PUT, PATCH, DELETE, GET")
	o.TargetOptions = g.responseOptions(t)
	g.dependOn("http", t.Connection)
	return func() pipeline.Writer { return httptarget.New(o) }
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
	t.envelope = func(s scope, content expr.Expr) expr.Expr {
		var o expr.Fields
		if g.m.Source.Format == "bytes" {
			o.Set("blob", content)
		} else {
			o.Set("json", t.unchangedBody(content))
		}
		for _, name := range []string{"params", "query", "headers"} {
			if fields := below(t.fields, 0, model.Segment{Name: name}); len(fields) > 0 {
				o.Set(name, g.structure(s, t, fields, 1))
			}
		}
		return o.Object()
	}
}

func (g *generator) soapWriter(t *target) deferred[pipeline.Writer] {
	t.context.Output = columns.Text
	g.parseDocument(t)
	o := soap.Options{Operation: g.require(t.at+".soap.operation", t.SOAP.Operation)}
	o.TargetOptions = g.responseOptions(t)
	g.dependOn("soap", t.Connection)
	return func() pipeline.Writer { return soap.New(o) }
}

// parseDocument is parseFields for a target that cannot receive bytes.
func (g *generator) parseDocument(t *target) {
	if t.Unchanged && g.m.Source.Format == "bytes" {
		g.fail(t.at+".unchanged", "bytes")
	}
	g.parseFields(t)
}

func (g *generator) brokerWriter(t *target) deferred[pipeline.Writer] {
	at, p := t.at+".publish", t.Publish
	g.parseDocument(t)
	g.require(at+".topic", p.Topic+p.Exchange)
	g.onlyWith(at+".exchange", p.Exchange != "" && p.Broker != "amqp", "broker: amqp")
	g.onlyWith(at+".key", p.Key != "" && among(p.Broker, "amqp, mqtt"), "broker: topic, kafka")
	o := broker.Options{Broker: g.requireChoice(at+".broker", p.Broker, "topic, amqp, kafka, mqtt"), Connection: t.Connection}
	if p.Exchange != "" {
		o.Exchange = &p.Exchange
	}
	t.envelope = func(s scope, content expr.Expr) expr.Expr {
		var message expr.Fields
		message.Set("topic", g.text(s, at+".topic", p.Topic))
		if p.Key != "" {
			message.Set("key", g.text(s, at+".key", p.Key))
		}
		message.Set("json", content)
		return message.Object()
	}
	if among(p.Broker, "amqp, kafka, mqtt") {
		g.dependOn(p.Broker, t.Connection)
	} else if !strings.Contains(p.Topic, "{") {
		g.dependOn(service.UseTopic, p.Topic)
	}
	return func() pipeline.Writer { return broker.New(o) }
}

func (g *generator) text(s scope, at, template string) expr.Expr {
	return g.orElse(s, expr.Constant(template), func() expr.Expr { return g.template(s, at, template, false).code })
}

// nilIfEmpty is for an option whose empty list would differ from its default.
func nilIfEmpty[T any](list []T) []T {
	if len(list) == 0 {
		return nil
	}
	return list
}
