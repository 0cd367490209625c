package generate

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/model"
)

func TestParseErrors(t *testing.T) {
	for _, c := range [][2]string{
		{"# nothing", "the file is empty"},
		{"loops: 1\nversion: 2", `line 2: the version is "2"`},
		{"source:\n  formt: csv", `line 2: unknown key "formt"; did you mean format?`},
		{"name: a\r\nname: b", `line 2: the key "name" occurs twice`},
		{"source:\n\tformat: csv", "tab"},
		{"name: a\nkeys: {a: b[].c}", "put single quotes"},
		{"name: a\nservice: {a}", "line 2: expected a single value; put quotes"},
		{"source: {skip: 1.5}", "whole number"},
		{"name: &a b\nservice: *a", "aliases"},
		{"name: a\n---\nname: b", "line 2: a second document"},
		{"steps: {compute: 1}\nsource: {no_header: true}", "line 1: 1 is ambiguous"},
		{"steps: {filter: " + strings.Repeat("{all: ", 70) + strings.Repeat("}", 71), "levels are nested"},
		{strings.Repeat("[", 100_000), "line 1"},
		{strings.Repeat("#", MaxSize+1), "exceeds 4 MiB"},
	} {
		if _, err := Parse([]byte(c[0])); err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("%.60q: got %v, want %q", c[0], err, c[1])
		}
	}
}

// FuzzParse checks that any model can be generated, and survives being saved.
func FuzzParse(f *testing.F) {
	for _, c := range cases(f) {
		f.Add([]byte(c[model.File]))
	}
	f.Add([]byte(`{name: "null", sample: "a \n b\n", steps: [{compute: "1"}, {compute: ""}], source: {job: {a: [1, "1", 007, ~, "true", "x "]}}}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		m, err := Parse(text)
		if err != nil {
			return
		}
		r := Generate(m)
		Lines(text, r.Problems)
		if Valid(r.Problems) && len(r.Definitions) != 1 || len(Edited(r.Files)) > 0 {
			t.Fatalf("inconsistent result: %+v", r)
		}
		saved := r.Files[model.File]
		if saved == "" { // it exceeds a limit
			return
		}
		canonical := func(m model.Model) []byte {
			raw, _ := json.Marshal(m)
			return bytes.ReplaceAll(raw, []byte(":[]"), []byte(":null"))
		}
		if got, want := canonical(mustParse(t, saved)), canonical(m); !bytes.Equal(got, want) {
			t.Fatalf("%s\ngot  %s\nwant %s", saved, got, want)
		}
	})
}

func TestParseDropsRetiredKeys(t *testing.T) {
	const text = "name: a\nsource: {job: {}}\n"
	got, want := Generate(mustParse(t, text+"order: listed\n")).Files, Generate(mustParse(t, text)).Files
	for name := range want {
		if got[name] != want[name] {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got[name], want[name])
		}
	}
}
