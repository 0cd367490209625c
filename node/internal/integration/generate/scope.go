package generate

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
)

// scope is a position in a function.
type scope struct {
	*usage
	variables []variable // outermost first; none in a function that runs once per run
	depth     int
	tolerant  bool   // a field that is not declared may be absent
	mark      string // the decimal mark with which the text that is built here is read as a number

	aroundBatch bool // it has no record, because its value is for all members of a batch

	positional bool // positions will be counted in the text that is built here
}

// variable holds the record, or the current element of one of its lists.
type variable struct {
	path model.Path
	code expr.Expr

	isStepItem bool // it is the element for which a step with each is called
}

// usage is what a function reads.
type usage struct {
	paths    []model.Path
	expected []model.Path // those whose presence is yet to be checked
	opaque   bool         // it has values that paths does not cover
	meta     bool         // it reads a field of $meta

	readsStepIndex bool // see [numbered]
}

func runScope() scope { return scope{usage: &usage{}} }

func recordScope() scope { return scope{usage: &usage{}, variables: []variable{{code: expr.Record}}} }

func (s scope) enter(list model.Path) scope {
	s.variables = append(slices.Clip(s.variables), variable{path: list, code: expr.Variable(len(s.variables))})
	return s
}

func (s scope) itemDepth() int { return len(s.variables) - 1 }

func (s scope) item() expr.Expr { return s.variables[s.itemDepth()].code }

// locate returns the innermost variable that contains a path, and the path within it.
func (s scope) locate(p model.Path) (expr.Expr, model.Path) {
	for _, v := range slices.Backward(s.variables) {
		if hasPrefix(p, v.path) {
			return v.code, p[len(v.path):]
		}
	}
	return expr.Absent, nil
}

// read returns the single value at a path.
func (g *generator) read(s scope, at, text string) operand {
	value, list := g.readAll(g.withParentSegment(s, text), at, text)
	if list != nil {
		g.fail(at, "field_repeated", "path", text, "list", list.String())
	}
	if g.lines != nil && g.known[g.quietPath(text).String()].hasImpliedPlaces {
		value.code = withPoint(value)
	}
	return value
}

// readAll returns the value at a path. If the path passes through a list that is not in scope,
// it returns an array of all values, and that list.
func (g *generator) readAll(s scope, at, text string) (value operand, list model.Path) {
	p := g.fieldPath(at, text)
	switch {
	case p == nil:
		return empty, nil
	case len(s.variables) == 0 && (p[0].Name != "$meta" || variesInRun(g.m.Source, text)):
		g.fail(at, s.perRunProblem(), "path", text)
		return empty, nil
	case p[0].Name == "$meta":
		return g.readMeta(s, at, p), nil
	case g.indexedList(p) != nil:
		return g.readIndex(s, at, g.indexedList(p))
	}
	o := g.resolve(at, p)
	g.use(s, p, o)
	g.demand.values = append(g.demand.values, g.lineage(p)...)
	defer func() {
		g.demand.reads = append(g.demand.reads, fieldRead{path: p, key: value.code.Key, added: o.added, exact: s.positional})
	}()
	value, isHL7 := o.operand, g.m.Source.Format == "hl7" && !o.added
	value.label, value.hl7Copy = strings.Join(namesOf(g.withinRow(p)), "."), nil
	if g.isEDI() {
		value.label = strings.Join(namesOf(g.withinRow(p).WithoutTag()), ".")
	}
	if texts := g.textsOf(p, o); texts != nil && (g.lines == nil || o.notation != plain) {
		value.fields = texts
	}
	from, rest := g.locate(s, p)
	if lists := listsOf(rest); len(lists) > 0 {
		value.code = g.allValues(from, rest)
		if parent, ok := g.textElement(rest, o); ok {
			value.code = xmlTexts(g.allValues(from, parent), value.label)
		}
		return value, p[:len(p)-len(rest)+len(lists[0])]
	}
	switch parent, isText := g.textElement(rest, o); {
	case isHL7 && isRepetition(p[:len(p)-len(rest)]):
		value = withHL7Field(s, value, from, repetitionPath(from, rest))
	case isHL7 && len(rest) > 0:
		value.label = rest[0].Name
		value = withHL7Field(s, value, from, expr.Constant(value.label))
	case isText:
		value.code = xmlText(access(from, parent), value.label)
	case len(rest) == 1 && (o.added || g.isTable() && !o.optional):
		value.code = from.Member(rest[0].Name)
	default:
		value.code = access(from, rest)
	}
	value.code = g.requireResponseValue(s, p, value.code)
	return value, nil
}

// textElement returns the element whose text a path into an XML source reads.
func (g *generator) textElement(p model.Path, o origin) (element model.Path, ok bool) {
	if g.m.Source.Format != "xml" || o.added || len(p) == 0 || p[len(p)-1].Name != "#text" {
		return nil, false
	}
	return p[:len(p)-1], true
}

// allValues returns a value for each element of the lists in a path.
func (g *generator) allValues(from expr.Expr, p model.Path) expr.Expr {
	if g.m.Source.Format == "hl7" {
		return hl7Values(from, p)
	}
	return valuesAt(from, p)
}

// withHL7Field returns an operand that reads a field of an HL7 message.
func withHL7Field(s scope, o operand, from, path expr.Expr) operand {
	o.code, o.hl7Copy = hl7Field(from, path, s.positional), new(hl7Copy(from, path))
	return o
}

func (g *generator) readMeta(s scope, at string, p model.Path) operand {
	s.meta = true
	value := operand{code: empty.code, label: p.String(), typ: "text", notation: plain}
	fields := metaFields(g.m.Source)
	i := slices.IndexFunc(fields, func(f model.SourceField) bool { return f.Path == value.label })
	g.usesFileName = g.usesFileName || fileNameMeta.MatchString(value.label)
	isParameter := len(p) == 3 && among(p[1].Name, "params, query") && transportOf(g.m.Source) == "http"
	g.noteParameter(p)
	switch {
	case i >= 0 && value.label == "$meta.date": // a sample, or a record that an earlier release has rejected, can lack it
		value.code, value.typ = expr.Meta("date").Or(expr.Meta("time")), fields[i].Type
	case i >= 0 && len(p) == 2:
		value.code, value.typ = expr.Meta(p[1].Name), fields[i].Type
	case isParameter:
		value.code = access(expr.MetaFields, p[1:])
	default:
		g.fail(at, "field_unavailable", "path", value.label)
	}
	return value
}

// use notes that a function reads a field, and arranges the check of its presence.
func (g *generator) use(s scope, p model.Path, o origin) {
	s.paths = appendPath(s.paths, p)
	switch {
	case g.m.Source.Format == "hl7" && !o.added && len(p) > 1, g.segmentList(p) != "": // the checks cannot read groups or lists of segments
		s.opaque = true
	case o.optional:
	case g.isTable() && !o.added:
		if name := p[len(p)-1].Name; !slices.Contains(g.columns, name) {
			g.columns = append(g.columns, name)
		}
	case !s.tolerant || o.typ != "":
		s.expected = appendPath(s.expected, g.expectedPath(p))
	}
}

// shapeCheck returns the check, if any, for the fields read since the last one.
func (g *generator) shapeCheck(s scope) []expr.Expr {
	paths := s.expected
	s.expected = nil
	if len(paths) == 0 {
		return nil
	}
	return []expr.Expr{g.fieldsCheck(paths)}
}

func (g *generator) fieldsCheck(paths []model.Path) expr.Expr {
	var attributes []string
	if g.m.Source.Format == "xml" && g.sampled {
		attributes = g.sampleAttributes()
	}
	return expectFields(paths, g.m.Source.Format, attributes)
}

// sampleAttributes returns the names of the attributes among the source's fields.
func (g *generator) sampleAttributes() []string {
	names := []string{}
	for _, f := range g.m.Source.Fields {
		if p, err := model.ParsePath(f.Path); err == nil && len(p) > 0 && strings.HasPrefix(p[len(p)-1].Name, "@") {
			names = append(names, p[len(p)-1].Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// loop describes an array with one element for each element of a list in the record.
type loop struct {
	list     model.Path
	required bool                  // the list must not be empty
	filter   func(scope) expr.Expr // optional
}

// repeat returns the array. It has a single element if the list is already in scope.
func (g *generator) repeat(s scope, l loop, element func(scope) expr.Expr) expr.Expr {
	from, rest := g.locate(s, l.list)
	lists := listsOf(rest)
	if len(lists) == 0 {
		return expr.List(element(s))
	}
	list := l.list[:len(l.list)-len(rest)+len(lists[0])]
	inner := s.enter(list)
	var code expr.Expr
	if name := rest.HL7List(); name != "" && g.m.Source.Format == "hl7" {
		code = hl7Segments(from, name)
	} else if g.m.Source.Format == "hl7" && isRepetition(lists[0]) {
		code = hl7Repetitions(from, rest[0].Name)
	} else {
		code = access(from, rest[:len(lists[0])-1])
	}
	if l.required {
		code = nonEmpty(code, list.String())
	} else {
		code = asList(code)
	}
	if len(lists) > 1 {
		return code.FlatMap(inner.itemDepth(), g.repeat(inner, l, element))
	}
	if l.filter != nil {
		return code.MapWhere(inner.itemDepth(), l.filter(inner), element(inner))
	}
	return code.Map(inner.itemDepth(), element(inner))
}

// deepestList returns the most deeply nested list among paths, which need not be valid.
func deepestList(paths []string) (deepest model.Path) {
	for _, text := range paths {
		if lists := listsOf(new(report).path("", text)); len(lists) > len(listsOf(deepest)) {
			deepest = lists[len(lists)-1]
		}
	}
	return deepest
}
