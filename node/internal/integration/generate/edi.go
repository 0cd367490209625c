package generate

import (
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/library/edi"
)

// A message has each segment by its tag, and that has values such as QTY-1.2. Paths omit the tag before such a value.

// ediValue matches the name of a value. Without a component, it is the first.
var ediValue = regexp.MustCompile(`^([A-Z][A-Z0-9]{1,2})-0?([1-9]\d{0,2})(\.[1-9]\d{0,2})?$`)

func isEDI(s model.Source) bool { return edi.IsStandard(s.Format) }

func (g *generator) isEDI() bool { return isEDI(g.m.Source) }

// ediPath returns the place in a message that a path means, or the path itself if it names no value.
func (g *generator) ediPath(at string, p model.Path) model.Path {
	if !g.isEDI() {
		return p
	}
	i := slices.IndexFunc(p, func(s model.Segment) bool { return strings.Contains(s.Name, "-") && !strings.HasPrefix(s.Name, "$") })
	if i < 0 || g.isOutsideMessage(p[:i]) {
		return p
	}
	around, rest := p[:i], p[i:]
	parts := ediValue.FindStringSubmatch(strings.Join(namesOf(rest), "."))
	if parts == nil {
		g.fail(at, "edi_path", "path", p.String())
		return p
	}
	tag, name := parts[1], parts[1]+"-"+parts[2]+parts[3]
	if parts[3] == "" {
		name += ".1"
	}
	names := namesOf(g.original(around))
	_, isDeclared := g.known[child(around, name).String()] // the key of a group
	if !isDeclared && (len(names) == 0 || names[len(names)-1] != tag) {
		g.requireLoop(at, names, tag)
		around = child(around, tag)
	}
	around = child(around, name)
	if rest[len(rest)-1].List {
		return append(around, model.Segment{List: true})
	}
	return around
}

// isOutsideMessage reports whether a path leads into metadata, a lookup's row or a response.
func (g *generator) isOutsideMessage(p model.Path) bool {
	return len(p) > 0 && (p[0].Name == "$meta" || g.lookupOf(g.withinRow(g.original(p))) != nil || g.isInResponse(p))
}

// requireLoop reports a segment that is read inside another one that starts no loop.
func (g *generator) requireLoop(at string, around []string, tag string) {
	if len(around) == 0 {
		return
	}
	name := around[len(around)-1]
	if edi.IsTag(name) && !slices.ContainsFunc(g.m.Source.Layout, func(l model.Line) bool { return l.Name == name }) {
		g.fail(at, "edi_loop", "segment", tag, "name", name)
	}
}

// shortPath returns the text of a path as users write it.
func (g *generator) shortPath(p model.Path) string {
	if !g.isEDI() {
		return p.String()
	}
	return p.WithoutTag().String()
}

// expectedPath returns the part of a path that a record must have. EDI omits empty values, so only their segment counts.
func (g *generator) expectedPath(p model.Path) model.Path {
	i := slices.IndexFunc(p, func(s model.Segment) bool { return ediValue.MatchString(s.Name) })
	if !g.isEDI() || i < 1 || g.isOutsideMessage(p[:i]) {
		return p
	}
	return p[:i]
}

// shortFields returns fields with their [generator.shortPath].
func (g *generator) shortFields(fields []model.SourceField) []model.SourceField {
	if !g.isEDI() {
		return fields
	}
	return mapped(fields, func(f model.SourceField) model.SourceField {
		f.Path = g.shortPath(new(report).path("", f.Path))
		return f
	})
}
