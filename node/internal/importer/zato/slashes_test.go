package zato_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/importer/zato"
	"signalbox.internal/odb"
)

func TestSlashesInPathParameters(t *testing.T) {
	t.Parallel()
	existing := func(spec string) func(*zato.Config) {
		return func(c *zato.Config) {
			c.Current = []odb.Definition{{Kind: "outgoing", Name: "crm", Spec: []byte(spec)}}
		}
	}
	for name, c := range map[string]struct {
		path       string
		change     func(*zato.Config)
		set, warns bool
	}{
		"new":               {path: "/api/{resource}", set: true},
		"without parameter": {path: "/api"},
		"existing":          {path: "/api/{resource}", change: existing(`{"url":"https://crm.example"}`), warns: true},
		"second import":     {path: "/api/{resource}", change: existing(`{"url":"https://crm.example","keep_slashes":true}`), set: true},
	} {
		got := about(t, convert(t, fmt.Sprintf(`outgoing_rest: [{name: crm, host: "https://crm.example", url_path: %q}]`, c.path), c.change), "crm")
		if strings.Contains(got.spec, "keep_slashes") != c.set || strings.Contains(fmt.Sprint(got.Notes), "%2F") != c.warns {
			t.Errorf("%s: got %s with the notes %v", name, got.spec, got.Notes)
		}
	}
}
