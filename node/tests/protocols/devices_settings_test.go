package protocols_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/odb"
)

func TestReadingsSettings(t *testing.T) {
	t.Parallel()
	if err := all.Declare(); err != nil {
		t.Fatal(err)
	}
	for settings, want := range map[string]string{
		`{"buffer":"auto"}`:                       `"input:0"}},"service"`,
		`{"values":{"t":{"unit":"V","scale":1}}}`: `"readings":{"values":{"t":{"unit":"V"}}}`,
		`{"values":{"t":{"scale":0.1}}}`:          `/readings/values/t:{{"scale":0.1}`,
		`{"values":{"t":{"scale":0}}}`:            "must not be 0",
		`{"values":{"t":{"scal":2}}}`:             "unknown field",
		`{"values":{"t":{"deadband":-1}}}`:        "too small",
		`{"values":{"t":null}}`:                   "must be an object",
		`{"batch":"2h"}`:                          "at most 1h",
		`{"max_size":0}`:                          "at least 1KiB",
	} {
		spec, err := odb.Decode("channel", []byte(`{"transport":"modbus","connection":"c","service":"s","modbus":{"registers":{"t":"input:0"}},"readings":`+settings+"}"))
		got := fmt.Sprint(err)
		if err == nil {
			stored, _ := odb.Encode(spec)
			got = fmt.Sprint(string(stored), odb.ValuesOf(spec))
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", settings, got, want)
		}
	}
}
