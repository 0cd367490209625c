package sql

import (
	"strings"
	"testing"
)

func TestWithoutValues(t *testing.T) {
	postgres, mysql := lexis{dollar: true, escapeE: true, nested: true}, lexis{backslash: true, doubleIsStr: true, backtick: true, hash: true}
	for name, tc := range map[string]struct {
		lex        lexis
		text, want string
	}{
		"parameters": {postgres, "\n SELECT a1, \"B\"\n  FROM t WHERE id = :id::int", `SELECT a1, "B" FROM t WHERE id = :id::int`},
		"literals":   {postgres, `VALUES ('it''s', 12.50, 0x1F, E'a\'b', $x$c$x$, N'd')`, "VALUES (?, ?, ?, ?, ?, N?)"},
		"comments":   {postgres, "SELECT /* secret */ x -- secret\nFROM t", "SELECT x FROM t"},
		"MySQL":      {mysql, "SELECT `a`, \"b\\\"c\" # secret", "SELECT `a`, ?"},
		"Oracle":     {lexis{quoteQ: true}, "SELECT q'[it's]' FROM dual", "SELECT ? FROM dual"},
		"unclosed":   {postgres, "SELECT 'secret", "SELECT …"},
		"long":       {postgres, strings.Repeat("abcd ", 1000), strings.Repeat("abcd ", 200) + "abcd…"},
	} {
		if got := withoutValues(tc.text, tc.lex); got != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}
