package changeset

import (
	"slices"
	"testing"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/odb"
)

// A developer can change variables, so they must not configure a kind that requires an admin.
func TestProtectedKindsAcceptNoVariables(t *testing.T) {
	t.Parallel()
	var accepts func(odb.Field) bool
	accepts = func(f odb.Field) bool {
		return f.Variable || slices.ContainsFunc(f.Fields, accepts) || f.Item != nil && accepts(*f.Item)
	}
	for _, k := range odb.Kinds() {
		if merge.IsProtected(k.Name) && slices.ContainsFunc(odb.Fields(k.New()), accepts) {
			t.Errorf("the spec of %s must not embed bindings", k.Name)
		}
	}
}
