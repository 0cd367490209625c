package messagelog

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestPatternOf(t *testing.T) {
	for text, want := range map[string]string{
		"no order 4711 for -12.50 EUR":                    "no order * for -* EUR",
		`customer "A \"B\" C" or 'x' isn't in ` + "`crm`": `customer "*" or '*' isn't in ` + "`*`",
		"dial tcp 10.0.0.7:5432: connection refused":      "dial tcp *: connection refused",
		"id abcdef-4f2a-beef at 2030-01-02T03:04:05Z.":    "id * at *.",
		"GET /orders/17/items for ada@example.com":        "GET /orders/*/items for *",
		`unclosed " quote 1`:                              `unclosed " quote *`,
	} {
		if got := errorPattern(text); got != want {
			t.Errorf("patternOf(%q) = %q, want %q", text, got, want)
		}
	}
}

func FuzzPatternOf(f *testing.F) {
	f.Add(`a "b\" 1 'c ä-1 \`)
	f.Fuzz(func(t *testing.T, text string) {
		if got := errorPattern(text); strings.ContainsAny(got, "0123456789") || !utf8.ValidString(got) {
			t.Errorf("patternOf(%q) = %q", text, got)
		}
	})
}
