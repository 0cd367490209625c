package feature

import (
	"slices"
	"strings"
	"testing"
)

// An asynchronous HTTP channel has the settings of consumers, although its transport does not.
func TestFieldsEnabledByAFlagAreGated(t *testing.T) {
	for field, isNew := range map[string]bool{"pause_after": true, "max_wait": false} {
		names := featuresUsedBy(change("channel", `{"async":true,"`+field+`":3}`)).names()
		i := slices.IndexFunc(names, func(name string) bool { return strings.Contains(name, field) })
		if i < 0 || !slices.Contains(supportedFeatures(), names[i]) || strings.Contains(firstEntryFeatureHashes, featureHash(names[i])) == isNew {
			t.Errorf("%s uses %q; want a supported feature that is new: %t", field, names, isNew)
		}
	}
}
