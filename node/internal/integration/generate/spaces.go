package generate

import (
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/function"
)

// Text is trimmed wherever it is read, with two exceptions: positions count in the text as it arrived, and the spaces
// that pad has added reach the target.

// countsPositions reports whether positions will be counted in the first argument of a function. inResult is whether
// they will be in its result.
func countsPositions(f *function.Function, inResult bool) bool {
	return f.CountsPositions || inResult && f.KeepsPositions
}

// addsSpaces reports whether a function can pad its result with white space.
func addsSpaces(v model.Value) bool {
	return v.Op == "pad" && len(v.Args) > 2 && !isBlank(v.Args[2]) && strings.TrimSpace(v.Args[2].Constant) == ""
}

// trimmed returns an operand as a text that has no spaces around it, except its padding.
func trimmed(o operand) expr.Expr {
	if o.padded {
		return o.code
	}
	return asText(o.code)
}

// functionCall returns the call of a function, and whether its result is padded.
func functionCall(s scope, v model.Value, args []operand) (code expr.Expr, padded bool) {
	f := function.Find(v.Op)
	for i, o := range args {
		padded = padded || o.padded && f.Param(i).Joined
	}
	isPositional := countsPositions(f, s.positional)
	isVerbatim := f.Verbatim && (padded || isPositional)
	codes := mapped(args, func(o operand) expr.Expr { return o.code })
	for i, o := range args {
		if isVerbatim && f.Param(i).Joined && !isPositional {
			codes[i] = trimmed(o)
		}
	}
	return callFunction(v.Op, isVerbatim, codes...), addsSpaces(v) || padded && f.KeepsPadding
}
