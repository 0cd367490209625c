package reader

import (
	"strings"

	"signalbox.internal/node/internal/payload/notation"
)

// A column of integers never confirms a decimal mark, so its check reads the whole file. These functions recognize by
// its text a record that has no evidence, which then need not be parsed. In doubt, they report false.

// isUnmarked reports whether hasNoMark holds for the name of each column that the check still examines.
func isUnmarked(check *notation.Check, raw string, hasNoMark func(raw, name string) bool) bool {
	for column := range check.Unsettled() {
		path := column.Path
		if len(path) > 0 && path[len(path)-1] == "#text" {
			path = path[:len(path)-1]
		}
		isWholeRecord := len(path) == 0 || len(path) == 1 && (path[0] == "value" || path[0] == "text") // see [recordValues.set]
		if isWholeRecord || !notation.IsDecimalMark(column.Read) || len(column.Edits) > 0 || !hasNoMark(raw, path[len(path)-1]) {
			return false
		}
	}
	return true
}

// hasNoMarkInXML reports whether the elements or attributes with a name have neither a point nor a comma. raw has no
// comment, CDATA section or processing instruction.
func hasNoMarkInXML(raw, name string) bool {
	name, isAttribute := strings.CutPrefix(name, "@")
	for name != "" {
		at := strings.Index(raw, name)
		if at < 0 {
			return true
		}
		tag := raw[strings.LastIndexByte(raw[:at], '<')+1:]
		length := strings.IndexAny(raw[at:], "<.,&")
		if length < 0 {
			return true
		}
		raw = raw[at+length:]
		hasChild := !isAttribute && tag[0] != '/' && !strings.HasPrefix(raw, "</") // more text can follow that
		if raw[0] != '<' || hasChild {
			return false
		}
	}
	return false
}

// hasNoMarkInJSON reports whether the fields with a name are integers, in quotes or not, or else empty.
func hasNoMarkInJSON(raw, name string) bool {
	if name == "" || strings.Contains(raw, `\u`) || strings.ContainsFunc(name, hasShortEscape) {
		return false
	}
	for end := name + `"`; ; {
		var found bool
		if _, raw, found = strings.Cut(raw, end); !found {
			return true
		}
		if rest, isKey := strings.CutPrefix(strings.TrimLeft(raw, " \t\r\n"), ":"); isKey && !startsWithInteger(rest) {
			return false
		}
	}
}

func hasShortEscape(r rune) bool { return r < ' ' || r == '"' || r == '\\' || r == '/' }

func startsWithInteger(text string) bool {
	text, isQuoted := strings.CutPrefix(strings.TrimLeft(text, " "), `"`)
	text = strings.TrimLeft(text, "-0123456789")
	if isQuoted {
		return strings.HasPrefix(text, `"`)
	}
	text = strings.TrimLeft(strings.TrimPrefix(text, "null"), " \t\r\n")
	return strings.HasPrefix(text, ",") || strings.HasPrefix(text, "}")
}
