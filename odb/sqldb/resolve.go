package sqldb

import (
	"database/sql"
	"fmt"

	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var stillUsed = message.Template{Code: "still_used", Text: "it is used by {definitions}"}

// move leads an untouched definition's references to the one that took over a name.
type move struct{ from, oldTo, newTo string }

// checkNames makes sure that after the set every name is there once.
func (a *applier) checkNames() error {
	for _, e := range a.order {
		if e.after == nil {
			continue
		}
		key := e.after.key()
		if _, twice := a.final[key]; twice {
			return odb.Errorf(odb.Invalid, string(e.op), key, "the change set gives this name to two definitions")
		}
		a.final[key] = e.after.id
	}
	for _, e := range a.order {
		if e.after == nil || e.before != nil && e.before.name == e.after.name {
			continue
		}
		if err := a.nameFree(e); err != nil {
			return err
		}
	}
	return nil
}

func (a *applier) nameFree(e *edit) error {
	there := a.rows[e.after.key()]
	if there == nil || a.leaves(there.id) {
		return nil
	}
	key := e.after.key()
	if e.before != nil {
		key = e.before.key()
	}
	return odb.Errorf(odb.Conflict, string(e.op), key, "%s %q already exists at version %d, %s",
		there.kind, there.name, there.version, a.whoChanged(there.rev))
}

// leaves reports whether a definition gives its name up in the set.
func (a *applier) leaves(id string) bool {
	e := a.edits[id]
	return e != nil && (e.after == nil || e.before != nil && e.after.name != e.before.name)
}

// follow rewrites specs that refer to renamed definitions: those that the set
// leaves as they are, and those of renames that keep their spec.
func (a *applier) follow() error {
	renamed := map[string]string{} // kind/old name to new name
	for _, e := range a.order {
		if e.before != nil && e.after != nil && e.before.name != e.after.name {
			renamed[e.before.key()] = e.after.name
		}
	}
	if err := a.addReferrers(); err != nil {
		return err
	}
	for _, e := range a.order {
		if !e.kept {
			continue
		}
		spec, err := odb.Decode(e.before.kind, e.before.spec)
		if err != nil {
			return fmt.Errorf("read %s: %w", e.before.key(), err)
		}
		odb.MapRefs(spec, func(kind, name string) string {
			if to, ok := renamed[kind+"/"+name]; ok {
				return to
			}
			return name
		})
		if e.after.spec, err = odb.EncodeLike(spec, e.before.spec); err != nil {
			return fmt.Errorf("rewrite %s: %w", e.before.key(), err)
		}
		e.spec = spec
	}
	return nil
}

// addReferrers makes an update of every definition that refers to a renamed one
// or to a variable whose value changes, and that the set does not change itself.
func (a *applier) addReferrers() error {
	var ids []string
	for _, e := range a.order {
		if e.before != nil && e.after != nil && e.before.name != e.after.name || a.changesValue(e) {
			ids = append(ids, e.before.id)
		}
	}
	referrers, err := a.referrers(ids)
	if err != nil {
		return err
	}
	var keys []string
	added := map[string]bool{}
	for _, id := range ids {
		for _, r := range referrers[id] {
			if a.edits[r.id] == nil && !added[r.id] {
				added[r.id] = true
				keys = append(keys, r.key())
			}
		}
	}
	if err := a.read(keys); err != nil {
		return err
	}
	for _, key := range keys {
		before := a.rows[key]
		if before == nil {
			return fmt.Errorf("read %s: %w", key, sql.ErrNoRows)
		}
		after := *before
		after.version, after.rev = before.version+1, a.rev
		a.add(before.id, &edit{op: odb.Update, before: before, after: &after, kept: true})
		a.final[key] = before.id
	}
	return nil
}

// checkDeletes refuses to delete what untouched definitions refer to, unless
// another definition takes over the name: then they refer to that.
func (a *applier) checkDeletes() error {
	var ids []string
	for _, e := range a.order {
		if e.after == nil {
			ids = append(ids, e.before.id)
		}
	}
	referrers, err := a.referrers(ids)
	if err != nil {
		return err
	}
	for _, id := range ids {
		e := a.edits[id]
		heir := a.final[e.before.key()]
		var users []row
		for _, r := range referrers[id] {
			switch {
			case a.edits[r.id] != nil: // resolved above, or gone too
			case heir != "":
				a.moves = append(a.moves, move{from: r.id, oldTo: e.before.id, newTo: heir})
			default:
				users = append(users, r)
			}
		}
		if users != nil {
			return a.inUse(e, users)
		}
	}
	return nil
}

// inUse is the error for deleting a definition that users refer to.
func (a *applier) inUse(e *edit, users []row) (err error) {
	var names, keys []string
	for _, r := range users {
		keys = append(keys, r.key())
		names = append(names, fmt.Sprintf("%s %q", r.kind, r.name))
	}
	if e.before.kind == odb.KindVariable {
		if names, err = a.boundFields(e.before.name, users); err != nil {
			return err
		}
	}
	n := stillUsed.Listing("definitions", names, maxListed)
	n.Cause = n.Cause.With("definitions", message.Names(keys, maxListed)) // the pages label each key
	return &odb.Error{Kind: odb.Conflict, Op: string(e.op), Key: e.before.key(), Err: n}
}

// maxListed limits the users that an error names.
const maxListed = 10
