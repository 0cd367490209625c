package deploy

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/odb"
	"signalbox.internal/odb/shellword"
)

// Needed counts the open runs that need each service, by their workflow. A workflow's runs need that workflow.
type Needed func(ctx context.Context) (map[string]map[string]int64, error)

// Warnings names the services that changes remove although open runs need them. It reads the runs only
// if a service is removed. A nil function reports nothing.
func (needed Needed) Warnings(ctx context.Context, changes []odb.Change) (warnings []string) {
	var removed []string
	created := map[string]bool{} // a service can move to another package
	for _, c := range changes {
		switch {
		case c.Kind != "service":
		case c.Op == odb.Delete, c.Op == odb.Rename:
			removed = append(removed, c.Name)
		case c.Op == odb.Create:
			created[c.Name] = true
		}
	}
	removed = slices.DeleteFunc(removed, func(name string) bool { return created[name] })
	if len(removed) == 0 || needed == nil {
		return nil
	}
	workflows, err := needed(ctx)
	if err != nil {
		return []string{"cannot determine whether open workflow runs need the removed services; check with signalbox workflows --state open"}
	}
	for _, name := range removed {
		warnings = append(warnings, describeRemoval(name, workflows[name])...)
	}
	return warnings
}

// describeRemoval returns the warnings about a removed service, given the open runs that need it, by workflow.
func describeRemoval(name string, runs map[string]int64) (warnings []string) {
	var callers []string
	var calling int64
	for _, workflow := range slices.Sorted(maps.Keys(runs)) {
		if workflow != name {
			callers = append(callers, workflow)
			calling += runs[workflow]
		}
	}
	if own := runs[name]; own > 0 {
		warnings = append(warnings, fmt.Sprintf("this change removes the workflow %s, which has %s. Its runs continue, but signals and repeated starts under a new name miss them; "+
			"after a rename, run signalbox workflow migrate %s --all --to NEW_NAME", name, openRunsText(own), shellword.Quote(name)))
	}
	if calling > 0 {
		warnings = append(warnings, fmt.Sprintf("this change removes the service %s, which open runs of %s need (%s); keep it deployed until they have finished, or migrate them to a version that does not use it",
			name, strings.Join(callers, ", "), openRunsText(calling)))
	}
	return warnings
}

func openRunsText(n int64) string {
	if n == 1 {
		return "1 open run"
	}
	return fmt.Sprintf("%d open runs", n)
}

// removalWarnings returns the warnings about the services that a package no longer has.
func (d *Deployer) removalWarnings(ctx context.Context, changes []odb.Change) (warnings []engine.Message) {
	for _, text := range d.needed.Warnings(ctx, changes) {
		warnings = append(warnings, engine.Message{Text: text})
	}
	return warnings
}
