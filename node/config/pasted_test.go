package config

import (
	"strings"
	"testing"
)

func TestPastedCharactersAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		"node\u00a0= \"a\"":  "special space (U+00A0)",
		"node =\u00a0\"a\"":  "special space (U+00A0)",
		"node = \"a\"\u00a0": "special space (U+00A0)",
		"# ü\nnode = “a”":    "f:2:8: unexpected curly quote “ (U+201C)",
		"\u200bnode = \"a\"": "unexpected character U+200B",
	} {
		if _, faults := parseFile("f", []byte(text)); len(faults) != 1 || !strings.Contains(faults[0].Error(), want) {
			t.Errorf("%q: %v, want %q", text, faults, want)
		}
	}
}
