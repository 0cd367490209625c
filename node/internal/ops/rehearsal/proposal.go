package rehearsal

import (
	"cmp"
	"fmt"
	"slices"

	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/odb"
)

// Proposal is a planned change that has passed the checks of its commit. Its secrets are encrypted.
type Proposal struct {
	Before  *odb.Snapshot
	Planned []odb.PlannedChange
	Sources []deploy.Source           // the packages that change
	Checked map[string]deploy.Checked // their compiled services, by package
	Digest  string                    // of a promotion's plan
}

// withVariableUsers returns the planned changes and the updates that the ODB adds when it commits them: those of
// the definitions that are bound to a changed variable.
func (p Proposal) withVariableUsers() ([]odb.PlannedChange, error) {
	planned := slices.Clone(p.Planned)
	changed := map[string]bool{}
	for _, c := range planned {
		changed[c.Kind+"/"+cmp.Or(c.NewName, c.Name)] = true
	}
	isChanged := func(r odb.Ref) bool { return changed[r.Kind+"/"+r.Name] }
	after := promote.After(p.Before, planned)
	for d := range after.All() {
		if changed[d.Key()] || !slices.ContainsFunc(odb.Bindings(d.Kind, odb.BoundSpec(d.Spec)), isChanged) {
			continue
		}
		spec, err := odb.Resolve(d.Kind, d.Spec, after.Variable)
		if err != nil {
			return nil, fmt.Errorf("resolve the variables of %s: %w", d.Key(), err)
		}
		update := odb.Change{Op: odb.Update, Kind: d.Kind, Name: d.Name}
		if update.Spec, err = odb.Encode(spec); err != nil {
			return nil, fmt.Errorf("resolve the variables of %s: %w", d.Key(), err)
		}
		planned = append(planned, odb.PlannedChange{Change: update, Diff: odb.Diff(d.Spec, update.Spec)})
	}
	return planned, nil
}
