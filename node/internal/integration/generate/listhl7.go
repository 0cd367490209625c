package generate

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/hl7map"
)

var (
	// hl7FieldPart matches OBX-5, PID-3.1 and OBX[2]-5[1].2.
	hl7FieldPart = regexp.MustCompile(`^[A-Z][A-Z0-9]{2}(\[[1-9]\d{0,3}\])?-[1-9]\d{0,3}(\[[1-9]\d{0,3}\])?(\.[1-9]\d{0,2}){0,2}$`)
	// hl7FieldComponent splits PID-3.1 or OBX[].OBX-5.2 after its field.
	hl7FieldComponent = regexp.MustCompile(`^([^$]*-\d+)\\\.([\d\\.]+)$`)
)

// detachedHL7 has the fields that the step list copies from segments, repetitions or messages. Those depend on their
// message, which a stored or scripted copy cannot refer to. The names are complete once all later parts are compiled.
type detachedHL7 struct {
	names        []string
	isRepetition bool
}

func (g *generator) newDetachedHL7(from model.Path) *detachedHL7 {
	if g.m.Source.Format != "hl7" || strings.Contains(g.withinRow(from).String(), "$") {
		return nil
	}
	return &detachedHL7{isRepetition: isRepetition(from)}
}

func (d *detachedHL7) add(name string) {
	if !slices.Contains(d.names, name) {
		d.names = append(d.names, name)
	}
}

func (d *detachedHL7) accepts(name string) bool {
	if d.isRepetition {
		return name == hl7map.WholeValue || hl7Component.MatchString(name)
	}
	return hl7FieldPart.MatchString(name)
}

func (d *detachedHL7) detach(element expr.Expr) expr.Expr {
	detach := sync.OnceValue(func() func(any) (any, error) { return hl7map.Detach(d.names) })
	return expr.Apply("hl7Detach", func(from any) (any, error) { return detach()(from) }, element)
}

// declareDetachedHL7 declares the known fields of the elements. They are always copied, so that a preview shows them.
func (g *generator) declareDetachedHL7(c listCopy) {
	declare := func(inside model.Path, o origin) {
		o.added, o.optional = true, true
		g.declare(slices.Concat(c.element, inside), o)
		c.hl7.add(inside[0].Name)
	}
	if c.hl7.isRepetition {
		declare(child(nil, hl7map.WholeValue), origin{operand: operand{typ: "text", notation: fromSource}})
		for _, f := range g.repetitionFields() {
			if p := new(report).path("", f.Path); hasPrefix(p, g.withinRow(c.from)) {
				declare(p[len(p)-1:], origin{operand: operand{typ: f.Type, notation: fromSource}})
			}
		}
	}
	for _, p := range g.fieldsBelow(c.from) {
		inside := p[len(c.from):]
		if len(inside) == 0 || slices.Contains(c.hl7.names, inside[0].Name) && len(inside) == 1 {
			continue
		}
		if strings.HasPrefix(inside[0].Name, "$") || len(inside) == 1 && c.hl7.accepts(inside[0].Name) {
			declare(inside, g.known[p.String()])
		}
	}
}

// repetitionFields returns PID-3[].1 for each known component such as PID-3.1.
func (g *generator) repetitionFields() (fields []model.SourceField) {
	if g.m.Source.Format != "hl7" {
		return nil
	}
	for _, f := range g.fields {
		if parts := hl7FieldComponent.FindStringSubmatch(f.Path); parts != nil {
			fields = append(fields, model.SourceField{Path: parts[1] + "[]." + parts[2], Type: f.Type})
		}
	}
	return fields
}

// detachedField parses a path such as $results[].OBX-3.1 or $id.4.2, whose last dots need no escape. It returns nil
// for a path that is not in a copy of HL7 elements.
func (g *generator) detachedField(at, text string) model.Path {
	p := new(report).path("", text)
	for c, original := range g.trace(p) {
		if c.hl7 == nil {
			continue
		}
		inside := original[len(c.from):]
		if len(inside) == 0 && c.hl7.isRepetition {
			inside = child(nil, hl7map.WholeValue)
			p = slices.Concat(p, inside)
		}
		if len(inside) == 0 {
			return p
		}
		if strings.HasPrefix(inside[0].Name, "$") {
			c.hl7.add(inside[0].Name)
			return p
		}
		name := strings.Join(namesOf(inside), ".")
		if listsOf(inside) != nil || !c.hl7.accepts(name) {
			g.fail(at, "list_hl7", "path", text, "list", c.from.String())
			return p
		}
		c.hl7.add(name)
		return child(p[:len(p)-len(inside)], name)
	}
	return nil
}
