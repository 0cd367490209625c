package value_test

import (
	"runtime"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

func TestJSONIsThatOfJavaScript(t *testing.T) {
	for text, want := range map[string]string{
		`{"b":1,"2":2,"a":3,"1":4,"b":5,"01":6}`:             `{"1":4,"2":2,"b":5,"a":3,"01":6}`,
		` [6.30, 1E3, -0, 0.0000001, 1e21, 100, -0.5, 10.0]`: `[6.3,1000,0,1e-7,1e+21,100,-0.5,10]`,
		`[12345678901234567890,0.12345678901234567890]`:      `[12345678901234567890,0.12345678901234567890]`,
		`"\u00e4\ud83d\ude00\ud83d \/\b\t\n\f\r\u0001\"\\"`:  `"ä😀\ud83d /\b\t\n\f\r\u0001\"\\"`,
		`{"a":null,"b":[true,false,{}],"c":[]}`:              `{"a":null,"b":[true,false,{}],"c":[]}`,
	} {
		v, err := value.Parse([]byte(text))
		if got := value.JSON(v); err != nil || got != want {
			t.Errorf("%s gives %s, %v; want %s", text, got, err, want)
		}
	}
}

func TestStructsHoldValues(t *testing.T) {
	type holder struct {
		Absent, Null, Text any `json:",omitzero"`
		Rows               []any
		Object             *value.Object `json:",omitzero"`
	}
	const text = `{"Null":null,"Text":"a","Rows":[{"b":"\ud83d","a":12345678901234567890},null,1.5],"Object":{"z":null,"y":1}}`
	var h holder
	if err := value.Unmarshal([]byte(text), &h); err != nil {
		t.Fatal(err)
	}
	if h.Absent != nil || h.Null != value.Null || h.Rows[1] != value.Null || h.Rows[2] != value.Number("1.5") {
		t.Errorf("got %#v", h)
	}
	if got, err := value.Marshal(h); err != nil || string(got) != text {
		t.Errorf("got %s, %v", got, err)
	}
}

func FuzzParse(f *testing.F) {
	f.Add(`{"a":[1.50,"\ud800x",null],"0":{"a":true}}`)
	f.Fuzz(func(t *testing.T, text string) {
		v, err := value.Parse([]byte(text))
		if err != nil {
			return
		}
		written := value.JSON(v)
		again, err := value.Parse([]byte(written))
		if got := value.JSON(again); err != nil || got != written {
			t.Errorf("%s is written as %s, and then as %s, %v", text, written, got, err)
		}
	})
}

func TestShortLiteralsAreWrittenAsTheirFloats(t *testing.T) {
	for _, sign := range []string{"", "-"} {
		for _, literal := range []string{"0", "0.0", "100", "100.00", "10.050", "0.000001", "0.0000010", "0.00000010", "1.0000001", "0.10", "1E2", "1.0e-7"} {
			literal = sign + literal
			if got, want := value.NumberOf(literal), value.Float(value.Number(literal).Float()); got != want {
				t.Errorf("%s: got %s; want %s", literal, got, want)
			}
		}
	}
}

func TestCopiesDoNotShareAddedFields(t *testing.T) {
	base := value.Of("a", "1").With("b", "2")
	first, second := base.With("c", "3"), base.With("c", "4")
	third, attached := first.With("d", "5"), first.Attach(true).With("d", "6")
	_ = append(first.Values(), "7")
	got := value.JSON([]any{base, first, second, third.With("0", "8"), attached, first.With("a", "9"), third})
	const want = `[{"a":"1","b":"2"},{"a":"1","b":"2","c":"3"},{"a":"1","b":"2","c":"4"},{"0":"8","a":"1","b":"2","c":"3","d":"5"},` +
		`{"a":"1","b":"2","c":"3","d":"6"},{"a":"9","b":"2","c":"3"},{"a":"1","b":"2","c":"3","d":"5"}]`
	if got != want {
		t.Errorf("got %s; want %s", got, want)
	}
}

func TestBoxesEqualPlainValues(t *testing.T) {
	var boxes value.Boxes
	var got, want []any
	for i := range 100 {
		text := strings.Repeat("7", i)
		got, want = append(got, boxes.Text(text), boxes.Number(value.Number(text))), append(want, strings.Clone(text), value.Number(text))
	}
	runtime.GC()
	if !slices.Equal(got, want) {
		t.Errorf("got %#v; want %#v", got, want)
	}
}

func TestEachByteIsEscapedAtEachPlace(t *testing.T) {
	const padding = "abcdefghijklmnopq"
	for r := range rune(0x100) {
		alone := strings.TrimSuffix(value.JSON(string(r))[1:], `"`)
		for i := range len(padding) {
			text := padding[:i] + string(r) + padding[i:]
			got := value.JSON(text)
			parsed, err := value.Parse([]byte(got))
			if want := `"` + padding[:i] + alone + padding[i:] + `"`; got != want || parsed != text {
				t.Fatalf("%q is written as %s, and read as %q, %v; want %s", text, got, parsed, err, want)
			}
		}
	}
}
