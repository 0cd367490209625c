package clusterview

import (
	"testing"

	"signalbox.internal/node/wire/nodeapi"
)

// Why a node gets fewer requests has a name to it only where the others do not agree.
func TestWhyOf(t *testing.T) {
	t.Parallel()
	view := func(by, why string) nodeapi.Backend { return nodeapi.Backend{Name: "a", By: by, Why: why} }
	for name, c := range map[string]struct {
		views []nodeapi.Backend
		want  string
	}{
		"nobody says a thing": {[]nodeapi.Backend{view("a", ""), view("b", ""), view("c", "")}, ""},
		"all others agree":    {[]nodeapi.Backend{view("a", ""), view("b", "drained"), view("c", "drained")}, "drained"},
		"one alone":           {[]nodeapi.Backend{view("a", ""), view("b", ""), view("c", "ejected")}, "c: ejected"},
		"two reasons":         {[]nodeapi.Backend{view("b", "drained"), view("c", "ejected")}, "b: drained"},
	} {
		if got := whyOf(c.views); got != c.want {
			t.Errorf("%s: %q; wanted %q", name, got, c.want)
		}
	}
}
