package modbus

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

func TestDecode(t *testing.T) {
	t.Parallel()
	for text, c := range map[string]struct{ data, want string }{
		"holding:0[2]":           {"fffe0102", "[65534 258]"},
		"holding:0:int16":        {"fffe", "[-2]"},
		"input:0:int16:badc":     {"feff", "[-2]"},
		"input:0:int32:cdab":     {"fffeffff", "[-2]"},
		"input:0:uint32:dcba":    {"01000080", "[2.147483649e+09]"},
		"input:0:float32":        {"41aa6666", "[21.3]"},
		"input:0:float32:badc":   {"aa416666", "[21.3]"},
		"input:0:float64:cdab":   {"0000000000003ff8", "[1.5]"},
		"input:0:int64":          {"ffffffffffffffff", "[-1]"},
		"coil:0[10]":             {"0502", "[1 0 1 0 0 0 0 0 0 1]"},
		"holding:0:float32":      {"7fc00000", "contains NaN"},
		"holding:0:uint64":       {"0020000000000001", "more than 53 bits"},
		"holding:65535:int32":    {"", "between 0 and 65535"},
		"holding:0:float32[63]":  {"", "1 to 62 such values"},
		"holding:0[0]":           {"", "1 to 125 such values"},
		"coil:0:int16":           {"", "contains bits"},
		"holding:0:text":         {"", "the type must be"},
		"holding:0:int32:little": {"", "the order must be"},
		"memory:0":               {"", "the table must be"},
		"40001":                  {"", "must be TABLE:ADDRESS"},
	} {
		data, _ := hex.DecodeString(c.data)
		var values []float64
		r, err := parseRegister(text)
		if err == nil {
			values, err = r.decode(data, 0, r.order)
		}
		if got := fmt.Sprint(values, err); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", text, got, c.want)
		}
	}
}

func TestValuesSurviveEncoding(t *testing.T) {
	t.Parallel()
	random := testkit.Rand(t)
	for name, kind := range valueTypes {
		for _, order := range []string{"abcd", "cdab", "badc", "dcba"} {
			r, _ := newRegister("holding", 7, 20, name, order)
			var in []number
			var want []float64
			for range 20 {
				low, high := int64(max(kind.min, -maxExact)), int64(min(kind.max, maxExact))
				n := float64(low + random.Int64N(high-low+1))
				if kind.float {
					n = float64(random.IntN(4000)-2000) / 4
				}
				in, want = append(in, number(n)), append(want, n)
			}
			data, err := r.encode(in, order)
			if err != nil {
				t.Fatal(err)
			}
			if got, err := r.decode(data, 7, order); err != nil || !slices.Equal(got, want) {
				t.Errorf("%s %s: got %v, %v; want %v", name, order, got, err, want)
			}
		}
	}
}

func TestPlan(t *testing.T) {
	t.Parallel()
	blocks, faults := plan(map[string]string{
		"a": "holding:0:float32", "overlaps": "holding:1", "adjacent": "holding:2", "after a gap": "holding:4[125]",
		"beyond the limit": "holding:129", "other table": "input:130", "a/b": "nothing",
	}, 125)
	var got []string
	for _, b := range blocks {
		got = append(got, b.String())
	}
	if want := []string{"holding:0 to 2", "holding:4 to 128", "holding:129", "input:130"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if len(faults) != 1 || faults[0].Pointer != "/modbus/registers/a~1b" {
		t.Errorf("got the faults %v, want one for a/b", faults)
	}
}

func FuzzResponse(f *testing.F) {
	f.Add("holding:0:float32", []byte("\x00\x01\x00\x00\x00\x07\x01\x03\x04\x41\xaa\x66\x66"))
	f.Add("coil:3[9]", []byte("\x00\x01\x00\x00\x00\x05\x01\x01\x02\xff\x01"))
	f.Add("input:9", []byte("\x00\x01\x00\x00\x00\x03\x01\x84\x02"))
	f.Fuzz(func(t *testing.T, text string, response []byte) {
		r, err := parseRegister(text)
		if err != nil {
			return
		}
		data, err := readRequest(1, r.span).response(bytes.NewReader(response), 1)
		if err != nil {
			return
		}
		if values, err := r.decode(data, r.address, r.order); err == nil && len(values)*r.kind.words != r.size {
			t.Errorf("got %d values for %s", len(values), text)
		}
	})
}
