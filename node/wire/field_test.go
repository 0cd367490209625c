package wire_test

import (
	"reflect"
	"strings"
	"testing"

	"signalbox.internal/node/wire"
)

func TestInvalidInputs(t *testing.T) {
	t.Parallel()
	for want, tc := range map[string]struct {
		input any
		path  string
	}{
		"is not a struct":    {"text", "/a"},
		"it needs a tag":     {struct{ A string }{}, "/a"},
		"has no {name}":      {wire.Name{}, "/a/{id}"},
		"for each parameter": {wire.Name{}, "/a/{name}/{id}"},
		"support the type map": {struct {
			A map[string]string `query:"a"`
		}{}, "/a"},
		"support the type int": {struct {
			A int `header:"A"`
		}{}, "/a"},
		"expected true or handler": {struct {
			A string `query:"a" required:"yes"`
		}{}, "/a"},
	} {
		if _, err := wire.Fields(reflect.TypeOf(tc.input), tc.path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%T: got %v, want an error with %q", tc.input, err, want)
		}
	}
}
