package sqldb

import (
	"errors"
	"fmt"

	"signalbox.internal/odb"
)

// variableValue returns the value of a variable's row; empty if there is none.
func variableValue(r *row) odb.JSON {
	if r == nil {
		return ""
	}
	spec, _ := odb.Decode(odb.KindVariable, r.spec) //nolint:errcheck // an unreadable variable is undefined
	if v, ok := spec.(*odb.VariableSpec); ok {
		return v.Value
	}
	return ""
}

// changesValue reports whether the users of a variable get another value: its own, or that of
// the variable that replaces it.
func (a *applier) changesValue(e *edit) bool {
	if e.before == nil || e.before.kind != odb.KindVariable {
		return false
	}
	if e.after == nil {
		return a.final[e.before.key()] != ""
	}
	return variableValue(e.before) != variableValue(e.after)
}

// bind resolves and validates every changed spec that has bindings, with the values that the
// variables have after the set. Values that the caller sent are ignored, because they may be stale.
func (a *applier) bind() error {
	var bound []*edit
	var unread []string
	for _, e := range a.order {
		if e.after == nil {
			continue
		}
		refs := odb.Bindings(e.after.kind, e.after.spec)
		if len(refs) > 0 {
			bound = append(bound, e)
		}
		for _, ref := range refs {
			key := ref.Kind + "/" + ref.Name
			if _, known := a.rows[key]; !known {
				a.rows[key] = nil
				unread = append(unread, key)
			}
		}
	}
	if err := a.read(unread); err != nil {
		return err
	}
	variables := a.variables()
	for _, e := range bound {
		a.rebind(e, variables)
	}
	return a.faults.faults.Err("", "")
}

// variables looks up the variables after the set, among those that were read or changed.
func (a *applier) variables() odb.Variables {
	values := map[string]odb.JSON{}
	return func(name string) (odb.JSON, bool) {
		if _, known := values[name]; !known {
			key := odb.KindVariable + "/" + name
			if id := a.heir(key); id == key {
				values[name] = variableValue(a.rows[key])
			} else if id != "" {
				values[name] = variableValue(a.edits[id].after)
			}
		}
		return values[name], values[name] != ""
	}
}

// maxUserFaults limits the faults reported for the users of a variable, which may be thousands.
const maxUserFaults = 10

func (a *applier) rebind(e *edit, variables odb.Variables) {
	key := e.after.key()
	spec, err := odb.Resolve(e.after.kind, e.after.spec, variables)
	if invalid, ok := errors.AsType[*odb.Error](err); ok && e.kept {
		for _, f := range invalid.Faults { // the caller did not send this spec, so the fault is in the variable
			if len(a.faults.faults) < maxUserFaults {
				a.faults.faults.Add("/value", "%s: %v", key, odb.Faults{f})
			}
		}
		return
	}
	if err == nil && !a.faults.clearSecrets(key, spec) {
		e.spec = spec
		e.after.spec, err = odb.EncodeLike(spec, e.after.spec)
	}
	if err != nil {
		a.faults.addError(key, err)
	}
}

// boundFields returns the users of a variable with their bound fields, for an error message.
func (a *applier) boundFields(variable string, users []row) ([]string, error) {
	keys := make([]string, len(users))
	for i, r := range users {
		keys[i] = r.key()
	}
	if err := a.read(keys); err != nil {
		return nil, err
	}
	var fields []string
	for _, key := range keys {
		r := a.rows[key]
		for _, ref := range odb.Bindings(r.kind, r.spec) {
			if ref.Name == variable {
				fields = append(fields, fmt.Sprintf("%s %q in %s", r.kind, r.name, ref.Pointer))
			}
		}
	}
	return fields, nil
}
