package shape

import (
	"encoding/json"
	"math/big"
	"strings"
	"testing"

	"signalbox.internal/node/library/ordered"
)

const schema = `{"$ref":"#/$defs/root","$defs":{"root":{"properties":{
	"i":{"type":"integer"},"n":{"type":["number","null"]},"b":{"oneOf":[{"type":"boolean"},{"const":null}]},"s":{"type":"string"},
	"flag":{"type":"boolean"},"mix":{"anyOf":[{"type":"integer"},{"type":"string"}]},"any":{},"yes":true,"loop":{"$ref":"#/$defs/loop"},
	"list":{"$ref":"#/$defs/list"},"or":{"type":["array","integer"],"items":{"type":"integer"}},"half":{"anyOf":[{"type":"integer"},{}]},
	"enum":{"enum":[1,2.5]},"words":{"enum":["a",1]},"price":{"type":"string","format":"decimal"},"id":{"type":"string","format":"int64"},
	"tree":{"$ref":"#/$defs/tree"},"map":{"additionalProperties":{"type":"integer"}}}},
	"loop":{"$ref":"#/$defs/loop"},"list":{"type":"array","items":{"type":"boolean"}},
	"tree":{"type":"object","properties":{"n":{"type":"integer"},"kids":{"type":"array","items":{"$ref":"#/$defs/tree"}}}}}}`

func decode(t *testing.T, text string) any {
	t.Helper()
	v, err := ordered.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func encode(t *testing.T, v any) string {
	t.Helper()
	out, err := ordered.Append(nil, v, 0)
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

func TestTyped(t *testing.T) {
	t.Parallel()
	s := Of(json.RawMessage(schema))
	for in, want := range map[string]string{
		`{"i":"7"}`: `{"i":7}`, `{"i":"-7"}`: `{"i":-7}`, `{"i":" +7 "}`: `{"i":7}`, `{"i":"007"}`: `{"i":7}`, `{"i":"5.00"}`: `{"i":5}`, `{"i":"5,00"}`: ``, `{"i":"0x1"}`: ``,
		`{"i":"1234567890123456789"}`: `{"i":1234567890123456789}`, `{"i":""}`: `{}`, `{"i":"-"}`: ``, `{"i":["1","2"]}`: ``, `{"i":"."}`: ``, `{"i":"1.2.3"}`: ``,
		`{"n":"1e3"}`: `{"n":1e3}`, `{"n":".50"}`: `{"n":0.50}`, `{"n":"5."}`: `{"n":5}`, `{"n":""}`: `{"n":null}`, `{"n":"NaN"}`: ``, `{"n":"1e"}`: ``,
		`{"b":"true"}`: `{"b":true}`, `{"b":""}`: `{"b":null}`, `{"flag":"True"}`: `{"flag":true}`, `{"flag":"on"}`: `{"flag":true}`, `{"flag":"YES"}`: `{"flag":true}`,
		`{"flag":"1"}`: `{"flag":true}`, `{"flag":"0"}`: `{"flag":false}`, `{"flag":"off"}`: `{"flag":false}`, `{"flag":"maybe"}`: ``, `{"flag":"2"}`: ``,
		`{"s":"7","mix":"7","any":"7","yes":"7","loop":"7","nope":"7","half":"7","words":"1"}`: ``,
		`{"list":"true"}`: `{"list":[true]}`, `{"list":["on","x"]}`: `{"list":[true,"x"]}`, `{"or":"7"}`: `{"or":7}`, `{"or":["7","8"]}`: `{"or":[7,8]}`,
		`{"enum":"2.5"}`: `{"enum":2.5}`, `{"price":" +12.50 "}`: `{"price":"12.50"}`, `{"price":"x"}`: ``, `{"id":"+7"}`: `{"id":"7"}`,
		`{"tree":{"n":"1","kids":{"n":"2","kids":[{"n":"3"},{"n":"4"}]}}}`: `{"tree":{"n":1,"kids":[{"n":2,"kids":[{"n":3},{"n":4}]}]}}`,
		`{"tree":""}`: `{"tree":{}}`, `{"map":{"a":"1","b":"x"}}`: `{"map":{"a":1,"b":"x"}}`,
	} {
		if want == "" {
			want = in
		}
		if got := encode(t, s.Typed(decode(t, in))); got != want {
			t.Errorf("%s: %s, want %s", in, got, want)
		}
	}
	rows := Of(json.RawMessage(`{"type":"array","items":{"type":"object","properties":{"qty":{"type":"integer"}},"required":["qty"]}}`))
	if got := encode(t, rows.Typed(decode(t, `[{"qty":"1"},{"qty":""}]`))); got != `[{"qty":1},{"qty":""}]` {
		t.Errorf("rows: %s", got)
	}
	for _, broken := range []string{"", "[", "true", `{"properties":{"i":5}}`, `{"properties":[]}`, `{"$ref":"#"}`, `{"$ref":"other.json"}`, `{"$ref":"#/nowhere"}`} {
		if got := encode(t, Of(json.RawMessage(broken)).Typed(decode(t, `{"i":"5"}`))); got != `{"i":"5"}` {
			t.Errorf("%s makes %s", broken, got)
		}
	}
}

func TestComplete(t *testing.T) {
	t.Parallel()
	s := Of(json.RawMessage(`{"type":"object","required":["a","b","c","d","o"],"properties":{"a":{"type":"array"},"b":{"type":"boolean"},"c":{"type":"boolean","default":true},
		"d":{"type":"integer"},"e":{"type":"boolean"},"o":{"type":"object","properties":{"l":{"type":"array"}},"required":["l"]}}}`))
	for form, want := range map[bool]string{true: `{"o":{"l":[]},"a":[],"b":false}`, false: `{"o":{"l":[]},"a":[]}`} {
		v := decode(t, `{"o":{}}`)
		if s.Complete(v, form); encode(t, v) != want {
			t.Errorf("form %v: %s, want %s", form, encode(t, v), want)
		}
	}
	either := Of(json.RawMessage(`{"anyOf":[{"type":"object","properties":{"a":{"type":"array"}},"required":["a"]},{"type":"object","properties":{"b":{"type":"integer"}},"required":["b"]}]}`))
	v := decode(t, `{"b":1}`)
	if either.Complete(v, true); encode(t, v) != `{"b":1}` {
		t.Errorf("one of two kinds becomes %s", encode(t, v))
	}
}

func TestDigits(t *testing.T) {
	t.Parallel()
	s := Of(json.RawMessage(schema))
	for in, want := range map[string]struct{ out, fault string }{
		`{"id":1234567890123456789,"price":12.50}`:                  {`{"id":"1234567890123456789","price":"12.50"}`, ""},
		`{"id":5.0,"price":5e-7}`:                                   {`{"id":"5","price":"0.0000005"}`, ""},
		`{"any":1234567890123456789,"nope":0.12345678901234567890}`: {"", ""},
		`{"i":1234567890123456789}`:                                 {"", "/i"},
		`{"tree":{"kids":[{"n":1},{"n":9007199254740993}]}}`:        {"", "/tree/kids/1/n"},
		`{"n":1234567890123456789}`:                                 {"", "/n"},
		`{"n":0.12345678901234567890}`:                              {"", ""},
		`{"mix":1234567890123456789}`:                               {"", "/mix"},
		`{"s":1234567890123456789}`:                                 {"", ""},
	} {
		if want.out == "" {
			want.out = in
		}
		got, changed, faults := s.Digits(decode(t, in), true, true)
		if text := encode(t, got); text != want.out || changed != (text != in) {
			t.Errorf("%s: %s, want %s (changed: %v)", in, text, want.out, changed)
		}
		if (want.fault == "") != (len(faults) == 0) || want.fault != "" && faults[0].Pointer != want.fault {
			t.Errorf("%s: faults %v, want %q", in, faults, want.fault)
		}
		if _, _, faults = s.Digits(decode(t, in), false, true); len(faults) > 0 {
			t.Errorf("%s: a reader of whole numbers refuses it: %v", in, faults)
		}
	}
}

// TestSelfHolding: a schema that holds itself twice costs no more at depth 200.
func TestSelfHolding(t *testing.T) {
	t.Parallel()
	s := Of(json.RawMessage(`{"$defs":{"a":{"type":"array","items":{"$ref":"#"}},"b":{"type":"array","items":{"$ref":"#"}},"c":{"type":"integer"}},
		"anyOf":[{"$ref":"#/$defs/a"},{"$ref":"#/$defs/b"},{"$ref":"#/$defs/c"}]}`))
	deep := strings.Repeat("[", 200) + `"5"` + strings.Repeat("]", 200)
	if got := encode(t, s.Typed(decode(t, deep))); got != strings.ReplaceAll(deep, `"`, "") {
		t.Errorf("got %s", got)
	}
}

// FuzzTyped: whatever a schema and a text are, the result is JSON, and a number in it is
// the one that the text writes.
func FuzzTyped(f *testing.F) {
	f.Add(schema, "i", " +5.0")
	f.Add(`{"$ref":"#","anyOf":[{"$ref":"#"}],"items":{"$ref":"#"}}`, "x", "1")
	f.Add(`{"properties":{"a":{"type":["integer","boolean","array","null"]}}}`, "a", "-.5e3")
	f.Fuzz(func(t *testing.T, schema, name, text string) {
		s := Of(json.RawMessage(schema))
		o := ordered.Of(name, text)
		s.Typed(o)
		s.Complete(o, true)
		if _, _, faults := s.Digits(o, true, true); len(faults) > 0 && faults[0].Pointer == "" {
			t.Errorf("a fault without its place: %v", faults)
		}
		encode(t, o)
		n, ok := readNumber(text, false)
		if !ok || len(text) > 100 || strings.ContainsAny(text, "eE") { // an exponent may cost gigabytes here
			return
		}
		want, _ := new(big.Rat).SetString(text)
		if got, _ := new(big.Rat).SetString(n.String()); got.Cmp(want) != 0 {
			t.Errorf("%q became %s", text, n)
		}
	})
}
