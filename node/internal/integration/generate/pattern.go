package generate

import (
	"regexp"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/function"
)

// pattern returns nil for a missing or invalid pattern.
func (r *report) pattern(at, text string, ignoreCase bool) *regexp.Regexp {
	if text == "" {
		r.fail(at, "required")
		return nil
	}
	compiled, err := function.CompilePattern(text, ignoreCase)
	if err != nil {
		r.fail(at, "pattern", "reason", err.Error())
	}
	return compiled
}

// checkExtract checks the constant arguments of the function extract.
func (g *generator) checkExtract(at string, v model.Value) {
	if pattern := v.Args[1]; pattern.Constant != "" || isBlank(pattern) {
		g.pattern(at+".args.1", pattern.Constant, false)
	}
}

// patternTest returns the comparison matches or not_matches. An empty value matches no pattern.
func (g *generator) patternTest(at string, c model.Condition, field operand) expr.Expr {
	g.onlyWith(at+".other", c.Other != "", "comparisons other than matches")
	ignoresCase := g.ignoresCase(at, c, "text")
	pattern := g.pattern(at+".value", c.Value, ignoresCase)
	if pattern == nil {
		return expr.True
	}
	wanted := c.Is == "matches"
	return expr.Apply(named(c.Is, c.Value, ignoresCase), func(v any) (any, error) {
		text, err := convert.TextOf(v, field.label)
		return (text != "" && pattern.MatchString(text)) == wanted, err
	}, field.code)
}
