package reader

import (
	"strings"

	"signalbox.internal/node/internal/payload/notation"
	"signalbox.internal/node/internal/payload/records"
)

// A column of integers or of JSON numbers never confirms a decimal mark, so its check reads the whole file. These
// functions recognize by its text a record that has no evidence, which then need not be parsed. In doubt, they report
// false.

// isUnmarked reports whether hasNoMark holds for the name of each column that the check still examines. isTyped means
// that the column has already had a JSON number with a fraction.
func isUnmarked(check *notation.Check, hasNoMark func(name string, isTyped bool) bool) bool {
	for column, isTyped := range check.Unsettled() {
		path := column.Path
		if len(path) > 0 && path[len(path)-1] == "#text" {
			path = path[:len(path)-1]
		}
		isWholeRecord := len(path) == 0 || len(path) == 1 && (path[0] == "value" || path[0] == "text") // see [recordValues.set]
		if isWholeRecord || !notation.IsDecimalMark(column.Read) || len(column.Edits) > 0 || !hasNoMark(path[len(path)-1], isTyped) {
			return false
		}
	}
	return true
}

func isUnmarkedRow(check *notation.Check, row *records.TextRow) bool {
	return isUnmarked(check, func(name string, _ bool) bool { return !strings.ContainsAny(row.Field(name), ".,") })
}

func isUnmarkedXML(check *notation.Check, raw string) bool {
	return isUnmarked(check, func(name string, _ bool) bool { return hasNoMarkInXML(raw, name) })
}

func isUnmarkedJSON(check *notation.Check, raw string) bool {
	return !strings.Contains(raw, `\u`) && isUnmarked(check, func(name string, isTyped bool) bool { return hasNoMarkInJSON(raw, name, isTyped) })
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

// hasNoMarkInJSON reports whether the fields with a name are integers, in quotes or not, or else empty. With isTyped,
// they can be any number.
func hasNoMarkInJSON(raw, name string, isTyped bool) bool {
	if name == "" || strings.ContainsFunc(name, hasShortEscape) {
		return false
	}
	for {
		at := strings.Index(raw, name)
		if at < 0 {
			return true
		}
		rest, isEnd := strings.CutPrefix(raw[at+len(name):], `"`)
		rest, isKey := strings.CutPrefix(skipSpace(rest), ":")
		if isEnd && isKey && !startsWithoutMark(skipSpace(rest), isTyped) {
			return false
		}
		raw = raw[at+1:]
	}
}

func hasShortEscape(r rune) bool { return r < ' ' || r == '"' || r == '\\' || r == '/' }

func skipSpace(text string) string {
	for text != "" && text[0] <= ' ' {
		text = text[1:]
	}
	return text
}

// startsWithoutMark examines the JSON value at the start of a text.
func startsWithoutMark(text string, isTyped bool) bool {
	text, isQuoted := strings.CutPrefix(text, `"`)
	start := text
	for text != "" && (text[0]-'0' <= 9 || text[0] == '-') {
		text = text[1:]
	}
	if isQuoted {
		return strings.HasPrefix(text, `"`)
	}
	if isNumber := len(text) < len(start); isNumber {
		return isTyped || !strings.HasPrefix(text, ".")
	}
	return strings.HasPrefix(text, "null")
}
