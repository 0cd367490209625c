package generate

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
)

const (
	types      = "text, integer, decimal, date, time, datetime, boolean, json"
	rowsPrefix = "$rows[]."
)

var (
	rowsPath      = model.Path{{Name: "$rows"}, {List: true}}
	pathParameter = regexp.MustCompile(`\{([^{}]+?)(?:\.\.\.)?\}`)
)

// origin describes a field that the source has or a step adds.
type origin struct {
	operand
	optional bool // its presence is not checked
	added    bool // by a step
	closed   bool // it has only the members that are declared
	isCopy   bool // it is the field of a step list

	hasImpliedPlaces bool // as a column of a layout
}

func (g *generator) isTable() bool {
	return isTableFormat(g.m.Source.Format) && len(g.m.Source.Layout) == 0
}

func (g *generator) declare(p model.Path, o origin) {
	g.known[p.String()] = o
	g.fields = append(g.fields, model.SourceField{Path: p.String(), Type: o.typ, Optional: o.optional && !o.added})
}

func (g *generator) declareSource() {
	fields := g.m.Source.Fields
	switch format := g.m.Source.Format; {
	case format == "bytes":
		fields = []model.SourceField{{Path: "size", Type: "integer"}}
	case among(format, "text, lines") && len(fields) == 0:
		fields = []model.SourceField{{Path: "text"}}
	case !g.limit("source.fields", len(fields), maxFields):
		return
	}
	// Such a source must list some columns for their type, which says nothing about the others.
	typesColumns := g.m.Source.Decimal == "comma" && readsDatabase(g.m.Source)
	for i, f := range fields {
		at := index("source.fields", i)
		g.limit(at+".doc", len(f.Doc), maxDoc)
		if p := g.fieldPath(at+".path", f.Path); p != nil && (p.ParentDepth() <= len(g.parents) || namesParent(g.m)) {
			o := operand{typ: cmp.Or(g.choice(at+".type", f.Type, types), "text"), notation: fromSource}
			if isNumber(o.typ) && typesColumns {
				o.notation = plain
			}
			o.read = g.fieldNotation(at+".read", o.typ, f.Read)
			g.declare(p, origin{operand: o, optional: f.Optional})
		}
		onlyTypesColumn := typesColumns && f.Type != ""
		g.sampled = g.sampled || !f.Optional && !onlyTypesColumn
	}
}

func metaFields(s model.Source) []model.SourceField {
	var names []string
	switch transportOf(s) {
	case "file":
		names = []string{"file", "stem", "extension"}
	case "imap":
		names = []string{"sender", "subject"}
		if s.Attachments != "" {
			names = append(names, "file", "stem", "extension")
		}
	case "topic", "kafka":
		names = []string{"topic", "key"}
	case "amqp", "mqtt":
		names = []string{"topic"}
	case "http":
		for _, match := range pathParameter.FindAllStringSubmatch(textSetting(s.Channel, "path"), -1) {
			names = append(names, model.Path{{Name: "params"}, {Name: match[1]}}.String())
		}
	}
	fields := []model.SourceField{{Path: "$meta.time", Type: "datetime"}, {Path: "$meta.run", Type: "text"}, {Path: "$meta.line", Type: "integer"}}
	if transportOf(s) == "imap" {
		fields = append(fields, model.SourceField{Path: "$meta.date", Type: "datetime"})
	}
	if p := PositionOf(s); p != nil {
		fields = append(fields, model.SourceField{Path: model.PositionPath, Type: p.Type})
	}
	for _, name := range append(names, fileMetaNames(s)...) {
		fields = append(fields, model.SourceField{Path: "$meta." + name, Type: "text"})
	}
	return fields
}

func (g *generator) recordStage() {
	stage := model.Stage{Fields: slices.Concat(g.shortFields(g.fields), metaFields(g.m.Source)), Lists: []string{}}
	seen := map[string]bool{}
	if g.grouped {
		stage.Lists, seen[rowsPath.String()] = []string{rowsPath.String()}, true
	}
	for _, f := range g.fields {
		p, _ := model.ParsePath(f.Path) //nolint:errcheck // declare formatted it
		for _, list := range mapped(listsOf(p), g.shortPath) {
			if !seen[list] {
				stage.Lists, seen[list] = append(stage.Lists, list), true
			}
		}
	}
	stage.Indexes, stage.Repetitions = g.indexFields(stage.Lists), g.repetitionFields()
	g.stages = append(g.stages, stage)
}

// path returns nil for an empty or invalid path.
func (r *report) path(at, text string) model.Path {
	p, err := model.ParsePath(text)
	if !r.check(at, err) || !r.limit(at, len(p), maxSegments) {
		return nil
	}
	return p
}

// columnName returns the name that text means where nothing is nested, so that its dots need no escape.
func columnName(text string) string {
	if p, err := model.ParsePath(text); err == nil && len(p) == 1 && !p[0].List {
		return p[0].Name
	}
	return text
}

// fieldPath parses the required path of a value in a record.
func (g *generator) fieldPath(at, text string) model.Path {
	if p := g.detachedField(at, text); p != nil {
		return p
	}
	if p := g.repetitionField(at, text); p != nil {
		return p
	}
	if p := g.segmentField(at, text); p != nil {
		return p
	}
	rest, inRows := strings.CutPrefix(g.require(at, text), rowsPrefix)
	flat := g.isTable() || g.m.Source.Format == "hl7"
	switch {
	case !flat || rest == "" || rest[0] == '$':
		return g.ediPath(at, g.path(at, text))
	case inRows:
		return child(rowsPath, columnName(rest))
	}
	return child(nil, columnName(rest))
}

// listPath parses the optional path of a list, whose last brackets can be omitted.
func (g *generator) listPath(at, text string) model.Path {
	p := g.ediPath(at, g.path(at, text))
	if len(p) == 0 {
		return nil
	}
	if !p[len(p)-1].List {
		p = append(p, model.Segment{List: true})
	}
	g.detachedField(at, p.String()) // reports a list inside a copied segment
	isHL7List := g.segmentList(p) != "" && len(g.withinRow(p)) == 2 || g.repetitionField(at, p.String()) != nil
	if o := g.resolve(at, p); !o.added && !isHL7List && (g.isTable() || g.m.Source.Format == "hl7") {
		g.fail(at, "field_unavailable", "path", text)
	}
	return p
}

// resolve describes a path at the current stage, and reports it if it cannot exist.
func (g *generator) resolve(at string, p model.Path) origin {
	g.noteResponse(at, p)
	g.noteHeader(p)
	g.noteParent(at, g.withinRow(p))
	g.demand.named = append(g.demand.named, g.lineage(p)...)
	g.demand.resolved = append(g.demand.resolved, fieldRead{path: p})
	return g.originOf(at, g.describedBy(p))
}

func (g *generator) originOf(at string, p model.Path) origin {
	text := p.String()
	if g.grouped && p[0] == rowsPath[0] {
		g.usesRows = true
		if hasPrefix(rowsPath, p) {
			return origin{added: true, optional: true}
		}
	}
	if o, ok := g.known[text]; ok {
		return o
	}
	for n := len(p) - 1; n > 0; n-- {
		if parent := g.known[p[:n].String()]; parent.added {
			if parent.closed {
				g.fail(at, "field_unavailable", "path", text)
			}
			return origin{operand: operand{notation: parent.notation}, added: true, optional: parent.optional}
		} else if parent.typ == "json" {
			return origin{operand: operand{notation: fromSource}, optional: true}
		}
	}
	o, isParent := origin{operand: operand{notation: fromSource}, optional: true}, false
	for _, f := range g.fields {
		if strings.HasPrefix(f.Path, text+".") || strings.HasPrefix(f.Path, text+"[]") {
			isParent, o.optional = true, o.optional && f.Optional
		}
	}
	switch {
	case isParent:
		return o
	case g.withinRow(p).ParentDepth() > len(g.parents) && !namesParent(g.m): // see [generator.noteParent]
	case slices.ContainsFunc(namesOf(g.withinRow(p)), g.isAddedName):
		g.fail(at, "field_unavailable", "path", text)
	case g.sampled && g.m.Source.Format != "hl7" && !g.isEDI():
		g.warn(at, "field_unknown", "path", text)
	}
	o.optional = false
	return o
}

// withinRow returns the path that a field of a group's member had before the group step.
func (g *generator) withinRow(p model.Path) model.Path {
	if g.grouped && hasPrefix(p, rowsPath) {
		return p[len(rowsPath):]
	}
	return p
}

func child(p model.Path, name string) model.Path {
	return append(slices.Clip(p), model.Segment{Name: name})
}

func hasPrefix(p, prefix model.Path) bool {
	return len(p) >= len(prefix) && slices.Equal(p[:len(prefix)], prefix)
}

// listsOf returns the lists that a path passes through, outermost first.
func listsOf(p model.Path) (lists []model.Path) {
	for i, segment := range p {
		if segment.List {
			lists = append(lists, p[:i+1])
		}
	}
	return lists
}

func namesOf(p model.Path) (names []string) {
	for _, segment := range p {
		if !segment.List {
			names = append(names, segment.Name)
		}
	}
	return names
}

// pathOf returns a path in the form that a run uses. That of the record itself is nil.
func pathOf(p model.Path) (steps pipeline.Path) {
	for _, segment := range p {
		if segment.List {
			steps = append(steps, pipeline.Each)
		} else {
			steps = append(steps, segment.Name)
		}
	}
	return steps
}

func appendPath(paths []model.Path, p model.Path) []model.Path {
	if slices.ContainsFunc(paths, func(q model.Path) bool { return slices.Equal(p, q) }) {
		return paths
	}
	return append(paths, p)
}
