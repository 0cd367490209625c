package service

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/library/ordered"
)

// scalars pairs schemas with values on both sides of their limits; the first value is valid.
var scalars = [][]string{
	{`{"type":"string"}`, `"a"`, `""`, `"\u00e4\n"`, `"ä"`, "\"\xff\"", `"\ud800"`},
	{`{"type":"string","minLength":2,"maxLength":3}`, `"ab"`, `"ä"`, `"äöü"`, `"abcd"`, `"\u0061"`},
	{`{"type":"string","pattern":"^a+$"}`, `"aa"`, `"ab"`, `"\u0061"`},
	{`{"type":"string","format":"decimal","pattern":"^-?(0|[1-9][0-9]*)(\\.[0-9]{1,2})?$"}`, `"1.50"`, `"1.505"`, `"01"`, `"1."`, `"-"`, `1.5`, `"1e3"`, `"-0"`},
	{`{"type":"string","format":"decimal","pattern":"^-?(0|[1-9][0-9]*)(\\.[0-9]+)?$"}`, `"1.505"`, `".5"`, `""`, `7`},
	{`{"type":"string","format":"decimal","pattern":"^-?(0|[1-9][0-9]*)$"}`, `"15"`, `"1.5"`},
	{`{"type":"string","format":"int64","pattern":"^(0|-?[1-9][0-9]{0,18})$"}`, `"12"`, `"-0"`, `"1.0"`, `"12345678901234567890"`, `"-1234567890123456789"`, `12`},
	{`{"type":"string","format":"date"}`, `"2026-02-28"`, `"2026-02-29"`, `"2026-2-1"`, `"2026-13-01"`, `"2026-00-01"`, `"2026-01-00"`, `"2026-01-31"`, `"202x-01-01"`},
	{`{"format":"date-time"}`, `"2026-02-28T10:00:00Z"`, `"2026-02-28T10:00:00"`, `5`},
	{`{"type":"integer"}`, `5`, `-0`, `5.0`, `5.5`, `1e2`, `9007199254740993`, `1e999`},
	{`{"type":"integer","minimum":1,"maximum":9}`, `5`, `1`, `9`, `0`, `10`},
	{`{"type":"number","exclusiveMinimum":0,"exclusiveMaximum":2.5}`, `1`, `0`, `0.0`, `2.5`, `2.49`},
	{`{"minimum":1.00000000000000000001,"maximum":4.99999999999999999999}`, `2`, `1`, `5`, `1.0`, `"x"`},
	{`{"type":"number","multipleOf":2}`, `4`, `3`},
	{`{"type":["boolean","null"]}`, `true`, `false`, `null`},
	{`{"enum":["a","b",1]}`, `"a"`, `"c"`, `1`, `2`},
	{`{"const":"a","enum":["a","b"]}`, `"a"`, `"b"`},
	{`{"not":{"type":"string"}}`, `1`, `"a"`},
	{`{}`, `1`, `[{"a":[]}]`},
	{`true`, `1`},
	{`false`, `1`},
}

type generator struct{ *rand.Rand }

func (g generator) pick(of ...string) string { return of[g.IntN(len(of))] }

// schema returns a random schema and a function that generates values that mostly match it.
func (g generator) schema(depth int) (string, func() string) {
	switch n := g.IntN(6); {
	case depth > 0 && n < 2:
		return g.object(depth)
	case depth > 0 && n == 2:
		item, value := g.schema(depth - 1)
		return `{"type":"array","items":` + item + g.pick("", "", `,"minItems":1`, `,"maxItems":2`, `,"uniqueItems":true`) + `}`, func() string {
			items := make([]string, g.IntN(4))
			for i := range items {
				items[i] = value()
			}
			return "[" + strings.Join(items, g.pick(",", " ,\n")) + "]"
		}
	case depth > 0 && n == 3:
		a, valueA := g.schema(depth - 1)
		b, valueB := g.schema(depth - 1)
		return `{"anyOf":[` + a + `,` + b + `]` + g.pick("", "", `,"type":"string"`, `,"minimum":3`) + `}`, func() string { return g.pick(valueA(), valueB()) }
	}
	row := scalars[g.IntN(len(scalars))]
	return row[0], func() string {
		other := scalars[g.IntN(len(scalars))]
		return g.pick(row[1], row[1], row[1], g.pick(row[1:]...), g.pick(row[1:]...), g.pick(other[1:]...))
	}
}

func (g generator) object(depth int) (string, func() string) {
	names := []string{`"a"`, `"b"`, `"c/ä"`}
	var props, required []string
	var values []func() string
	for _, name := range names {
		s, value := g.schema(depth - 1)
		if fallback := value(); len(s) > len("false") && g.IntN(4) == 0 && !strings.Contains(fallback, "e999") {
			s = `{"default":` + fallback + `,` + s[1:]
		}
		if g.IntN(2) == 0 {
			required = append(required, name)
		}
		props, values = append(props, name+":"+s), append(values, value)
	}
	more := g.pick("", `,"additionalProperties":false`, `,"additionalProperties":{"type":"integer"}`)
	return `{"type":"object","properties":{` + strings.Join(props, ",") + `},"required":[` + strings.Join(required, ",") + `]` + more + `}`, func() string {
		var members []string
		for i, name := range names {
			for range []int{0, 1, 1, 1, 1, 1, 1, 2}[g.IntN(8)] {
				members = append(members, name+g.pick(":", " : ")+values[i]())
			}
		}
		if g.IntN(8) == 0 {
			members = append(members, g.pick(`"z":1`, `"z":"x"`, `"\u0061":null`))
		}
		return "{" + strings.Join(members, ",") + "}"
	}
}

// agree checks that the quick check and validation by element give the result of the full
// validator. It returns whether the quick check confirmed the text.
func agree(t *testing.T, raw string, s *schema, text string) bool {
	t.Helper()
	want, found := s.checkFully([]byte(text))
	got, confirmed := s.quick.check([]byte(text))
	if confirmed {
		a, errA := ordered.DecodeMaps(got)
		b, errB := ordered.DecodeMaps(want)
		if len(found) > 0 || errA != nil || errB != nil || !reflect.DeepEqual(a, b) {
			t.Fatalf("schema %s\ntext %s\nquick: %s\nfull:  %s %v", raw, text, got, want, found)
		}
	}
	if listed := (*Validator)(s).Violations([]byte(text)); (len(listed) == 0) != (len(found) == 0) {
		t.Fatalf("schema %s\ntext %s\nby element: %v\nat once: %v", raw, text, listed, found)
	}
	return confirmed
}

func TestQuickAgreesWithValidator(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	confirmed, total := 0, 0
	for seed := range uint64(500) {
		g := generator{rand.New(rand.NewPCG(seed, 1))}
		raw, value := g.schema(3)
		s, err := compileSchema(json.RawMessage(raw), seed%2 == 0)
		if err != nil {
			t.Fatal(raw, err)
		}
		whole := unsplit(t, raw, s)
		for range 30 {
			text := value()
			at := g.IntN(len(text))
			if g.IntN(8) == 0 {
				text = text[:at] + g.pick("", ",", "}", "]", `"`, "\x00", "0") + text[at+g.IntN(2):]
			}
			total++
			if agree(t, raw, s, text) {
				confirmed++
			}
			_, inParts := s.checkFully([]byte(text))
			if _, atOnce := whole.checkFully([]byte(text)); (len(inParts) == 0) != (len(atOnce) == 0) {
				t.Fatalf("schema %s\ntext %s\nin parts: %v\nat once: %v", raw, text, inParts, atOnce)
			}
		}
	}
	if confirmed < total/4 {
		t.Errorf("the quick check confirmed only %d of %d values", confirmed, total)
	}
}

// unsplit returns s with the validator's own, undivided schema.
func unsplit(t *testing.T, raw string, s *schema) *schema {
	t.Helper()
	doc, err := jsonschema.UnmarshalJSON(strings.NewReader(raw))
	c := jsonschema.NewCompiler()
	if c.AssertFormat(); err != nil || c.AddResource("s.json", doc) != nil {
		t.Fatal(raw, err)
	}
	whole := *s
	whole.parts = &part{own: c.MustCompile("s.json")}
	return &whole
}

const priceList = `{"type":"array","maxItems":1000,"items":{"type":"object","additionalProperties":false,"required":["no","name","quantity","price","day"],"properties":{
	"no":{"type":"string"},"name":{"type":"string","maxLength":80},"quantity":{"type":"integer","minimum":0},"day":{"type":"string","format":"date"},
	"price":{"type":"string","format":"decimal","pattern":"^-?(0|[1-9][0-9]*)(\\.[0-9]{1,2})?$"},"unit":{"enum":["kg","m"],"default":"kg"}}}}`

const priceRow = `{"no":"A-100042","name":"Lampe, grün","quantity":0,"price":"1249.50","day":"2026-11-23"}`

func FuzzQuick(f *testing.F) {
	s, err := compileSchema(json.RawMessage(priceList), true)
	if err != nil {
		f.Fatal(err)
	}
	f.Add("[" + priceRow + "]")
	f.Add("[" + priceRow + `,{"no":"\u00"},]`)
	f.Fuzz(func(t *testing.T, text string) { agree(t, priceList, s, text) })
}

func TestViolationsOfElements(t *testing.T) {
	t.Parallel()
	v, err := NewValidator(json.RawMessage(priceList))
	if err != nil {
		t.Fatal(err)
	}
	if _, ok := v.quick.check([]byte("[" + priceRow + "]")); !ok {
		t.Error("a usual row takes the slow path")
	}
	rows := slices.Repeat([]string{priceRow}, 1001)
	rows[2] = strings.NewReplacer(`"1249.50"`, `"1,5"`, `:0`, `:-1`, `2026-11-23`, `x`).Replace(priceRow)
	rows[10] = strings.NewReplacer(`"no"`, `"NO"`, `:0`, `:"1","unit":"l"`).Replace(priceRow)
	var got []string
	for _, one := range v.Violations([]byte("[" + strings.Join(rows, ", ") + "]")) {
		index, field := one.Element()
		got = append(got, fmt.Sprintf("%d %s %v: %s", index, field, one.Names, one.Message))
	}
	want := []string{
		"2 day false: must be a date such as 2026-11-23",
		"2 price false: must be a number with at most 2 decimal places, such as 1249.5",
		"2 quantity false: must be at least 0",
		`10  true: missing required field "no"`,
		`10  true: unknown field "NO"`,
		"10 quantity false: must be an integer, but is a string",
		`10 unit false: must be "kg" or "m"`,
		"-1  false: must have at most 1000 items, but has 1001",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestViolationsAreCapped(t *testing.T) {
	t.Parallel()
	s, err := compileSchema(json.RawMessage(`{"properties":{"rows":{"items":{"anyOf":[{"type":"integer"},{"type":"null"}]}}}}`), false)
	if err != nil {
		t.Fatal(err)
	}
	_, found := s.check([]byte(`{"rows":[` + strings.Repeat(`"x",`, 249) + `"x"]}`))
	e := invalid(400, CodeInvalid, "the input", found)
	if len(found) != 100 || found[99].Pointer != "/rows/99" || found[0].Message != "must be an integer or null, but is a string" || !strings.HasSuffix(e.Message, "150 more are omitted") {
		t.Errorf("%s: %v", e.Message, found)
	}
}

func BenchmarkValidateBatch(b *testing.B) {
	v, err := NewValidator(json.RawMessage(priceList))
	if err != nil {
		b.Fatal(err)
	}
	batch := []byte("[" + strings.Repeat(priceRow+",", 999) + priceRow + "]")
	for name, check := range map[string]func([]byte) ([]byte, violations){"quick": (*schema)(v).check, "full": (*schema)(v).checkFully} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, found := check(batch); found != nil {
					b.Fatal(found)
				}
			}
		})
	}
}
