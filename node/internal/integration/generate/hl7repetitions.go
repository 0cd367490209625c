package generate

import (
	"regexp"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
)

var (
	// hl7WholeField matches PID-3 and OBX[2]-5.
	hl7WholeField = regexp.MustCompile(`^[A-Z][A-Z0-9]{2}(\[[1-9]\d{0,3}\])?-[1-9]\d{0,3}$`)
	hl7Component  = regexp.MustCompile(`^([1-9]\d{0,2}(\.[1-9]\d{0,2})?)?$`)
)

// isRepetition reports whether the path into an HL7 message ends with the repetitions of a field, as PID-3[] does.
func isRepetition(p model.Path) bool {
	return len(p) >= 2 && p[len(p)-1].List && hl7WholeField.MatchString(p[len(p)-2].Name)
}

// repetitionField parses a path such as PID-3[].4.2 or OBX[].OBX-5[], whose components become one name. It returns nil
// for a path that has no list of repetitions.
func (g *generator) repetitionField(at, text string) model.Path {
	p := new(report).path("", text)
	lists := listsOf(p)
	if g.m.Source.Format != "hl7" || len(lists) == 0 {
		return nil
	}
	list := lists[len(lists)-1]
	inside := g.withinRow(list)
	segment := inside.HL7List()
	if segment != "" {
		inside = inside[2:]
	}
	if len(inside) == 0 || strings.HasPrefix(inside[0].Name, "$") {
		return nil
	}
	component := strings.Join(namesOf(p[len(list):]), ".")
	isComponent := hl7Component.MatchString(component) || component == model.IndexField
	if len(inside) != 2 || !isRepetition(inside) || !strings.HasPrefix(inside[0].Name, segment) || !isComponent {
		g.fail(at, "invalid", "reason", "must have [] after a segment or a field, as in OBX[].OBX-5 or PID-3[].1")
		return child(nil, "MSH-1") // prevents further errors about this path
	}
	if component == "" {
		return list
	}
	return child(list, component)
}

// repetitionPath returns the path of a repetition, or of its component. item is an element of [hl7Repetitions].
func repetitionPath(item expr.Expr, component model.Path) expr.Expr {
	path := item.Member("$repetition")
	if len(component) > 0 {
		return expr.Concat(path, expr.Constant("."+component[0].Name))
	}
	return path
}

// rejectRepetitions reports a list in whose elements a step or a response would have to store its result.
func (g *generator) rejectRepetitions(at string, each model.Path) {
	if g.m.Source.Format == "hl7" && isRepetition(each) {
		g.fail(at, "invalid", "reason", "cannot add a value to the repetitions of a field; compute it in a target's field instead")
	}
}
