package generate

import (
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/engine/quickjs/syntax"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// The header of a group is what later parts read outside $rows. The node rejects a group whose members disagree in it.

// hl7FieldName matches the segment and the number of the field in a path such as PID[2]-5.1.
var hl7FieldName = regexp.MustCompile(`^(\w{3})(?:\[\d+\])?(?:-(\d+))?`)

// noteHeader adds a path that is read to the header, if it is a field of the group's members. A list counts as a whole.
func (g *generator) noteHeader(p model.Path) {
	if !g.grouped || len(p) == 0 {
		return
	}
	if i := slices.IndexFunc(p, func(s model.Segment) bool { return s.List }); i > 0 {
		p = p[:i]
	}
	if _, isOfMembers := g.known[rowsPrefix+p[:1].String()]; isOfMembers || !g.isAddedName(p[0].Name) {
		g.demand.header = appendPath(g.demand.header, p)
	}
}

// noteHeaderOfExpression adds the fields that an expression reads.
func (g *generator) noteHeaderOfExpression(s scope, at, code string) {
	if !g.grouped || len(s.variables) == 0 {
		return
	}
	variables := []string{"record"}
	if len(s.variables) == 1 {
		variables = append(variables, "item")
	}
	for _, names := range syntax.Members(code, variables...) {
		if len(names) == 0 {
			g.fail(at, "group_expression")
			return
		}
		if g.isTable() && !strings.HasPrefix(names[0], "$") {
			names = names[:1]
		}
		g.noteHeader(mapped(names, func(name string) model.Segment { return model.Segment{Name: name} }))
	}
}

// headerFields returns the paths of the header that are not part of the key. It requires all later parts.
func (g *generator) headerFields(group model.Group) (fields []pipeline.HeaderField) {
	by := mapped(group.By, func(text string) string { return g.quietPath(text).String() })
	for _, p := range g.demand.header {
		if slices.Contains(by, p.String()) {
			continue
		}
		f := pipeline.HeaderField{Name: strings.Join(namesOf(p), ".")}
		if parts := hl7FieldName.FindStringSubmatch(p[0].Name); g.m.Source.Format == "hl7" && parts != nil {
			f.Segment = strings.TrimSuffix(parts[1]+"."+parts[2], ".")
		} else {
			f.Path = namesOf(p)
			f.Type, f.Converter = g.headerType(p)
		}
		fields = append(fields, f)
	}
	return fields
}

// headerType returns the settings with which two notations of one value agree.
func (g *generator) headerType(p model.Path) (typ string, converter *value.Object) {
	field, isKnown := g.known[p.String()]
	if !isKnown && !g.isAddedName(p[0].Name) {
		field.notation = fromSource
	}
	if typ = widened(g.usedType(field.operand, p)); typ == "" {
		return "", nil
	}
	f := model.Field{Type: typ, Value: &model.Value{Read: field.read}}
	return typ, converterSpec(columns.Convert(f, columns.Context{Source: g.m.Source, Plain: field.notation&fromSource == 0}))
}

// usedType returns the parsed type of an operand, or else that of a target's field which copies p, or else "".
func (g *generator) usedType(o operand, p model.Path) string {
	switch {
	case isParsed(o.typ):
		return o.typ
	case o.read != "":
		return readType(o)
	}
	for _, t := range g.m.Targets {
		for _, f := range t.Fields {
			if f.Value == nil || f.Value.Dictionary != nil || !slices.Equal(g.quietPath(f.Value.From), p) {
				continue
			}
			if f.Type == "" && t.SQL != nil && f.Declared != "" {
				f.Type = columns.Field(t.SQL.Driver, columns.Column{Type: f.Declared}).Type
			}
			if isParsed(f.Type) {
				return f.Type
			}
		}
	}
	return ""
}

// quietPath is fieldPath for a text whose problems another part reports.
func (g *generator) quietPath(text string) model.Path {
	return (&generator{m: g.m, grouped: g.grouped, copies: g.copies, known: g.known, lookups: g.lookups, responses: g.responses}).fieldPath("", text)
}
