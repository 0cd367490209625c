package generate

import (
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// The step changed compares a field as the later parts read it: by its type if they all convert it, untrimmed if any
// depends on its spaces, and otherwise as trimmed text.

// fieldRead is one use of a field's value.
type fieldRead struct {
	path       model.Path
	key        string // of its expression
	added      bool   // by a step
	exact      bool
	conversion *columns.Conversion // to the plain notation of its type, if that is all it is used for
}

// comparedStep is what the generator knew at the step changed.
type comparedStep struct {
	reads, named, expressions int // in the demand
	grouped                   bool
	added                     []string // the names of the fields that earlier steps have added
}

func (g *generator) markComparedStep() (at comparedStep) {
	at = comparedStep{reads: len(g.demand.reads), named: len(g.demand.resolved), expressions: g.demand.expressions, grouped: g.grouped}
	for path, o := range g.known {
		if o.added || o.isCopy {
			at.added = append(at.added, namesOf(g.quietPath(path))...)
		}
	}
	return at
}

// noteConversion notes how the latest read with an operand's expression is converted.
func (g *generator) noteConversion(o operand, f model.Field, c columns.Context) {
	for i := len(g.demand.reads) - 1; i >= 0 && isParsed(f.Type); i-- {
		read := &g.demand.reads[i]
		if read.key != o.code.Key || read.conversion != nil {
			continue
		}
		conversion := columns.Convert(model.Field{Type: widened(f.Type), Value: &model.Value{Read: o.read}}, columns.Context{Source: c.Source, Plain: c.Plain})
		// The input as a whole decides whether it has a decimal point.
		conversion.Options = slices.DeleteFunc(conversion.Options, func(option columns.Option) bool { return option.Value == "unknown" })
		read.conversion = &conversion
		return
	}
}

// laterReads returns the reads after the step, with the paths that their fields have at the step.
func (g *generator) laterReads(at comparedStep) (reads []fieldRead) {
	var exact []string
	for _, t := range g.m.Targets {
		for _, f := range t.Fields {
			if f.Value != nil && (f.Exact || f.Type == "json") {
				exact = append(exact, mapped(inputsOf(*f.Value), func(path string) string { return g.quietPath(path).String() })...)
			}
		}
	}
	for _, read := range g.demand.reads[at.reads:] {
		read.exact = read.exact || slices.Contains(exact, read.path.String())
		read.path = g.beforeLaterCopies(at, read.path)
		reads = append(reads, read)
	}
	// A computed field can be a copy of any other.
	isAnyExact := slices.ContainsFunc(reads, func(read fieldRead) bool { return read.exact && read.added })
	for _, list := range g.demand.resolved[at.named:] {
		list.path = g.beforeLaterCopies(at, list.path)
		if !slices.ContainsFunc(reads, func(read fieldRead) bool { return hasPrefix(read.path, list.path) }) {
			reads = append(reads, list)
		}
	}
	for i := range reads {
		reads[i].exact = reads[i].exact || isAnyExact && reads[i].conversion == nil
		if !at.grouped {
			reads[i].path = g.withinRow(reads[i].path)
		}
	}
	isLater := func(name string) bool { return g.isAddedName(name) && !slices.Contains(at.added, name) }
	return slices.DeleteFunc(reads, func(read fieldRead) bool {
		return len(read.path) == 0 || slices.ContainsFunc(namesOf(read.path), isLater)
	})
}

// needsWholeRecord reports whether a later part uses fields that it does not name.
func (g *generator) needsWholeRecord(at comparedStep) bool {
	isHL7 := g.m.Source.Format == "hl7"
	passesOn := func(t model.Target) bool { return t.Unchanged || isHL7 && t.WritesHL7() }
	return g.demand.expressions > at.expressions || g.m.Source.Format == "bytes" || slices.ContainsFunc(g.m.Targets, passesOn)
}

// comparedFields returns [pipeline.Changed.Fields], or nil to compare the whole record. It requires all later parts.
func (g *generator) comparedFields(at comparedStep, step *model.Changed, listed []string) (fields []any) {
	reads := g.laterReads(at)
	for _, text := range listed {
		p, o := g.quietPath(text), value.Of()
		if listsOf(p) != nil {
			o = o.With("path", []any{pipeline.Each})
		}
		if g.demand.expressions > at.expressions {
			reads = append(reads, fieldRead{path: p, exact: true})
		}
		fields = append(fields, o.Merge(readOptions(reads, p)).Merge(g.ifEmpty(g.stateInputs(p))))
	}
	if len(listed) > 0 || g.needsWholeRecord(at) {
		return fields
	}
	key := mapped(step.Key, func(text string) string { return g.quietPath(text).String() })
	// Only the whole record can show a change to a part that uses nothing but the key.
	if !slices.ContainsFunc(reads, func(read fieldRead) bool { return !slices.Contains(key, read.path.String()) }) {
		return nil
	}
	// The stored digests depend on this order, including the line breaks of long literals.
	byLiteral := map[string]any{}
	for _, read := range reads {
		o := g.locationOf(read.path)
		if o == nil {
			return nil
		}
		o = o.Merge(readOptions(reads, read.path))
		if _, isComputed := g.computeStepOf(read.path); isComputed {
			o = o.Merge(g.ifEmpty(g.stateInputs(read.path)))
		}
		byLiteral[literal(o)] = o
	}
	return mapped(slices.Sorted(maps.Keys(byLiteral)), func(text string) any { return byLiteral[text] })
}

// locationOf returns the settings with which the step finds a field in a record, or nil if it cannot.
func (g *generator) locationOf(p model.Path) *value.Object {
	if g.m.Source.Format != "hl7" || strings.HasPrefix(p[0].Name, "$") && p[0] != rowsPath[0] {
		if p[len(p)-1].Name == "#text" { // it includes the text of child elements
			p = p[:len(p)-1]
		}
		return value.Of("path", append([]any{}, pathOf(p)...))
	}
	name := p[0].Name
	if p.HL7List() != "" && len(p) > 2 {
		name = p[2].Name
	}
	parts := hl7FieldName.FindStringSubmatch(name)
	if parts == nil || strings.Contains(p.String(), "$") {
		return nil
	}
	o := value.Of("segment", strings.TrimSuffix(parts[1]+"."+parts[2], "."))
	if p.HL7List() != "" {
		return o.With("ordered", true)
	}
	return o
}

// readOptions returns the settings with which two values of a field are equal for all its reads, or nil.
func readOptions(reads []fieldRead, p model.Path) *value.Object {
	var converters []*value.Object
	isText := false
	for _, read := range reads {
		switch {
		case !slices.Equal(read.path, p):
		case read.exact:
			return value.Of("exact", true)
		case read.conversion == nil:
			isText = true
		default:
			converters = append(converters, converterSpec(*read.conversion))
		}
	}
	isSame := func(a, b *value.Object) bool { return value.JSON(a) == value.JSON(b) }
	if converters = slices.CompactFunc(converters, isSame); len(converters) == 1 && !isText {
		return value.Of("converter", converters[0])
	}
	return nil
}

// converterSpec returns the name and the options by which a step finds a converter.
func converterSpec(conversion columns.Conversion) *value.Object {
	return value.Of("name", conversion.Factory, "options", conversion.Settings())
}

// stateInputs returns the fields that decide whether an empty value at a path is absent, null or empty text.
func (g *generator) stateInputs(p model.Path) (inputs []model.Path) {
	for pending := []model.Path{p}; len(pending) > 0; pending = pending[1:] {
		next := pending[0]
		if g.isNeverNull(next) || next[0].Name == "$meta" || slices.ContainsFunc(inputs, func(other model.Path) bool { return slices.Equal(other, next) }) {
			continue
		}
		inputs = append(inputs, next)
		if step, isComputed := g.computeStepOf(next); isComputed {
			pending = append(pending, mapped(valuePaths(*g.m.Steps[step].Compute), g.quietPath)...)
		}
	}
	return inputs
}

func (g *generator) ifEmpty(inputs []model.Path) *value.Object {
	var fields []any
	for _, p := range inputs {
		if location := g.locationOf(p); location != nil {
			fields = append(fields, location)
		}
	}
	if fields == nil {
		return nil
	}
	return value.Of("ifEmpty", fields)
}
