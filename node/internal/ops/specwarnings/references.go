package specwarnings

import (
	"fmt"

	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
)

// referenceWarnings reports the references of a planned definition that the ODB would reject. They do not fail
// the plan, because a script may create their targets before it applies the plan's files.
func referenceWarnings(p odb.PlannedChange, after configuration) (all []revisionapi.FieldWarning) {
	if len(p.Spec) == 0 {
		return nil
	}
	spec, err := odb.Decode(p.Kind, p.Spec)
	if err != nil {
		return nil // the plan has reported it
	}
	for _, ref := range odb.Refs(spec) {
		if !after.has(ref.Kind, ref.Name) {
			message := fmt.Sprintf("%s %s: %s %q does not exist, so saving will fail; correct the name, or create it first", p.Kind, p.Name, ref.Kind, ref.Name)
			all = append(all, revisionapi.FieldWarning{Kind: p.Kind, Name: p.Name, Pointer: ref.Pointer, Message: message})
		}
	}
	return all
}
