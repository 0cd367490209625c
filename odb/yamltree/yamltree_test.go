package yamltree_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"signalbox.internal/odb/yamltree"
)

// read returns a document as JSON, or its error.
func read(text string, o yamltree.Options) string {
	value, err := yamltree.Read(text, o)
	if err != nil {
		return err.Error()
	}
	out, _ := json.Marshal(value)
	return string(out)
}

// Stored settings are read with Extended, so neither column may change.
func TestScalars(t *testing.T) {
	for text, want := range map[string][2]string{
		"no":                    {`"no"`, `"no"`},
		"on":                    {`"on"`, `"on"`},
		"TRUE":                  {`true`, `true`},
		"~":                     {`null`, `null`},
		"010":                   {`"010"`, `8`},
		"08001":                 {`"08001"`, `"08001"`},
		"0x1F":                  {`"0x1F"`, `31`},
		"0X1F":                  {`"0X1F"`, `"0X1F"`},
		"-0b11":                 {`"-0b11"`, `-3`},
		"1_000":                 {`"1_000"`, `1000`},
		"_1":                    {`"_1"`, `"_1"`},
		"+1":                    {`"+1"`, `1`},
		"1e3":                   {`1e3`, `"1e3"`},
		"1.5e3":                 {`1.5e3`, `1.5e3`},
		"1.50":                  {`1.50`, `1.50`},
		".5":                    {`".5"`, `0.5`},
		"18446744073709551615":  {`18446744073709551615`, `18446744073709551615`},
		"184467440737095516150": {`184467440737095516150`, `"184467440737095516150"`},
		"12:30":                 {`"12:30"`, `"12:30"`},
		"2027-01-08":            {`"2027-01-08"`, `"2027-01-08"`},
		"!!str 5":               {`"5"`, `"5"`},
		"{010: a, 1.50: b}":     {`{"010":"a","1.50":"b"}`, `{"1.5":"b","8":"a"}`},
	} {
		for i, extended := range []bool{false, true} {
			if got := read("v: "+text, yamltree.Options{Extended: extended}); got != `{"v":`+want[i]+`}` {
				t.Errorf("%s with Extended=%v: got %s, want the value %s", text, extended, got, want[i])
			}
		}
	}
}

func TestExtended(t *testing.T) {
	for text, want := range map[string]string{
		"a: &p {q: 1, r: 1}\nb: {<<: *p, q: 2}": `{"a":{"q":1,"r":1},"b":{"q":2,"r":1}}`,
		"<<: [{a: 1}, {b: 2}]":                  `{"a":1,"b":2}`,
		"a: !!int '5'":                          `{"a":5}`,
		"a: 1\n---\nb: 2":                       `{"a":1}`,
	} {
		if got := read(text, yamltree.Options{Extended: true}); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
		if got := read(text, yamltree.Options{}); !strings.HasPrefix(got, "line ") {
			t.Errorf("%q without Extended: got %s, want an error", text, got)
		}
	}
}

func TestToleratedForms(t *testing.T) {
	for text, want := range map[string]string{
		"a: 'x \u0085y\u2028 z' # \u2029 c":            "{\"a\":\"x \u0085y\\u2028 z\"}",
		"a: x\x1by":                                    `{"a":"x\u001by"}`,
		`{a: "\ud83d\ude00", b: '\ud83d\ude00'}`:       `{"a":"😀","b":"\\ud83d\\ude00"}`,
		"a: ,\nb: ?\nc: {d: -}\ne: |\n  f: ,\ng:\n- ,": `{"a":",","b":"?","c":{"d":"-"},"e":"f: ,\n","g":[","]}`,
		"{a:1, b:\"x\", c:12:30}":                      `{"a":1,"b":"x","c":"12:30"}`,
		"%YAML 1.2\n---\na: 1":                         `{"a":1}`,
		"{\n  a: ,\n  b: 1}":                           `{"a":null,"b":1}`, // valid YAML retains its meaning
	} {
		if got := read(text, yamltree.Options{}); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

// Stored settings have these forms, which are not valid YAML.
func TestRepairs(t *testing.T) {
	for text, want := range map[string]string{
		"ä: %Y-%m-%d # c\nb: [%s, '%d']\n%YAML 1.2\n---": `{"b":["%s","%d"],"ä":"%Y-%m-%d"}`,
		"a: }}\nb: {c: :, d: C:, e: Re: x}":              `{"a":"}}","b":{"c":":","d":"C:","e":"Re: x"}}`,
		"ä: \"ü\"#c\nb: [1]#c\nc: x\"#y\nd: |\n 'e'#f\n": `{"b":[1],"c":"x\"#y","d":"'e'#f\n","ä":"ü"}`,
		"{a:[1], b:{c:2}, d: 'e:[', f:%s, g :3}":         `{"a":[1],"b":{"c":2},"d":"e:[","f":"%s","g":3}`,
		"a: # c\nb\nc:\n[1]\nd:\n-\ne":                   `{"a":"b","c":[1],"d":["e"]}`,
		"a:\n  \tb: [\n    1\n\t]\n  c: 2":               `{"a":{"b":[1],"c":2}}`,
		"a: %d\nb: {\n  c: ,\n  d: 1}":                   `{"a":"%d","b":{"c":null,"d":1}}`,
	} {
		if got := read(text, yamltree.Options{Extended: true}); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestAmbiguousTextIsNotRepaired(t *testing.T) {
	for _, text := range []string{
		"a:\n\tb: 1", "a:\n- b:\n  \tc: 1", "a: |\n\tb\n", "a: {\n  b: 1\n  c: 2\n}", "a: 1\nb\n", "a: [1,,2]", "a: [1}",
	} {
		if got := read(text, yamltree.Options{Extended: true}); !strings.HasPrefix(got, "line ") {
			t.Errorf("%q: got %s, want an error", text, got)
		}
	}
}

func TestRepairsAreLimited(t *testing.T) {
	for _, c := range []struct {
		item           string
		count          int
		extended, want bool
	}{
		{"- ''#\n", 4, false, true},
		{"- ''#\n", 5, false, false},
		{"- ''#\n", 100, true, true},
		{"- ''#\n", 20_000, true, false},
		{"- %d\n", 20_000, false, true},
	} {
		_, err := yamltree.Read(strings.Repeat(c.item, c.count), yamltree.Options{Extended: c.extended})
		if (err == nil) != c.want {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestErrorsNameThePositionButNoValue(t *testing.T) {
	for text, want := range map[string]string{
		"a: *hunter2":             "line 11, column 4: no anchor is defined",
		"a: !hunter2":             "line 11, column 4: the only supported tag is !!str",
		"a: !hunter2^ x":          "the only supported tag is !!str",
		"a: 'hunter2\nb: 1\n":     "line 11, column 4: found unexpected end of stream while scanning a quoted scalar",
		"a: [hunter2,\n  b\nc: 1": "a flow sequence that starts at line 11",
		"a: 1\nhunter2\nb: 2":     "line 12, column 1: could not find expected ':'",
		"a: 1\nb: */5 hunter2":    "line 12, column 4: invalid YAML; a value cannot start with *",
		"a: @hunter2":             "a value cannot start with @",
		"a: 1\na: hunter2":        `line 12, column 1: mapping key "a" already defined at line 11, column 1`,
		"? [hunter2]\n: 1":        "a key must be a string",
		"a: 1\n---\nb: hunter2\n": "line 12, column 1: a second document",
	} {
		if got := read(text, yamltree.Options{Line: 10}); !strings.Contains(got, want) || strings.Contains(got, "hunter2") {
			t.Errorf("%q: got %s, want %q and no value", text, got, want)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, seed := range []string{"a: &p {q: 0x1F}\nb: {<<: *p, c:1}", "a: ,\nb: \"\\ud83d\\ude00\"", "&a [*a]", "? !!int x\n: \x00"} {
		f.Add(seed, true)
		f.Add(seed, false)
	}
	f.Fuzz(func(t *testing.T, text string, extended bool) {
		_, err := yamltree.Read(strings.ToValidUTF8(text, ""), yamltree.Options{Extended: extended})
		if e, ok := errors.AsType[*yamltree.Error](err); err != nil && (!ok || e.Line < 1) {
			t.Fatalf("Read(%q) gave an error without a position: %v", text, err)
		}
	})
}
