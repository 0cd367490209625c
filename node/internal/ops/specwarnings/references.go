package specwarnings

import (
	"strconv"

	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var referenceMissing = message.Template{
	Code: "planned_reference_missing",
	Text: "{subject} {name}: {kind} {target} does not exist, so saving will fail; correct the name, or create it first",
}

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
			n := referenceMissing.New("subject", p.Kind, "name", p.Name, "kind", ref.Kind, "target", strconv.Quote(ref.Name))
			all = append(all, revisionapi.FieldWarning{Kind: p.Kind, Name: p.Name, Pointer: ref.Pointer, Message: n.Text, Cause: n.Cause})
		}
	}
	return all
}
