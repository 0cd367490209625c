package generate

import (
	"cmp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
)

// field is a field of a target whose path is valid.
type field struct {
	model.Field
	at   string
	path model.Path
}

func (f field) isMapped() bool { return f.Value != nil }

// group returns the path of the innermost optional element around the field.
func (f field) group() model.Path {
	if len(f.Groups) == 0 {
		return nil
	}
	return f.path[:max(0, min(slices.Max(f.Groups), len(f.path)))]
}

// parseFields sets t.fields.
func (g *generator) parseFields(t *target) {
	at := t.at + "." + cmp.Or(t.fieldsKey, "fields")
	if t.Unchanged || !g.limit(at, len(t.Fields), maxFields) {
		return
	}
	for i, spec := range t.Fields {
		f := field{Field: spec, at: index(at, i)}
		if g.require(f.at+".to", f.To) != "" && t.flat {
			f.path = child(nil, columnName(f.To))
		} else {
			f.path = g.path(f.at+".to", f.To)
		}
		f.Type = g.choice(f.at+".type", f.Type, types)
		if f.Type == "" && t.SQL != nil && f.Declared != "" {
			f.Type = columns.Field(t.context.Driver, columns.Column{Type: f.Declared}).Type
		}
		g.onlyWith(f.at+".clear", f.Clear, "hl7")
		f.Quoted = f.Quoted || f.Write != ""
		conflicts := func(e field) bool { return (t.flat || e.isMapped() && f.isMapped()) && overlap(e.path, f.path) }
		switch {
		case f.path == nil:
		case slices.ContainsFunc(t.fields, conflicts):
			g.fail(f.at+".to", "field_conflict", "path", f.To)
		default:
			t.fields = append(t.fields, f)
		}
	}
	if !slices.ContainsFunc(t.fields, field.isMapped) && (t.HTTP == nil || len(t.fields) > 0) {
		g.fail(at, "nothing_mapped")
	}
	for _, f := range t.fields {
		inGroup := func(e field) bool { return e.isMapped() && hasPrefix(e.path, f.group()) }
		needed := f.Needed && (t.SQL == nil || t.SQL.Mode != "update")
		if !f.isMapped() && (needed || f.RequiredInGroup && slices.ContainsFunc(t.fields, inGroup)) {
			g.fail(f.at+".value", "field_unmapped", "name", f.To)
		}
	}
}

// overlap reports whether one document cannot have values at both paths.
func overlap(a, b model.Path) bool {
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return a[i].List != b[i].List
		}
	}
	return true
}

// requireField makes a field mandatory that identifies a row or a resource.
func (g *generator) requireField(t *target, at string, path model.Path) (field, bool) {
	i := slices.IndexFunc(t.fields, func(f field) bool { return f.isMapped() && slices.Equal(f.path, path) })
	if i < 0 {
		g.fail(at, "field_unmapped", "name", strings.Join(namesOf(path), "."))
		return field{}, false
	}
	t.fields[i].Required, t.fields[i].Retain = true, false
	return t.fields[i], true
}

// structure returns the part of a result that holds fields, whose paths share their first depth segments.
func (g *generator) structure(s scope, t *target, fields []field, depth int) expr.Expr {
	if i := slices.IndexFunc(fields, field.isMapped); i >= 0 {
		switch first := fields[i]; {
		case len(first.path) == depth:
			return g.fieldValue(t.scopeOf(s, first), t, first)
		case slices.Equal(first.path[:depth+1], t.batchList):
			return expr.List(g.structure(s, t, below(fields, depth, first.path[depth]), depth+1))
		case first.path[depth].List:
			return g.targetList(s, t, below(fields, depth, first.path[depth]), depth+1)
		}
	}
	var o expr.Fields
	seen := map[string]bool{}
	for _, f := range fields {
		if len(f.path) <= depth || f.path[depth].List || seen[f.path[depth].Name] {
			continue
		}
		switch segment := f.path[depth]; {
		case f.isMapped() || t.requiresElement(f, depth+1):
			seen[segment.Name] = true
			o.Set(segment.Name, g.structure(s, t, below(fields, depth, segment), depth+1))
		case t.flat && t.SQL == nil:
			o.Set(segment.Name, expr.Null)
		}
	}
	return optionalElement(o.Object(), fields, depth)
}

func below(fields []field, depth int, segment model.Segment) (inside []field) {
	for _, f := range fields {
		if len(f.path) > depth && f.path[depth] == segment {
			inside = append(inside, f)
		}
	}
	return inside
}

// requiresElement reports whether a WSDL requires the element around f even if nothing in it is mapped.
func (t *target) requiresElement(f field, depth int) bool {
	fromWSDL := t.SOAP != nil && strings.TrimSpace(t.Example) == ""
	return fromWSDL && len(f.path) > depth && !f.path[depth].List && !slices.Contains(f.Groups, depth)
}

// optionalElement omits an optional element without values, and checks the required fields of any other.
func optionalElement(code expr.Expr, fields []field, depth int) expr.Expr {
	if !slices.ContainsFunc(fields, func(f field) bool { return f.isMapped() && slices.Contains(f.Groups, depth) }) {
		return code
	}
	var required [][]string
	for _, f := range fields {
		if !f.isMapped() || !f.RequiredInGroup || len(f.group()) != depth {
			continue
		}
		inside := f.path[depth:]
		if lists := listsOf(inside); len(lists) > 0 {
			inside = lists[0]
		}
		names := namesOf(inside)
		if !slices.ContainsFunc(required, func(other []string) bool { return slices.Equal(other, names) }) {
			required = append(required, names)
		}
	}
	label := fields[0].path[:depth].String()
	if depth > 0 && fields[0].path[depth-1].List { // an element without values would only lengthen its list
		return optional(code, label, required)
	}
	return optionalOrNull(code, label, required)
}

// targetList returns a list with one element for each element of the source list that its own fields use.
func (g *generator) targetList(s scope, t *target, fields []field, depth int) expr.Expr {
	var paths []string
	for _, f := range fields {
		if f.isMapped() && len(listsOf(f.path[depth:])) == 0 {
			paths = append(paths, valuePaths(*f.Value)...)
		}
	}
	list := g.drivingList(paths)
	if t.hasLayout && paths == nil {
		list = g.commonList(fields)
	}
	code := g.repeat(s, loop{list: list}, func(s scope) expr.Expr { return g.structure(s, t, fields, depth) })
	if t.context.Output == columns.Text || slices.ContainsFunc(fields, func(f field) bool { return slices.Contains(f.Groups, depth) }) {
		code = withoutAbsent(code)
	}
	if t.context.Output == columns.Text || slices.ContainsFunc(fields, func(f field) bool { return f.Needed }) {
		return code
	}
	return g.unlessAbsent(s, list, code, expr.Absent)
}

func (g *generator) fieldValue(s scope, t *target, f field) expr.Expr {
	return g.orElse(s, expr.Null, func() expr.Expr {
		before, context := g.errors, t.context
		g.checkField(t, f)
		s.tolerant = f.Retain && !g.readsResponse(*f.Value) // an ID that is absent must not pass as unchanged
		o := g.withoutDefault(s, f.at+".value", *f.Value, cmp.Or(f.Type, "text"))
		if g.errors > before {
			return expr.Null
		}
		o.label = strings.Join(namesOf(f.path), ".")
		switch {
		case t.SQL != nil:
			context.Key = slices.Contains(t.SQL.Key, f.path[0].Name)
			g.warnOfRepeatedHour(t, f, o)
			for _, p := range columns.Check(context.Driver, f.Field, o.typ) {
				p.At = f.at
				g.add(p)
			}
		case (t.HTTP != nil || t.IsReply()) && f.path[0].Name == "json":
			o.label = strings.TrimPrefix(o.label, "json.")
		case t.HTTP != nil, t.IsReply():
			context.Output = columns.Text
		}
		o.label += g.lookupFileNote(f.Value.From)
		isCopy := f.Value.From != "" && f.Value.Default == "" && !f.Exact && !strings.Contains(f.Value.From, "$")
		if isCopy && f.Required && !f.Retain && listsOf(f.path) == nil {
			t.required = true
		}
		return g.convertedField(s, t, f, o, context)
	})
}

func (g *generator) checkField(t *target, f field) {
	g.checkOnEmpty(t, f)
	g.checkNotation(f.at+".write", f.Type, f.Write)
	g.upTo(f.at+".max_length", f.MaxLength, 1<<31-1)
	if f.Scale != nil {
		g.upTo(f.at+".scale", *f.Scale, 1000)
	}
	if f.Round != nil {
		g.upTo(f.at+".round", *f.Round, 100)
	}
	g.onlyWith(f.at+".round", f.Round != nil && !isNumber(f.Type) && !among(f.Type, "time, datetime"), "type: decimal, time, datetime")
	g.onlyWith(f.at+".write", f.Write != "" && !isParsed(f.Type), "type: decimal, date, datetime")
	g.onlyWith(f.at+".exact", f.Exact && cmp.Or(f.Type, "text") != "text", "type: text")
	g.onlyWith(f.at+".cell_format", f.CellFormat != "" && (!t.isWorkbook || !isNumber(f.Type) && !isDate(f.Type) || f.Quoted), "numbers and dates in a workbook")
	g.checkCellFormat(f.at+".cell_format", f.CellFormat)
	g.onlyWith(f.at+".retain", f.Retain && t.flat && t.SQL == nil, "sql")
}
