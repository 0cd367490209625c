package generate

import (
	"slices"
	"strings"
	"unicode"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
)

// The comparisons.
const (
	equalities = "equal, not_equal, one_of"
	orderings  = "less, at_most, greater, at_least"
	textTests  = "contains, not_contains, starts_with, ends_with"
	matchTests = "matches, not_matches"
	emptyTests = "empty, not_empty"
)

func (g *generator) condition(s scope, at string, c model.Condition) expr.Expr {
	s.depth++
	if !g.limit(at, s.depth, maxNesting) || !g.oneOf(at, "field, all, any, expression", c.Field != "", len(c.All) > 0, len(c.Any) > 0, c.Expression != "") {
		return expr.True
	}
	parts, name, combine := c.All, ".all", expr.All
	switch {
	case c.Field != "":
		return g.comparison(s, at, c)
	case c.Expression != "":
		return isTruthy(g.expression(s, at+".expression", c.Expression))
	case len(c.Any) > 0:
		parts, name, combine = c.Any, ".any", expr.Any
	}
	if !g.limit(at+name, len(parts), maxArguments) {
		return expr.True
	}
	codes := make([]expr.Expr, len(parts))
	for i, part := range parts {
		codes[i] = g.condition(s, index(at+name, i), part)
	}
	return combine(codes...)
}

func (g *generator) comparison(s scope, at string, c model.Condition) expr.Expr {
	if g.requireChoice(at+".is", c.Is, equalities+", "+orderings+", "+textTests+", "+matchTests+", "+emptyTests) == "" {
		return expr.True
	}
	s.tolerant = s.tolerant || among(c.Is, emptyTests)
	left := g.read(s, at+".field", c.Field)
	var right []operand
	switch {
	case among(c.Is, matchTests):
		return g.patternTest(at, c, left)
	case among(c.Is, emptyTests):
	case c.Is == "one_of":
		g.require(at+".values", strings.Join(c.Values, ""))
		right = mapped(c.Values, constant)
	case c.Other != "":
		g.oneOf(at, "value, other", c.Value != "", true)
		right = []operand{g.read(s, at+".other", c.Other)}
	case c.Value == "":
		g.fail(at+".value", "required")
	default:
		right = []operand{constant(c.Value)}
	}
	typ := g.comparedType(at, c, left, right)
	before, folds := g.errors, g.ignoresCase(at, c, typ)
	convert := func(at string, o operand) expr.Expr {
		if folds {
			return foldCase(o.code)
		}
		return g.convert(at, o, typ)
	}
	args := mapped(right, func(o operand) expr.Expr { return convert(at+".value", o) })
	switch {
	case g.errors > before:
		return expr.True
	case c.Is == "one_of":
		args = []expr.Expr{expr.List(args...).Once()}
	case c.Other == "" && len(args) == 1:
		args[0] = args[0].Once()
	}
	return compare(c.Is, typ, slices.Insert(args, 0, convert(at+".field", left)))
}

func (g *generator) comparedType(at string, c model.Condition, left operand, right []operand) string {
	explicit := g.choice(at+".type", c.Type, strings.TrimSuffix(types, ", json"))
	switch {
	case len(right) == 0 || among(c.Is, textTests):
		return "text"
	case explicit != "":
		return explicit
	}
	typ := widened(left.typ)
	if among(c.Is, equalities) {
		misfit := func(o operand) bool { return c.Other == "" && !columns.ValidConstant(typ, o.constant) }
		if !isParsed(typ) || slices.ContainsFunc(right, misfit) {
			return "text"
		}
		return typ
	}
	// As text, 10 would be less than 9.
	for _, candidate := range []string{typ, widened(right[0].typ), constantType(c.Value)} {
		if isParsed(candidate) {
			return candidate
		}
	}
	startsWithDigit := strings.IndexFunc(strings.TrimLeft(c.Value, "+-"), unicode.IsDigit) == 0
	if typ == "" || c.Other != "" || startsWithDigit {
		g.fail(at+".type", "type_required", "path", c.Field)
	}
	return "text"
}

// ignoresCase reports whether the operands are compared regardless of case, as a sender's address always is.
func (g *generator) ignoresCase(at string, c model.Condition, typ string) bool {
	applies := typ == "text" && !among(c.Is, emptyTests)
	if c.IgnoreCase && !applies {
		g.warn(at+".ignore_case", "inapplicable", "with", "type: text")
	}
	return applies && (c.IgnoreCase || c.Field == "$meta.sender" || c.Other == "$meta.sender")
}

func conditionPaths(c model.Condition) []string {
	paths := []string{c.Field, c.Other}
	for _, part := range slices.Concat(c.All, c.Any) {
		paths = append(paths, conditionPaths(part)...)
	}
	return paths
}

// usesItem reports whether a condition can differ between the elements of a list.
func usesItem(c model.Condition) bool {
	return strings.Contains(c.Expression, "item") || deepestList([]string{c.Field, c.Other}) != nil ||
		slices.ContainsFunc(slices.Concat(c.All, c.Any), usesItem)
}
