package sqldb

import (
	"database/sql"
	"fmt"
	"slices"

	"signalbox.internal/odb"
)

// checkLoops refuses definitions that would lead back to themselves by references
// within their kind. Who changes references waits in line, so no two sets that are good
// alone can make a loop together.
func (a *applier) checkLoops() error {
	if !a.plan.within && len(a.moves) == 0 {
		return nil
	}
	fields, names, err := a.refsAfter()
	if err != nil {
		return err
	}
	next := map[string][]string{}
	for from, refs := range fields {
		for _, to := range refs {
			next[from] = append(next[from], to)
		}
	}
	loop := odb.FindLoop(next)
	if loop == nil {
		return nil
	}
	named := func(first int) string {
		var all []string
		for i := range loop {
			all = append(all, names[loop[(first+i)%len(loop)]])
		}
		return odb.LoopFault(all)
	}
	for _, r := range a.plan.newRefs {
		if i := slices.Index(loop, r.from); i >= 0 && loop[(i+1)%len(loop)] == r.to {
			a.faults.add(a.edits[r.from].after.key(), r.field, "%s", named(i))
			return a.faults.faults.Err("", "")
		}
	}
	return invalidInput("%s", named(0))
}

// refsAfter returns the references within kinds as the set leaves them, by the id that
// they come from and their field, and the names that these ids have then.
func (a *applier) refsAfter() (refs map[string]map[string]string, names map[string]string, err error) {
	refs, names = map[string]map[string]string{}, map[string]string{}
	put := func(from, field, to string) {
		if refs[from] == nil {
			refs[from] = map[string]string{}
		}
		refs[from][field] = to
	}
	err = a.each(refsWithin, nil, func(rows *sql.Rows) error {
		var from, field, to, name string
		if err := rows.Scan(&from, &field, &to, &name); err != nil {
			return err
		}
		put(from, field, to)
		names[from] = name
		return nil
	})
	if err != nil {
		return nil, nil, fmt.Errorf("read references: %w", err)
	}
	for _, e := range a.order {
		if e.wipe {
			delete(refs, e.before.id)
		}
		if e.after != nil {
			names[e.after.id] = e.after.name
		}
	}
	for _, r := range a.plan.oldRefs {
		delete(refs[r.from], r.field)
	}
	for _, m := range a.moves {
		for field, to := range refs[m.from] {
			if to == m.oldTo {
				put(m.from, field, m.newTo)
			}
		}
	}
	for _, r := range a.plan.newRefs {
		put(r.from, r.field, r.to)
	}
	return refs, names, nil
}
