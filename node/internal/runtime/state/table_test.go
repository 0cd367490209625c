package state_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/state"
	"signalbox.internal/node/wire/stateapi"
	"signalbox.internal/odb"
)

func TestImportedFiles(t *testing.T) {
	t.Parallel()
	type file = stateapi.ImportDictionary
	const koeln = "a,b\n1,Köln\n"
	for name, tc := range map[string]struct {
		in         file
		text, want string
	}{
		"JSON in windows-1252":  {file{Charset: "ANSI"}, "[{\"a\":1,\"b\":\"K\xf6ln\"}]", koeln},
		"JSON, charset missing": {file{}, "[{\"a\":1,\"b\":\"K\xf6ln\"}]", "not valid in utf-8; set the charset, for example to windows-1252 (--charset)"},
		"JSON in UTF-16":        {file{}, "\xff\xfe" + strings.Join(strings.Split(`[{"a":1,"b":2}]`, ""), "\x00") + "\x00", "a,b\n1,2\n"},
		"JSON object":           {file{}, `{"PL":"Poland"}`, "a JSON table must be an array of objects"},
		"JSON below a comment":  {file{}, "// codes\n[{\"a\":1,\"b\":2}]", "a JSON table must be an array of objects"},
		"inch":                  {file{}, "a,b\n1,24\"\n", "a,b\n1,\"24\"\"\"\n"},
		"no quotes":             {file{Quote: "none"}, "a,b\n1,\"x\n", "a,b\n1,\"\"\"x\"\n"},
		"title":                 {file{}, "Codes;\na;b\n1;Köln\n", "(--skip)"},
		"title skipped":         {file{Skip: 1, Delimiter: "tab"}, "[Codes]\na\tb\n1\tKöln\n", koeln},
		"long delimiter":        {file{Delimiter: "semicolon"}, "a;b\n", "must be one character or tab"},
		"workbook":              {file{}, "PK\x03\x04\xffxl/workbook.xml", "this is an Excel workbook (.xlsx), not CSV text; save it as CSV"},
		"escaped":               {file{}, "a,b\n'=1,'s-Hertogenbosch\n", "a,b\n=1,'s-Hertogenbosch\n"},
		"raw":                   {file{Raw: true}, "a,b\n'=1,x\n", "a,b\n'=1,x\n"},
	} {
		tc.in.Table = []byte(tc.text)
		table, _, err := state.New(state.Config{}).ReadTable(tc.in)
		if err != nil && !strings.Contains(err.Error(), tc.want) || err == nil && table != tc.want {
			t.Errorf("%s: got %q, %v; want %q", name, table, err, tc.want)
		}
	}
}

func TestExportImportsToTheSameCodes(t *testing.T) {
	t.Parallel()
	s := state.New(state.Config{})
	parts := []string{"=", "+", "-", "@", "'", "'", "1", "5,5", "x", " ", `"`, ";", "\n", "\x1b"}
	for seed := range uint64(500) {
		r := rand.New(rand.NewPCG(seed, 3))
		code := func() (text string) {
			for range r.IntN(4) {
				text += parts[r.IntN(len(parts))]
			}
			return text
		}
		file := good(json.Marshal([]map[string]string{{"-erp": code(), "shop": "x"}, {"-erp": code(), "shop": code()}}))(t)
		table, _, err := s.ReadTable(stateapi.ImportDictionary{Table: file})
		if err != nil {
			t.Fatal(err)
		}
		raw := seed%5 == 0
		export := good(s.WriteTable(&odb.DictionarySpec{Table: table}, "csv", raw))(t)
		if again, _, err := s.ReadTable(stateapi.ImportDictionary{Table: export, Raw: raw}); err != nil || again != table {
			t.Fatalf("%q is exported as %q and imported as %q, %v", table, export, again, err)
		}
	}
}

func TestAmbiguousCodesAreCountedOnce(t *testing.T) {
	t.Parallel()
	file := "code,name,region\n"
	for i := range 249 {
		file += fmt.Sprintf("C%d,Country %d,R%d\n", i, i, i%5)
	}
	_, notes, err := state.New(state.Config{}).ReadTable(stateapi.ImportDictionary{Table: []byte(file)})
	want := []string{`"R0" in region maps to both "C0" and "C5" in code; the first is used (5 codes in region are ambiguous)`}
	if err != nil || !slices.Equal(notes, want) {
		t.Errorf("got %q, %v; want %q", notes, err, want)
	}
}
