package feature

import (
	"slices"
	"testing"
)

func TestVariablesAreGated(t *testing.T) {
	for spec, want := range map[string]bool{`{"url":{"var":"u"}}`: true, `{"url":"http://x","headers":{"var":"u"}}`: false} {
		if names := featuresUsedBy(change("outgoing", spec)).names(); slices.Contains(names, "kind variable") != want {
			t.Errorf("%s uses %q; want the kind variable: %t", spec, names, want)
		}
	}
}
