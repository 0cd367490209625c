package backlog

import (
	"context"
	"encoding/json"
	"slices"

	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/odb"
)

// Runs reads the open runs of workflows; *workflow.Runner implements it.
type Runs interface {
	SampleRuns(ctx context.Context, services []string) workflow.Sample
	InputSchema(ctx context.Context, hash, service string) (schema json.RawMessage, found bool)
}

// uncheckedRuns is the warning for a sample that lacks some groups of runs.
const uncheckedRuns = "not all open workflow runs could be checked against the new code; see signalbox workflows --summary"

// sampleRuns reads the open runs that use a service of the packages. first is one of those services.
func (k Checker) sampleRuns(ctx context.Context, packages []string) (runs workflow.Sample, first string) {
	snap := k.Env.Running()
	if k.Runs == nil || snap == nil {
		return runs, ""
	}
	var names []string
	for _, s := range odb.Each[*odb.ServiceSpec](snap) {
		if slices.Contains(packages, s.S.Package) {
			names = append(names, s.Name)
		}
	}
	if len(names) == 0 {
		return runs, ""
	}
	return k.Runs.SampleRuns(ctx, names), names[0]
}

// BrokenRuns reports the open runs that changes break by switching services to other stored versions. It must
// precede the changes.
func (k Checker) BrokenRuns(ctx context.Context, snap *odb.Snapshot, changes []odb.Change) (warnings []string) {
	var names, hashes []string
	for _, c := range changes {
		before, exists := odb.Find[*odb.ServiceSpec](snap, "service", c.Name)
		if c.Kind != "service" || c.Op != odb.Update || !exists {
			continue
		}
		spec, _ := odb.Decode(c.Kind, c.Spec) //nolint:errcheck // an invalid definition fails the change
		if after, ok := spec.(*odb.ServiceSpec); ok && after.Hash != before.Hash {
			names = append(names, c.Name)
			hashes = append(hashes, after.Hash)
		}
	}
	if k.Runs == nil {
		return nil
	}
	runs := k.Runs.SampleRuns(ctx, names)
	if runs.Incomplete() {
		warnings = append(warnings, uncheckedRuns)
	}
	for i := 0; i < len(names) && !runs.Empty(); i++ {
		schema, _ := k.Runs.InputSchema(ctx, hashes[i], names[i])
		warnings = append(warnings, runs.Warnings(names[i], schema)...)
	}
	return warnings
}
