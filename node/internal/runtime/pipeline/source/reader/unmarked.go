package reader

import (
	"strings"

	"signalbox.internal/node/internal/payload/notation"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// A column of integers or of JSON numbers never confirms a decimal mark, so its check reads the whole file. These
// functions recognize by its text a record that has no evidence, which then need not be parsed. In doubt, they report
// false.

// unsettled has the columns that a check still examines. The zero value recognizes no record.
type unsettled struct {
	columns      []unsettledColumn
	areOnlyNames bool // of each, only the last name of its path matters
}

type unsettledColumn struct {
	name    string
	isTyped bool // it has already had a JSON number with a fraction
}

// update must follow each change of the check.
func (u *unsettled) update(check *notation.Check) {
	u.columns, u.areOnlyNames = u.columns[:0], false
	for column, isTyped := range check.Unsettled() {
		path := column.Path
		if len(path) > 0 && path[len(path)-1] == "#text" {
			path = path[:len(path)-1]
		}
		isWholeRecord := len(path) == 0 || len(path) == 1 && (path[0] == "value" || path[0] == "text") // see [recordValues.set]
		if isWholeRecord || !notation.IsDecimalMark(column.Read) || len(column.Edits) > 0 {
			return
		}
		u.columns = append(u.columns, unsettledColumn{name: path[len(path)-1], isTyped: isTyped})
	}
	u.areOnlyNames = true
}

func (u *unsettled) all(hasNoMark func(unsettledColumn) bool) bool {
	for _, column := range u.columns {
		if !hasNoMark(column) {
			return false
		}
	}
	return u.areOnlyNames
}

func (u *unsettled) isUnmarkedRow(row *records.TextRow) bool {
	return u.all(func(c unsettledColumn) bool {
		text := row.Field(c.name)
		return !strings.Contains(text, ".") && !strings.Contains(text, ",")
	})
}

func (u *unsettled) isUnmarkedXML(raw string) bool {
	return u.all(func(c unsettledColumn) bool { return hasNoMarkInXML(raw, c.name) })
}

func (u *unsettled) isUnmarkedJSON(raw string) bool {
	return u.all(func(c unsettledColumn) bool {
		return !mayEscape(raw, c.name) && hasNoMarkInJSON(raw, c.name, c.isTyped)
	})
}

// mayEscape reports whether JSON may have a character of a name as an escape. Some senders escape all beyond ASCII.
func mayEscape(raw, name string) bool {
	for {
		var found bool
		if _, raw, found = strings.Cut(raw, `\u`); !found {
			return false
		}
		isASCII := strings.HasPrefix(raw, "00") && len(raw) > 2 && raw[2] < '8'
		if isASCII || !value.IsASCII(name) {
			return true
		}
	}
}

// hasNoMarkInXML reports whether the elements or attributes with a name have neither a point nor a comma. A CDATA
// section counts as a child.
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
