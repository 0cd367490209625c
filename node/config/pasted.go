package config

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// pastedCharacter describes a non-ASCII character at the position of a syntax error, which
// the TOML parser reports by its first byte. column counts bytes from 1.
func pastedCharacter(text []byte, row, column int) string {
	lines := strings.Split(string(text), "\n")
	if row < 1 || row > len(lines) || column < 1 || column > len(lines[row-1]) {
		return ""
	}
	switch r, _ := utf8.DecodeRuneInString(lines[row-1][column-1:]); {
	case r < utf8.RuneSelf || r == utf8.RuneError:
		return ""
	case unicode.IsSpace(r):
		return fmt.Sprintf("unexpected no-break or other special space (%U); replace it with a regular space", r)
	case unicode.Is(unicode.Quotation_Mark, r):
		return fmt.Sprintf(`unexpected curly quote %c (%U); use straight quotes (")`, r, r)
	default:
		return fmt.Sprintf("unexpected character %#U; remove it, or put the value in straight quotes", r)
	}
}
