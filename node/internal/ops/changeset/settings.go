package changeset

import (
	"slices"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/promote"
	"signalbox.internal/odb"
)

// CheckRules rejects changes that break a rule for new and changed definitions, also through a variable.
func (w *Writer) CheckRules(c *endpoint.Call, snap *odb.Snapshot, changes []odb.Change) error {
	if err := w.Review.Check(snap, changes); err != nil {
		return err
	}
	return w.Adoption.Check(c.Context(), snap, slices.Concat(changes, promote.VariableUsers(snap, changes)))
}

// retainPins adds to the documents of files the pinned settings that they omit.
func (w *Writer) retainPins(c *endpoint.Call, byFile [][]odb.Document) error {
	snap, err := w.Env.Newest(c.Context())
	if err != nil {
		return err
	}
	for _, docs := range byFile {
		if err := w.Adoption.RetainPins(c.Context(), snap, docs); err != nil {
			return err
		}
	}
	return nil
}

// Restorable returns the configuration of a revision with the pinned settings that its definitions
// need today. If they are about to be restored, the to-do list learns of those pins.
func (w *Writer) Restorable(c *endpoint.Call, revision int64, restoring bool) (*odb.Snapshot, error) {
	snap, err := w.Env.At(c.Context(), revision)
	if err != nil {
		return nil, err
	}
	earlier, err := w.Adoption.Earlier(c.Context(), snap)
	if err == nil && restoring {
		err = w.Adoption.ListPins(c.Context(), earlier)
	}
	return earlier.Snapshot, err
}
