// Package formula marks the CSV fields that a spreadsheet would evaluate as formulas as text, and
// removes that mark again. It does not quote fields.
package formula

import (
	"regexp"
	"strings"
)

var plainNumber = regexp.MustCompile(`^[-+][0-9]+([.,][0-9]+)*([eE][-+]?[0-9]+)?$`)

// Escape puts an apostrophe before a field that starts with =, +, -, @, a tab or a line break,
// unless it is a plain number. A field that already looks escaped gets another one, so that
// [Unescape] restores every field.
func Escape(field string) string {
	if evaluated(field) {
		return "'" + field
	}
	return field
}

// Unescape reverses [Escape]. Other apostrophes stay.
func Unescape(field string) string {
	if evaluated(field) {
		return strings.TrimPrefix(field, "'")
	}
	return field
}

func evaluated(field string) bool {
	field = strings.TrimLeft(field, "' ")
	return field != "" && strings.IndexByte("=+-@\t\r\n", field[0]) >= 0 && !plainNumber.MatchString(field)
}
