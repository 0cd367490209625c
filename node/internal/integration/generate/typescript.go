package generate

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/odb/textlimit"
)

var (
	identifier = regexp.MustCompile(`^[A-Za-z_$][\w$]*$`)
	word       = regexp.MustCompile(`[A-Za-z][A-Za-z0-9]*`)
)

// camelCase returns the first words of a text as a part of an identifier.
func camelCase(text string) string {
	words := mapped(word.FindAllString(text, 5), func(w string) string { return strings.ToUpper(w[:1]) + w[1:] })
	return cmp.Or(textlimit.Prefix(strings.Join(words, ""), 40), "Value")
}

// object holds the properties of an object literal.
type object []string

func (o *object) set(name, code string) {
	switch {
	case name == "__proto__": // unless it is computed, this key sets the prototype
		name = "[" + quote(name) + "]"
	case !identifier.MatchString(name):
		name = quote(name)
	}
	*o = append(*o, name+": "+code)
}

func (o object) String() string { return enclose("{", " ", o, "}") }

func array(elements []string) string { return enclose("[", "", elements, "]") }

func enclose(start, padding string, parts []string, end string) string {
	line := strings.Join(parts, ", ")
	switch {
	case line == "":
		return start + end
	case len(line) <= 80 && !strings.Contains(line, "\n"):
		return start + padding + line + padding + end
	}
	return start + "\n" + indent(strings.Join(parts, ",\n")) + ",\n" + end
}

func indent(code string) string { return "  " + strings.ReplaceAll(code, "\n", "\n  ") }

func block(statements ...string) string {
	return "{\n" + indent(strings.Join(statements, "\n")) + "\n}"
}

// literal returns the code of a value.
func literal(v any) string {
	switch v := value.From(v).(type) {
	case string:
		return quote(v)
	case []any:
		return array(mapped(v, literal))
	case *value.Object:
		var o object
		for name, member := range v.All() {
			o.set(name, literal(member))
		}
		return o.String()
	}
	return value.JSON(v)
}

// quote returns a string literal on one line, without invisible characters.
func quote(text string) string {
	var b strings.Builder
	for _, r := range text {
		switch i := strings.IndexRune("\"\\\n\r\t", r); {
		case i >= 0:
			b.WriteString(`\` + `"\nrt`[i:i+1])
		case unicode.IsPrint(r):
			b.WriteRune(r)
		default:
			fmt.Fprintf(&b, `\u{%x}`, r)
		}
	}
	return `"` + b.String() + `"`
}
