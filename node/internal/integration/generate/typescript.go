package generate

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/odb/textlimit"
)

var (
	identifier = regexp.MustCompile(`^[A-Za-z_$][\w$]*$`)
	word       = regexp.MustCompile(`[A-Za-z][A-Za-z0-9]*`)
)

// module collects the imports and top-level declarations of a source file.
type module struct {
	imports   map[string]bool
	names     map[string]int
	byCode    map[string]string
	constants []string
	functions []string
}

func newModule() module {
	return module{imports: map[string]bool{}, names: map[string]int{}, byCode: map[string]string{}}
}

// call returns a call of a function of the SDK.
func (m *module) call(function string, args ...string) string {
	name, _, _ := strings.Cut(function, ".")
	m.imports[name] = true
	return function + "(" + strings.Join(args, ", ") + ")"
}

func (m *module) importType(name string) string {
	m.imports["type "+name] = true
	return name
}

// newName returns an unused identifier. No import or keyword may start with prefix.
func (m *module) newName(prefix, hint string) string {
	words := mapped(word.FindAllString(hint, 5), func(w string) string { return strings.ToUpper(w[:1]) + w[1:] })
	if len(words) == 0 {
		words = []string{"Value"}
	}
	name := prefix + textlimit.Prefix(strings.Join(words, ""), 40)
	if m.names[name]++; m.names[name] > 1 {
		return name + "_" + strconv.Itoa(m.names[name])
	}
	return name
}

// hoist declares a constant, so that code is not evaluated for each record.
func (m *module) hoist(prefix, hint, code string) string {
	if m.byCode[code] == "" {
		m.byCode[code] = m.newName(prefix, hint)
		m.constants = append(m.constants, "const "+m.byCode[code]+" = "+code+";")
	}
	return m.byCode[code]
}

func (m *module) source(last string) string {
	imports := "import " + object(slices.Sorted(maps.Keys(m.imports))).String() + ` from "@signalbox/sdk/integration";`
	parts := slices.Concat([]string{imports, strings.Join(m.constants, "\n")}, m.functions, []string{last})
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "\n\n")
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

// option sets a property to a literal, unless the value is zero.
func (o *object) option(name string, value any) {
	if code := literal(value); !reflect.ValueOf(value).IsZero() && code != "[]" {
		o.set(name, code)
	}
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

func arrow(parameters, result string) string {
	if strings.HasPrefix(result, "{") {
		result = "(" + result + ")"
	}
	return "(" + parameters + ") => " + result
}

func member(name string) string {
	if identifier.MatchString(name) {
		return "." + name
	}
	return "[" + quote(name) + "]"
}

func literal(value any) string {
	switch v := value.(type) {
	case string:
		return quote(v)
	case []string:
		return array(mapped(v, quote))
	case model.Path:
		return array(mapped(v, segmentLiteral))
	case []model.Path:
		return array(mapped(v, func(p model.Path) string { return literal(p) }))
	}
	return fmt.Sprint(value)
}

func segmentLiteral(s model.Segment) string {
	if s.List {
		return "0"
	}
	return quote(s.Name)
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

func mapped[T, U any](list []T, f func(T) U) []U {
	out := make([]U, len(list))
	for i, element := range list {
		out[i] = f(element)
	}
	return out
}
