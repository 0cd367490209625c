package mirror

import (
	"errors"
	"net/http"
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/step/changed"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// errStillBlocked means that the removal does not resolve the conflict of a record, whose rejection will end the run.
var errStillBlocked = errors.New("a record still conflicts with other rows")

// RemoveAbsent removes the absent rows, in one transaction per connection, and returns their number. The whole input
// must have passed the tables. With strict, it removes nothing unless the blocked records fit afterwards. comparison is
// nil without the step changed. A second call does nothing.
func (m *Mirror) RemoveAbsent(comparison *changed.Comparison, strict bool) (removed int, err error) {
	if m.removal != pending {
		return 0, nil
	}
	if !m.anyRecord {
		m.withheld = &store.Withheld{Reason: store.WithheldEmpty}
	}
	if m.withheld != nil {
		m.removal = omitted
	} else if removed, err = m.removeAll(comparison, strict); err != nil {
		return 0, err
	}
	if m.withheld != nil {
		err = m.run.Store.WithholdRemoval(*m.withheld)
	}
	return removed, err
}

func (m *Mirror) removeAll(comparison *changed.Comparison, strict bool) (removed int, err error) {
	m.removal = done
	// Before the removal, because a stale row can refer to an absent one.
	if err := m.rewrite(filter(m.tables, func(t *table) bool { return t.stale }), comparison); err != nil {
		return 0, err
	}
	// Lines are listed after their header, and must be removed before it.
	rest := slices.Clone(m.tables)
	slices.Reverse(rest)
	for len(rest) > 0 && m.removal == done {
		connection := rest[0].writer.Connection
		isOn := func(t *table) bool { return t.writer.Connection == connection }
		count, err := m.removeFrom(filter(rest, isOn), comparison, strict)
		if err != nil {
			return 0, err
		}
		removed += count
		rest = slices.DeleteFunc(rest, isOn)
	}
	return removed, nil
}

// Finish follows [Mirror.RemoveAbsent], once all records are delivered.
func (m *Mirror) Finish(comparison *changed.Comparison) error {
	if err := m.rewrite(filter(m.tables, func(t *table) bool { return t.conflicting && !t.stale }), comparison); err != nil {
		return err
	}
	if m.IsComplete = m.removal == done; !m.IsComplete {
		return nil
	}
	var conflicting []string
	for _, t := range m.tables {
		if t.conflicting {
			conflicting = append(conflicting, t.ID)
		}
	}
	return m.run.Store.Removed(conflicting)
}

// removeFrom removes the absent rows from the tables of one connection.
func (m *Mirror) removeFrom(tables []*table, comparison *changed.Comparison, strict bool) (removed int, err error) {
	if err := m.requireCounted(); err != nil {
		return 0, err
	}
	current := tables[0]
	err = m.run.Atomically(current.writer.Connection, func(tx pipeline.Executor) error {
		absent, err := m.check(tx, tables, comparison)
		if err != nil {
			return err
		}
		for i, t := range tables {
			current = t
			count, err := t.deleteAbsent(tx, absent[i])
			if err != nil {
				return err
			}
			removed += count
			if err := execAll(tx, t.Statements.DropPresent); err != nil {
				return err
			}
		}
		if strict && removed > 0 {
			return m.writeBlocked(tx, tables)
		}
		return nil
	})
	switch {
	case err == nil:
		return removed, nil
	case errors.Is(err, errUnreadableKey):
		m.withheld = &store.Withheld{Reason: store.WithheldUnreadableKey}
	case !errors.Is(err, errStillBlocked):
		return 0, m.removalFailure(current, err)
	}
	m.removal = omitted
	return 0, nil
}

// check reports the absent rows of one connection's tables to the ledger. It returns how many to remove from each.
func (m *Mirror) check(tx pipeline.Executor, tables []*table, comparison *changed.Comparison) (absent []int, err error) {
	found := make([]store.AbsentRows, len(tables))
	for i, t := range tables {
		if found[i], err = t.findAbsent(m.run, tx, comparison); err != nil {
			return nil, err
		}
	}
	for i, t := range tables {
		if err := t.resolveConflicts(tx, found[i].Absent, comparison); err != nil {
			return nil, err
		}
	}
	mayRemove, err := m.run.Store.CheckRemoval(found)
	if err != nil {
		return nil, err
	}
	absent = make([]int, len(tables))
	if !mayRemove {
		m.removal = omitted
		return absent, nil
	}
	for i := range found {
		absent[i] = found[i].Absent
	}
	return absent, m.forgetAbsent(comparison)
}

// forgetAbsent lets the records whose rows are about to be removed pass the step changed if they return.
func (m *Mirror) forgetAbsent(comparison *changed.Comparison) error {
	if comparison == nil {
		return nil
	}
	if err := comparison.ForgetAbsent(); err != nil {
		return err
	}
	for batch, err := range m.excluded.Drain() {
		if err != nil {
			return err
		}
		owners := make([][]any, len(batch))
		for i, owner := range batch {
			owners[i] = value.AsList(owner)
		}
		if err := comparison.Forget(owners); err != nil {
			return err
		}
	}
	return nil
}

// writeBlocked writes the rows of the blocked records, which their delivery then repeats. tables are in the order of
// their removal.
func (m *Mirror) writeBlocked(tx pipeline.Executor, tables []*table) error {
	for _, t := range slices.Backward(tables) {
		for rows, err := range t.blocked.Drain() {
			if err == nil {
				err = t.writer.Write(m.run, tx, rows)
			}
			if t.isRejection(m.run, err) {
				return errStillBlocked
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// isRejection reports whether there is an error, and values have caused it.
func (t *table) isRejection(run *pipeline.Run, err error) bool {
	return err != nil && t.writer.Rejection(run, err) != nil
}

// removalFailure explains an error that the rows have caused.
func (m *Mirror) removalFailure(t *table, err error) error {
	reason := t.writer.Rejection(m.run, err)
	if reason == nil {
		return err
	}
	return service.Errorf(http.StatusConflict, "removal_failed",
		"no row was removed from the table %s, because a foreign key or trigger protects one that the input lacks; "+
			"remove the rows that refer to it and resend the input, or deliver an input that has its key: %s",
		t.writer.Table, m.run.Sentence(reason))
}
