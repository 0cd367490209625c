package hl7

import (
	"strings"
	"testing"
)

func TestWithCharset(t *testing.T) {
	const header, gap = "MSH|^~\\&|||||||ADT^A01|1|P|2.5", "||||||"
	for name, c := range map[string]struct{ declared, value, fallback, wantDeclared, wantValue string }{
		"ASCII":                {"", "Miller", "iso-8859-1", "", "Miller"},
		"default":              {"", "Müller", "", "UNICODE UTF-8", "Müller"},
		"of the connection":    {"", "Müller", "ISO-8859-15", "8859/15", "M\xfcller"},
		"same bytes":           {"", "Müller", "windows-1252", "8859/1", "M\xfcller"},
		"no name in HL7":       {"", "5 €", "windows-1252", "", "5 \x80"},
		"declared by the user": {"8859/2", "Müller", "utf-8", "8859/2", "M\xfcller"},
	} {
		withCharset := func(declared string) string { return strings.TrimRight(header+gap+declared, "|") + "\rPID|" }
		m, err := Parse(withCharset(c.declared) + c.value + "\r")
		if err != nil {
			t.Fatal(err)
		}
		got, err := m.WithCharset(c.fallback).Encode(c.fallback)
		if want := withCharset(c.wantDeclared) + c.wantValue + "\r"; err != nil || string(got) != want {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, want)
		}
	}
}
