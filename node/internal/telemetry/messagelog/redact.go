package messagelog

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// redacted returns JSON without the fields of some names (in lower case), at any depth, and
// whether anything was left out; nil when that cannot be done surely. A text that has one of
// the names in it, such as a document within a document, is left out whole.
func redacted(content []byte, names []string) (out []byte, changed bool) {
	if len(names) == 0 {
		return content, false
	}
	d := json.NewDecoder(bytes.NewReader(content))
	d.UseNumber()
	var tree any
	if d.Decode(&tree) != nil || d.More() {
		return nil, true
	}
	tree, changed = without(tree, names)
	if !changed {
		return content, false
	}
	out, err := json.Marshal(tree)
	if err != nil {
		return nil, true
	}
	return out, true
}

// leftOut stands in lists and at the top for a text that was left out.
const leftOut = "…"

func without(v any, names []string) (out any, changed bool) {
	switch v := v.(type) {
	case map[string]any:
		for name, value := range v {
			if isAny(name, names) {
				delete(v, name)
				changed = true
				continue
			}
			less, here := without(value, names)
			v[name], changed = less, changed || here
		}
	case []any:
		for i, value := range v {
			less, here := without(value, names)
			v[i], changed = less, changed || here
		}
	case string:
		if speaksOf(v, names) {
			return leftOut, true
		}
	}
	return v, changed
}

// isAny reports whether a field has one of the names; an attribute of XML and a name with a
// prefix do, too.
func isAny(field string, names []string) bool {
	field = strings.ToLower(strings.TrimPrefix(field, "@"))
	_, local, prefixed := strings.Cut(field, ":")
	return slices.Contains(names, field) || prefixed && slices.Contains(names, local)
}

// speaksOf reports whether a text has one of the names as a word.
func speaksOf(text string, names []string) bool {
	isLetter := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	for _, name := range names {
		for rest := strings.ToLower(text); ; {
			at := strings.Index(rest, name)
			if at < 0 {
				break
			}
			before, _ := utf8.DecodeLastRuneInString(rest[:at])
			after, _ := utf8.DecodeRuneInString(rest[at+len(name):])
			if !isLetter(before) && !isLetter(after) {
				return true
			}
			rest = rest[at+len(name):]
		}
	}
	return false
}
