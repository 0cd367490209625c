package specwarnings

import (
	"cmp"
	"encoding/json"

	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

// Plan returns the warnings about the documents of a plan, and about the other definitions that
// it changes. It checks the specs as they would be stored, so that applying the plan adds no warning.
// inputs has the input schemas of the services that are deployed with it.
func (k Checker) Plan(snap *odb.Snapshot, docs []odb.Document, planned []odb.PlannedChange, inputs map[string]json.RawMessage) (all []revisionapi.FieldWarning) {
	after := configurationOf(snap, planned...)
	after.inputs = inputs
	checked := map[string]bool{}
	for _, doc := range docs {
		name := odb.CleanName(doc.Name)
		checked[doc.Kind+"/"+name] = true
		all = append(all, k.fieldWarnings(doc.Kind, name, after.spec(doc.Kind, name), after)...)
		all = append(all, Ignored(doc.Kind, name, doc.Spec)...)
	}
	for _, p := range planned {
		if !checked[p.Key()] {
			all = append(all, k.fieldWarnings(p.Kind, p.Name, p.Spec, after)...)
		}
		all = append(all, referenceWarnings(p, after)...)
	}
	return all
}

// Changes returns the warnings about the changed definitions, given the resulting configuration.
func (k Checker) Changes(planned []odb.PlannedChange, after *odb.Snapshot) (all []revisionapi.FieldWarning) {
	for _, p := range planned {
		all = append(all, k.fieldWarnings(p.Kind, cmp.Or(p.NewName, p.Name), p.Spec, configurationOf(after))...)
	}
	return all
}

// warnAt assigns warnings to a field.
func warnAt(pointer string, notices ...*message.Notice) (all []revisionapi.FieldWarning) {
	for _, n := range notices {
		all = append(all, revisionapi.FieldWarning{Pointer: pointer, Message: n.Text, Cause: n.Cause})
	}
	return all
}

// Notices returns warnings without their fields.
func Notices(warnings []revisionapi.FieldWarning) (notices []message.Notice) {
	for _, w := range warnings {
		notices = append(notices, message.Notice{Text: w.Message, Cause: w.Cause})
	}
	return notices
}

// Texts returns each message once, because the changes of two definitions can cause the same warning.
func Texts(warnings []revisionapi.FieldWarning) (texts []string) {
	seen := map[string]bool{}
	for _, w := range warnings {
		if !seen[w.Message] {
			seen[w.Message] = true
			texts = append(texts, w.Message)
		}
	}
	return texts
}
