package promote

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// Secrets encrypts and decrypts the secrets of a cluster's definitions.
type Secrets struct {
	Seal   func(kind, name string, spec, current odb.Spec) error // see [odb.PlanInput]
	Reseal func(kind, oldName, newName string, spec odb.Spec) error
	Open   func(kind, name, pointer string, secret odb.Secret) (string, error)
}

// Resolved is the changes of a merge in the form that the ODB stores.
type Resolved struct {
	Planned []odb.PlannedChange
	After   *odb.Snapshot
	Errors  []promotionapi.MergeNotice

	MissingVariables []string // sorted
}

// Resolve validates the changes of a merge, and gives them the cluster's variables and secrets.
func Resolve(current *odb.Snapshot, changes []odb.Change, secrets Secrets) Resolved {
	var out Resolved
	defined, missing := variablesAfter(current, changes), map[string]bool{}
	variables := func(name string) (odb.JSON, bool) {
		value, ok := defined(name)
		if !ok {
			missing[name] = true
		}
		return value, ok
	}
	// After a rename, an unchanged spec can refer to another definition.
	renames := slices.ContainsFunc(changes, func(c odb.Change) bool { return c.Op == odb.Rename })
	for _, c := range changes {
		before, _ := current.Get(c.Kind, c.Name)
		if c.Op == odb.Create {
			before = odb.Definition{} // another definition is giving up the name
		}
		if err := secrets.resolve(&c, current, variables); err != nil {
			out.Errors = append(out.Errors, noticesOf(c.Kind+"/"+cmp.Or(c.NewName, c.Name), err)...)
		} else if c.Op != odb.Update || !bytes.Equal(c.Spec, before.Spec) || renames {
			out.Planned = append(out.Planned, odb.PlannedChange{Change: c, Diff: secrets.diff(before.Spec, c)})
		}
	}
	out.After, out.MissingVariables = After(current, out.Planned), slices.Sorted(maps.Keys(missing))
	if len(out.Errors) == 0 && len(out.Planned) > 0 {
		out.Errors = noticesOf("", cmp.Or(CheckLinks(current, out.After), checkLoops(out.After)))
		for _, m := range secrets.NewMismatches(current, odb.Changes(out.Planned)) {
			out.Errors = append(out.Errors, m.Notice())
		}
	}
	return out
}

func (s Secrets) resolve(c *odb.Change, snap *odb.Snapshot, variables odb.Variables) error {
	if c.Op == odb.Delete {
		return nil
	}
	spec, err := odb.Resolve(c.Kind, c.Spec, variables)
	if err != nil {
		return err
	}
	var current odb.Spec
	if c.Op != odb.Create {
		current, _ = odb.Find[odb.Spec](snap, c.Kind, c.Name)
	}
	if err = s.Seal(c.Kind, c.Name, spec, current); err == nil && c.Op == odb.Rename {
		err = s.Reseal(c.Kind, c.Name, c.NewName, spec)
	}
	if err == nil {
		c.Spec, err = odb.Encode(spec)
	}
	return err
}

// diff omits the secrets that a rename only encrypts again.
func (s Secrets) diff(before json.RawMessage, c odb.Change) []odb.FieldDiff {
	diff := odb.Diff(before, c.Spec)
	if c.Op != odb.Rename {
		return diff
	}
	plaintexts := func(name string, raw json.RawMessage) map[string]string {
		texts := map[string]string{}
		if spec, err := odb.Decode(c.Kind, raw); err == nil {
			eachSecret(spec, func(pointer string, secret *odb.Secret) {
				if !secret.IsZero() && !secret.IsOutside() {
					texts[pointer], _ = s.Open(c.Kind, name, pointer, *secret) //nolint:errcheck // unreadable counts as changed
				}
			})
		}
		return texts
	}
	old, now := plaintexts(c.Name, before), plaintexts(c.NewName, c.Spec)
	return slices.DeleteFunc(diff, func(d odb.FieldDiff) bool { return old[d.Pointer] != "" && old[d.Pointer] == now[d.Pointer] })
}

func variablesAfter(current *odb.Snapshot, changes []odb.Change) odb.Variables {
	given := map[string]odb.JSON{}
	for _, c := range changes {
		if c.Kind != odb.KindVariable {
			continue
		}
		spec, _ := odb.Decode(c.Kind, c.Spec) //nolint:errcheck // reported with its change
		if v, ok := spec.(*odb.VariableSpec); ok {
			given[cmp.Or(c.NewName, c.Name)] = v.Value
		}
	}
	return func(name string) (odb.JSON, bool) {
		if value, ok := given[name]; ok {
			return value, true
		}
		return current.Variable(name)
	}
}

// checkLoops reports jobs that would start each other, which changes on both sides can cause together.
func checkLoops(after *odb.Snapshot) error {
	next := map[string][]string{}
	for _, job := range odb.Each[*odb.JobSpec](after) {
		for _, ref := range odb.Refs(job.S) {
			if ref.Kind == job.Kind {
				next[job.Name] = append(next[job.Name], ref.Name)
			}
		}
	}
	if loop := odb.FindLoop(next); loop != nil {
		return odb.Errorf(odb.Invalid, "plan", "job/"+loop[0], "%s", odb.LoopFault(loop))
	}
	return nil
}

// noticesOf lists the faults of an error, which may be nil. key names their definition, if they have one.
func noticesOf(key string, err error) (notices []promotionapi.MergeNotice) {
	if err == nil {
		return nil
	}
	faults := odb.Faults{{Message: err.Error()}}
	if e, ok := errors.AsType[*odb.Error](err); ok && len(e.Faults) > 0 {
		faults = e.Faults
	}
	for _, f := range faults {
		n := promotionapi.MergeNotice{Code: "invalid", Message: f.Message}
		if f.Code == projectapi.FaultSecretMissing || f.Code == odb.CodeUndefinedVariable {
			n.Code = f.Code
		}
		if key != "" {
			n.Item = strings.TrimSuffix(key+"/"+merge.FieldName(f.Pointer), "/")
			n.Message = n.Item + ": " + n.Message
		}
		notices = append(notices, n)
	}
	return notices
}
