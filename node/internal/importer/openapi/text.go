package openapi

import (
	"encoding/json"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"signalbox.internal/odb/textlimit"
)

var (
	identifierPattern = regexp.MustCompile(`^[A-Za-z_$][\w$]*$`)
	numberPattern     = regexp.MustCompile(`^-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?$`)
	wordPattern       = regexp.MustCompile(`[A-Za-z0-9]+`)
	commentEscaper    = strings.NewReplacer("*/", `*\/`, " @", ` \@`)
)

// literal returns a TypeScript string literal.
func literal(text string) string {
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(text) //nolint:errcheck // a string always encodes
	return strings.TrimSuffix(b.String(), "\n")
}

// plain shortens text to one line without control characters, for terminals and comments.
func plain(text string) string {
	return strings.Join(strings.FieldsFunc(textlimit.Bytes(text, 400), func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }), " ")
}

// comment returns a documentation comment with its line break, or nothing.
func comment(text string, deprecated bool) string {
	if text = plain(text); text != "" {
		text = commentEscaper.Replace(" " + text)
	}
	if deprecated {
		text += " @deprecated"
	}
	if text == "" {
		return ""
	}
	return "/**" + text + " */\n"
}

// field is a property of an object type.
type field struct {
	name, typ, comment string
	required           bool
}

func objectType(fields []field, more ...string) string {
	var b strings.Builder
	for _, f := range fields {
		name := f.name
		if !identifierPattern.MatchString(name) {
			name = literal(name)
		}
		if !f.required {
			name += "?"
		}
		b.WriteString(f.comment + name + ": " + f.typ + ";\n")
	}
	body := strings.TrimSuffix(b.String()+strings.Join(more, "\n"), "\n")
	return "{\n  " + strings.ReplaceAll(body, "\n", "\n  ") + "\n}"
}

func words(text string) []string { return wordPattern.FindAllString(text[:min(len(text), 100)], -1) }

// names counts the uses of each top-level identifier.
type names map[string]int

// reservedNames has the keywords, and the names that runtime.ts declares or uses.
func reservedNames() names {
	all := names{}
	for name := range strings.FieldsSeq(`arguments await break case catch class const continue debugger default delete do else enum eval
		export extends false finally for function if implements import in instanceof interface let new null package private protected
		public return static super switch this throw true try typeof undefined var void while with yield then require exports
		connection errorCode form send entries serialize nested simple isObject withBody bodyOf
		ApiError ApiOperation ApiOptions ApiResult Arguments Array Blob Ctx HttpRequest HttpResponse JSON MultipartValue Number Object Pair Pick Scalar ServiceError String`) {
		all[name] = 1
	}
	return all
}

// unique returns a new identifier: in PascalCase for a type, otherwise in camelCase.
func (n names) unique(text string, isType bool) string {
	var b strings.Builder
	for _, word := range words(text) {
		b.WriteString(strings.ToUpper(word[:1]) + word[1:])
	}
	base := b.String()
	if base == "" || base[0] <= '9' {
		base = "Api" + base
	}
	if !isType {
		base = strings.ToLower(base[:1]) + base[1:]
	}
	if n[base]++; n[base] > 1 {
		return base + "_" + strconv.Itoa(n[base]) // no base contains an underscore
	}
	return base
}
