package changed

import (
	"bytes"
	"encoding/hex"
	"os"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

func TestComparedFields(t *testing.T) {
	const (
		text    = `[],[{"path":["a"]}]`
		exact   = `[],[{"path":["a"],"exact":true}]`
		point   = `[],[{"path":["a"],"converter":{"name":"toDecimal","options":{}}}]`
		comma   = `[],[{"path":["a"],"converter":{"name":"toDecimal","options":{"decimal":"comma"}}}]`
		date    = `[],[{"path":["a"],"converter":{"name":"toDate","options":{"read":"dd.MM.yyyy"}}}]`
		nested  = `[],[{"path":["a",0,"b"]}]`
		listed  = `["a"],[{"converter":{"name":"toDecimal","options":{}},"ifEmpty":[{"path":["a"]}]}]`
		derived = `[],[{"path":["$a"],"ifEmpty":[{"path":["a"]}]}]`
	)
	for name, c := range map[string]struct {
		fields, a, b string
		equal        bool
	}{
		"other field":         {text, `{"a":"x","b":1}`, `{"b":{"a":2},"a":" x"}`, true},
		"escapes":             {text, `{"a":"x"}`, `{"\u0061":"x\t"}`, true},
		"number as text":      {text, `{"a":7}`, `{"a":"7"}`, true},
		"zeros of text":       {text, `{"a":"7.0"}`, `{"a":"7"}`, false},
		"absent and empty":    {text, `{}`, `{"a":""}`, false},
		"null and empty":      {text, `{"a":null}`, `{"a":""}`, false},
		"exact":               {exact, `{"a":"x"}`, `{"a":"x "}`, false},
		"fraction":            {point, `{"a":"12.50"}`, `{"a":12.5}`, true},
		"sign":                {point, `{"a":"+12.0"}`, `{"a":"12"}`, true},
		"negative":            {point, `{"a":"-1.50"}`, `{"a":"1.5"}`, false},
		"zeros of an integer": {point, `{"a":"100"}`, `{"a":"10"}`, false},
		"place of the mark":   {point, `{"a":"1.25"}`, `{"a":"12.5"}`, false},
		"comma":               {comma, `{"a":"1.250,50"}`, `{"a":"1250,5"}`, true},
		"thousands":           {comma, `{"a":"1.250"}`, `{"a":"1,250"}`, false},
		"date":                {date, `{"a":"02.01.2027"}`, `{"a":"2027-01-02"}`, true},
		"other date":          {date, `{"a":"02.01.2027"}`, `{"a":"2027-02-01"}`, false},
		"single element":      {nested, `{"a":{"b":1,"c":1}}`, `{"a":[{"b":1}]}`, true},
		"order of a list":     {nested, `{"a":[{"b":1},{"b":2}]}`, `{"a":[{"b":2},{"b":1}]}`, false},
		"listed":              {listed, `"1.0",null`, `1,null`, true},
		"listed null":         {listed, `null,{}`, `null,{"a":null}`, false},
		"input of a field":    {derived, `{"a":""}`, `{"a":null}`, false},
	} {
		out := digestOf(t, `[["k"],`+c.fields+`]`, `[["k",`+c.a+`],["k",`+c.b+`]]`)
		if equal := bytes.Equal(out.Digests[:2*digestSize], out.Digests[2*digestSize:]); equal != c.equal {
			t.Errorf("%s: equal is %t; want %t", name, equal, c.equal)
		}
	}
}

// The fixture has digests as release 8f45da4 has stored them. A different one would deliver its record again.
func TestStoredDigestsStillMatch(t *testing.T) {
	fixture, err := os.ReadFile("testdata/digests.jsonl")
	if err != nil || len(fixture) == 0 {
		t.Fatalf("cannot read the fixture: %v", err)
	}
	for line := range strings.Lines(string(fixture)) {
		c := gjson.Parse(line)
		if got := hex.EncodeToString(digestOf(t, c.Get("fields").Str, c.Get("rows").Raw).Digests); got != c.Get("digests").Str {
			t.Errorf("got %s for %s", got, line)
		}
	}
}

// digestOf returns the digests of rows in JSON, whose key is their first value.
func digestOf(t *testing.T, fields, rows string) Digested {
	t.Helper()
	parsed, err := value.Parse([]byte(rows))
	if err != nil {
		t.Fatal(err)
	}
	var lists [][]any
	for _, row := range value.AsList(parsed) {
		lists = append(lists, value.AsList(row))
	}
	out, err := Digest(&pipeline.Run{Call: pipeline.NewCall(pipeline.Environment{})}, fields, 1, lists)
	if err != nil {
		t.Fatal(err)
	}
	return out
}
