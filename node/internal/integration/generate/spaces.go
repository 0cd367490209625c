package generate

import (
	"strings"

	"signalbox.internal/node/internal/integration/model"
)

// Text is trimmed wherever it is read, with two exceptions: positions count in the text as it arrived, and the spaces
// that pad has added reach the target.

// verbatimFunctions are the members of the SDK's verbatim.
const verbatimFunctions = "join, prefix, upper, lower, length, replace, pad"

// countsPositions reports whether positions will be counted in the first argument of a function. inResult is whether
// they will be in its result.
func countsPositions(op string, inResult bool) bool {
	return among(op, "substring, split") || inResult && among(op, "upper, lower, replace")
}

// addsSpaces reports whether a function can pad its result with white space.
func addsSpaces(v model.Value) bool {
	return v.Op == "pad" && len(v.Args) > 2 && !isBlank(v.Args[2]) && strings.TrimSpace(v.Args[2].Constant) == ""
}

// joinsArgument reports whether an argument becomes part of a function's result after it is trimmed, unlike a separator.
func joinsArgument(op string, i int) bool {
	if among(op, "join, prefix") {
		return i > 0
	}
	return i == 0
}

// trimmed returns the code of an operand as a text that has no spaces around it, except its padding.
func (g *generator) trimmed(o operand) string {
	if o.padded {
		return o.code
	}
	return g.call("text", o.code)
}

// functionCall returns the call of a function of the SDK, and whether its result is padded.
func (g *generator) functionCall(s scope, v model.Value, name string, args []operand) (code string, padded bool) {
	isText := among(v.Op, verbatimFunctions)
	for i, o := range args {
		padded = padded || o.padded && joinsArgument(v.Op, i)
	}
	isPositional, object := countsPositions(v.Op, s.positional), "fn."
	codes := mapped(args, func(o operand) string { return o.code })
	if isText && (padded || isPositional) {
		object = "verbatim."
		for i, o := range args {
			if joinsArgument(v.Op, i) && !isPositional {
				codes[i] = g.trimmed(o)
			}
		}
	}
	retainsPadding := isText && v.Op != "length" || v.Op == "substring"
	return g.call(object+name, codes...), addsSpaces(v) || padded && retainsPadding
}

// hl7Field returns the code that reads a field of an HL7 message.
func (g *generator) hl7Field(s scope, from, path string) string {
	if s.positional {
		return g.call("hl7Field", from, path, "true")
	}
	return g.call("hl7Field", from, path)
}
