package yamltree

import (
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"
)

var (
	// awaitsValue matches a text that ends with a key or dash, followed only by comments and space.
	awaitsValue = regexp.MustCompile(`(?m)^((?: |- )*)(?:-|[^\s#][^#\n]*:)(?:\s+#.*)*\s*\z`)
	closingLine = regexp.MustCompile(`^[ \t]*[\]}]`)
)

// maxRepairs limits the repairs of a text, because it is parsed again after each one.
// Without [Options.Extended], the text can be one of thousands in a request.
func maxRepairs(text string, o Options) int {
	const few, many, maxBytes = 4, 1000, 4 << 20
	if !o.Extended {
		return few
	}
	return max(few, min(many, maxBytes/(len(text)+1)))
}

// repair returns source without the syntax error e if its meaning is clear, and otherwise source.
// The parser's position supplies the context, so quoted text and block scalars retain their values.
func repair(source string, e *yaml.LoadError) string {
	at := e.Mark
	unindented := strings.Contains(e.Message, "expected ':'")
	if unindented {
		at = e.ContextMark
	}
	runes := []rune(source)
	before := string(runes[:min(at.Index, len(runes))])
	after := source[min(len(before), len(source)):]
	switch {
	case after == "":
	case after[0] == '%' && strings.Contains(e.Message, "cannot start any token"):
		// Mask all that follow too, except those of directives.
		return before + strings.NewReplacer("\n%", "\n%", "%", string(privatePlane+'%')).Replace(after)
	case (after[0] == '}' || after[0] == ':') && strings.Contains(e.Message, "expected node content"), // a: }
		after[0] == ':' && strings.Contains(e.Message, "',' or '}'") && at.Line == e.ContextMark.Line: // {drive: C:}
		return before + string(privatePlane+rune(after[0])) + after[1:]
	case after[0] == '#' && strings.Contains(e.Message, "without preceding whitespace"), // "a"#comment
		(after[0] == '[' || after[0] == '{') && strings.HasSuffix(before, ":"), // {a:[1]}
		unindented && awaitsValue.MatchString(before):
		return before + " " + after
	case after[0] == '\t' && e.ContextMsg != "while scanning a block scalar":
		if closingLine.MatchString(after) || isBelowKey(before) {
			return before + after[1:]
		}
	}
	return maskInvalid(source)
}

// isBelowKey reports whether the spaces at the end of a text are enough to indent a key's value.
func isBelowKey(text string) bool {
	key := awaitsValue.FindStringSubmatch(text)
	return key != nil && strings.HasSuffix(text, strings.Repeat(" ", len(key[1])+1))
}
