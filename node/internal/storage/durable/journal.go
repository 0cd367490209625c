package durable

import (
	"context"
	"slices"

	"signalbox.internal/odb"
)

// ApplyJournaled implements [odb.Journals]. The caller must pass the changes to the gate first.
func (s *Store) ApplyJournaled(ctx context.Context, set odb.ChangeSet, w odb.JournalWrite) (none odb.Revision, err error) {
	const op = "apply changes"
	if err := s.useCurrentKey(ctx, op); err != nil {
		return none, err
	}
	w.Insert = slices.Clone(w.Insert)
	for i, e := range w.Insert {
		if w.Insert[i].Value, err = s.encrypt(odb.PayloadRef{Kind: odb.PayloadCursor, Name: w.Cursor, Key: e.Key}, e.Value); err != nil {
			return none, err
		}
	}
	return callODB(s, op, func(d odb.Durable) (odb.Revision, error) {
		journals, ok := d.(odb.Journals)
		if !ok {
			return none, odb.Errorf(odb.Invalid, op, "", "this ODB cannot record promotions")
		}
		return journals.ApplyJournaled(ctx, set, w)
	})
}
