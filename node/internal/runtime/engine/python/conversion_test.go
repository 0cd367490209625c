package python_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/engine/python"
	"signalbox.internal/node/service"
)

func TestConversions(t *testing.T) {
	t.Parallel()
	r := newRig(t, python.Config{Threads: 1}).deploy(testdata(t, "conversions.py"))
	// Output validation would convert numbers too, and is off by default.
	var bindings []service.Binding
	for _, b := range r.bindings {
		bindings = append(bindings, service.Binding{Name: b.Name, From: b.From})
	}
	if err := r.registry.Switch(bindings); err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct{ service, input, want string }{
		{"rounds", "", `["1000.13","imported"]`},
		{"rounds", "", `["1000.13","imported"]`},
		{"price", "", `{"amount":"19.9","rate":0.5,"parts":{"a":[{"amount":"0","rate":0.5,"parts":null},null]}}`},
		{"price", `"nan"`, `500 invalid_output [{"pointer":"/amount","message":"NaN is not`},
		{"price", `"object"`, `500 invalid_output [{"pointer":"/amount"`},
		{"price", `"generator"`, `500 invalid_output [{"pointer":"/amount"`},
		{"price", `"loop"`, `500 invalid_output [{"pointer":"/amount/0"`},
		{"spans", "", "5"},
		{"spans", `[{"days":"x"}]`, `400 invalid_input [{"pointer":"/0/days"`},
		{"spans", `[{"days":-1}]`, `400 invalid_input [{"pointer":"/0","message":"days must not be negative"}]`},
	} {
		got, err := r.call(t.Context(), tc.service, tc.input)
		if err != nil {
			details, _ := json.Marshal(err.Details)
			got = fmt.Sprintf("%d %s %s (%v)", err.HTTPStatus(), err.Code, details, err)
		}
		if !strings.HasPrefix(got, tc.want) {
			t.Errorf("%s %s: got %s, want %s", tc.service, tc.input, got, tc.want)
		}
	}
}

func TestUndeclaredEncoding(t *testing.T) {
	t.Parallel()
	_, err := newRig(t, python.Config{}).Load(t.Context(), source("a.py", "import signalbox\nname = '\xe4'\n"))
	if got := fmt.Sprint(err); !strings.Contains(got, "a.py:2") || !strings.Contains(got, "save it as UTF-8") {
		t.Errorf("got %s", got)
	}
}
