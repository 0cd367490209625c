package generate

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
)

// segmentList returns the name of the repeated HL7 segment that a path passes through, or "".
func (g *generator) segmentList(p model.Path) string {
	if g.m.Source.Format != "hl7" {
		return ""
	}
	return g.withinRow(p).HL7List()
}

// segmentField parses a path such as OBX[].OBX-3.1, whose last dots need no escape. It returns nil for other paths.
func (g *generator) segmentField(at, text string) model.Path {
	p := new(report).path("", text)
	name := g.segmentList(p)
	if name == "" {
		return nil
	}
	inside := g.withinRow(p)[2:]
	if len(inside) == 0 || strings.HasPrefix(inside[0].Name, "$") {
		return p
	}
	if listsOf(inside) != nil || !strings.HasPrefix(inside[0].Name, name+"-") {
		g.fail(at, "invalid", "reason", "must be a field of the segment, such as "+name+"[]."+name+"-1")
	}
	return child(p[:len(p)-len(inside)], strings.Join(namesOf(inside), "."))
}

// locate is [scope.locate], except that other HL7 segments are found from the current one instead of its message.
func (g *generator) locate(s scope, p model.Path) (expr.Expr, model.Path) {
	from, rest := s.locate(p)
	if len(rest) == 0 || strings.HasPrefix(rest[0].Name, "$") {
		return from, rest
	}
	for _, v := range slices.Backward(s.variables) {
		if g.segmentList(v.path) != "" && !isRepetition(v.path) && slices.Equal(v.path[:len(v.path)-2], p[:len(p)-len(rest)]) {
			return v.code, rest
		}
	}
	return from, rest
}

// withParentSegment brings the repeated segment of a path into scope if the current segment belongs to one.
func (g *generator) withParentSegment(s scope, text string) scope {
	if g.m.Source.Format != "hl7" || len(s.variables) == 0 {
		return s
	}
	list, current := deepestList([]string{text}), s.variables[len(s.variables)-1]
	if from, rest := g.locate(s, list); from.Is(current.code) && model.HL7Parent(rest.HL7List(), g.segmentList(current.path)) {
		s.variables = append(slices.Clip(s.variables), variable{path: list, code: hl7Segment(from, rest[0].Name)})
	}
	return s
}

// drivingList is deepestList, except that it prefers an HL7 segment to its parents.
func (g *generator) drivingList(paths []string) model.Path {
	list := deepestList(paths)
	for _, text := range paths {
		if other := deepestList([]string{text}); model.HL7Parent(g.segmentList(list), g.segmentList(other)) {
			list = other
		}
	}
	return list
}

// stepList returns the list in whose elements a step or a response adds its field.
func (g *generator) stepList(each model.Path) pipeline.Path {
	if name := g.segmentList(each); name != "" && len(g.withinRow(each)) == 2 {
		return pathOf(child(child(each[:len(each)-2], "$hl7"), name))
	}
	return pathOf(each)
}
