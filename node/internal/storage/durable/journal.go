package durable

import (
	"context"
	"slices"

	"signalbox.internal/odb"
)

// AdmitJournal returns an error while a member of the cluster does not support [Store.ApplyJournaled].
func (s *Store) AdmitJournal(ctx context.Context) error {
	if s.cfg.AdmitJournal == nil {
		return nil
	}
	return s.cfg.AdmitJournal(ctx)
}

// ApplyJournaled implements [odb.Journals]. The caller must check that every member supports the changes.
func (s *Store) ApplyJournaled(ctx context.Context, set odb.ChangeSet, w odb.JournalWrite) (none odb.Revision, err error) {
	const op = "apply changes"
	if err := s.AdmitJournal(ctx); err != nil {
		return none, err
	}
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
