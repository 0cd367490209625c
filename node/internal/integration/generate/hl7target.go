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
	hl7target "signalbox.internal/node/internal/runtime/pipeline/target/hl7"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/hl7"
)

const maxHL7Example = 256 << 10

var (
	hl7SegmentName = regexp.MustCompile(`^[A-Z][A-Z0-9]{2}$`)
	// hl7FieldPath matches PID-5.1, OBX[2]-5[3] and OBX[].OBX-5. Its groups are the list, the path without it, the
	// segment, the occurrence and the field.
	hl7FieldPath = regexp.MustCompile(`^(?:(\w{3})\[\]\.)?(([A-Z][A-Z0-9]{2})(\[[1-9]\d{0,3}\])?-([1-9]\d{0,3})(?:\[[1-9]\d{0,2}\])?(?:\.[1-9]\d{0,2}){0,2})$`)
)

// hl7Patch is what a target changes in its starting message.
type hl7Patch struct {
	example *hl7.Message // nil if the record is the starting message
	drop    []string
	changes []hl7Change
}

// hl7Change is a field that is mapped or cleared.
type hl7Change struct {
	field
	segment string
	number  string // of the field
	place   string // its path without a list
	each    bool   // it applies to each occurrence of the segment
}

// relaysHL7 reports whether a target sends the received message, which must then be parsed with its layout.
func relaysHL7(m model.Model) bool {
	return m.Source.Format == "hl7" && slices.ContainsFunc(m.Targets, func(t model.Target) bool { return t.WritesHL7() && strings.TrimSpace(t.Example) == "" })
}

func (g *generator) hl7Writer(t *target) deferred[pipeline.Writer] {
	g.parseHL7(t, t.at+".hl7", t.HL7.Drop)
	o := hl7target.Options{Connection: t.Connection, OnNoAck: g.choice(t.at+".hl7.on_no_ack", t.HL7.OnNoAck, "retry, wait")}
	o.HL7Completion = g.hl7Completion(t.patch)
	g.dependOn("tcp", t.Connection)
	return func() pipeline.Writer { return hl7target.New(o) }
}

// parseHL7 is [generator.parseFields] for a target whose results are HL7 messages. It sets t.patch.
func (g *generator) parseHL7(t *target, at string, drop []string) {
	t.context.Output, t.patch = columns.Text, &hl7Patch{}
	switch {
	case strings.TrimSpace(t.Example) != "":
		t.patch.example = g.hl7Example(t)
	case g.m.Source.Format != "hl7":
		g.fail(t.at+".example", "hl7_example")
	case g.grouped || t.Each != "":
		g.fail(t.at+".example", "hl7_whole")
	}
	for _, name := range drop {
		if !hl7SegmentName.MatchString(name) || name == "MSH" {
			g.fail(at+".drop", "hl7_segment", "name", name)
		} else {
			t.patch.drop = append(t.patch.drop, name)
		}
	}
	g.onlyWith(t.at+".fields", t.Unchanged && len(t.Fields) > 0, "unchanged: false")
	if !g.limit(t.at+".fields", len(t.Fields), maxFields) {
		return
	}
	for i, spec := range t.Fields {
		if c, ok := g.hl7Change(t.patch, field{Field: spec, at: index(t.at+".fields", i)}); ok {
			t.patch.changes = append(t.patch.changes, c)
		}
	}
}

// hl7Example returns a message with only a header if the example is invalid.
func (g *generator) hl7Example(t *target) *hl7.Message {
	if g.limit(t.at+".example", len(t.Example), maxHL7Example) {
		lines := strings.FieldsFunc(t.Example, func(c rune) bool { return c == '\r' || c == '\n' })
		m, err := hl7.Parse(strings.Join(lines, "\r") + "\r")
		if g.check(t.at+".example", err) {
			return &m
		}
	}
	return &hl7.Message{Segments: []hl7.Segment{{Name: "MSH"}}}
}

func (g *generator) hl7Change(p *hl7Patch, f field) (c hl7Change, ok bool) {
	at, before := f.at+".to", g.errors
	match := hl7FieldPath.FindStringSubmatch(strings.ReplaceAll(f.To, `\.`, "."))
	if match == nil || match[1] != "" && (match[1] != match[3] || match[4] != "") {
		g.fail(at, "hl7_path", "path", f.To)
		return c, false
	}
	c = hl7Change{field: f, segment: match[3], number: match[5], place: match[2], each: match[1] != ""}
	c.path, c.Type = child(nil, c.place), g.choice(f.at+".type", f.Type, types)
	inExample := p.example == nil || slices.ContainsFunc(p.example.Segments, func(s hl7.Segment) bool { return s.Name == c.segment })
	switch {
	case c.segment == "MSH" && among(match[5], "1, 2"):
		g.fail(at, "hl7_delimiters")
	case slices.Contains(p.drop, c.segment):
		g.fail(at, "hl7_dropped", "name", c.segment)
	case !inExample && (c.each || c.segment[0] != 'Z'):
		g.fail(at, "hl7_not_in_example", "name", c.segment)
	case slices.ContainsFunc(p.changes, func(e hl7Change) bool { return e.place == c.place && e.each == c.each }):
		g.fail(at, "duplicate", "name", f.To)
	case f.Clear == (f.Value != nil && !isBlank(*f.Value)):
		g.fail(at, "hl7_value")
	}
	return c, g.errors == before
}

// hl7Content returns the message of a record.
func (g *generator) hl7Content(s scope, t *target) expr.Expr {
	p := t.patch
	if p.example == nil && g.m.Source.Format != "hl7" {
		return expr.Constant(value.Of("segments", []any{value.Of("MSH", value.Of())}))
	}
	t.reads, s.paths, s.opaque = s.paths, nil, false
	var values expr.Fields
	var cleared, repeated []string
	for _, c := range p.changes {
		switch {
		case c.Clear:
			cleared = append(cleared, c.place)
		case !c.each:
			values.Set(c.place, g.hl7Value(s, t, c.field))
		case !slices.Contains(repeated, c.segment):
			repeated = append(repeated, c.segment)
			values.Set(c.segment, g.hl7Occurrences(s, t, c.segment))
		}
	}
	if p.example != nil {
		t.values = *s.usage
	}
	return patchHL7(p, cleared, values.Object())
}

// hl7Occurrences returns the values for each occurrence of a segment. That of an example is repeated for each element
// of the list that its values use.
func (g *generator) hl7Occurrences(s scope, t *target, segment string) expr.Expr {
	changes := slices.DeleteFunc(slices.Clone(t.patch.changes), func(c hl7Change) bool { return !c.each || c.Clear || c.segment != segment })
	row := func(s scope) expr.Expr {
		var o expr.Fields
		for _, c := range changes {
			o.Set(c.place, g.hl7Value(s, t, c.field))
		}
		return o.Object()
	}
	list := model.Path{{Name: segment}, {List: true}}
	if t.patch.example != nil {
		list = g.exampleList(t.patch, segment)
	}
	if list == nil || g.grouped && t.patch.example == nil {
		return row(s)
	}
	return g.repeat(s, loop{list: list}, row)
}

// hl7Value returns the new value of a field: "" empties it, and an absent one leaves it unchanged.
func (g *generator) hl7Value(s scope, t *target, f field) expr.Expr {
	if f.Value.Constant == string(hl7.Null) || f.Value.Null {
		return expr.Constant(hl7Null)
	}
	return g.orElse(s, expr.Absent, func() expr.Expr {
		before := g.errors
		s.tolerant = f.Retain
		o := g.withoutDefault(s, f.at+".value", *f.Value, cmp.Or(f.Type, "text"))
		isCopy := o.hl7Copy != nil && f.Value.From != "" && cmp.Or(f.Type, "text") == "text" && f.MaxLength == 0
		needsNotation := f.Value.From != "" && !isCopy && isParsed(o.typ) && o.typ != "integer"
		if f.Type == "" && needsNotation {
			f.Type = o.typ
		}
		f.Quoted, f.Write = true, cmp.Or(f.Write, hl7Notations[f.Type])
		g.checkField(t, f)
		if g.errors > before {
			return expr.Absent
		}
		o.label = f.path[0].Name
		convert := func(code expr.Expr) expr.Expr { return g.converter(f.at+".value", o, f.Field, t.context).of(code) }
		var code expr.Expr
		switch {
		case isCopy:
			code = *o.hl7Copy
			if f.Required || f.Value.Default != "" {
				code = code.Or(convert(expr.Absent))
			}
		case f.Type == "time":
			code = expr.Transform("hl7Time", hl7Time, convert(o.code))
		case f.Type == "boolean":
			code = expr.Transform("hl7Boolean", hl7Boolean, convert(o.code))
		default:
			code = convert(o.code)
		}
		code = g.withStates(s, f, code, g.resultsOf(t, f))
		if f.Retain {
			return code
		}
		return code.Or(emptyText)
	})
}

func hl7Time(v any) any {
	if text, ok := v.(string); ok {
		return strings.ReplaceAll(text, ":", "")
	}
	return nil
}

func hl7Boolean(v any) any {
	switch value.String(v) {
	case "true":
		return "Y"
	case "false":
		return "N"
	}
	return nil
}

// hl7Notations has the default of [model.Field.Write] by type.
var hl7Notations = map[string]string{"date": "yyyyMMdd", "datetime": "yyyyMMddHHmmssxx"}
