package workflow

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Limits of what one deployment reads, for all workflows together.
const (
	sampleRuns   = 200
	sampleGroups = 50
	sampleBytes  = 16 << 20
	sampleTime   = 5 * time.Second
)

// Sample holds some open runs, to check new code against them. Its zero value has none.
type Sample struct {
	groups     []sampledGroup
	incomplete bool
}

// sampledGroup has the newest runs of one workflow that share a version, a state and a step.
type sampledGroup struct {
	odb.WorkflowCount
	schemas map[string]json.RawMessage // the inputs that its version was written for, by service
	runs    []sampledRun
}

type sampledRun struct {
	stored map[string][]json.RawMessage // its input, and those of its pending steps and possible undos, by service
	called map[string][]json.RawMessage // the inputs of its completed steps, by service
	ending bool
}

// SampleRuns reads open runs that use one of some services. It must precede the deployment of their new version.
func (m *Runner) SampleRuns(ctx context.Context, services []string) (s Sample) {
	if len(services) == 0 {
		return s
	}
	ctx, cancel := context.WithTimeout(ctx, sampleTime)
	defer cancel()
	counts, err := m.openCounts(ctx)
	if err != nil {
		m.log.WarnContext(ctx, "cannot check open runs against the new code", "error", err)
	}
	for _, c := range counts { // the largest first
		names, err := m.servicesOf(ctx, c.WorkflowStatus)
		if err != nil || len(s.groups) == sampleGroups {
			s.incomplete = true
			break
		}
		if slices.ContainsFunc(names, func(name string) bool { return slices.Contains(services, name) }) {
			s.groups = append(s.groups, sampledGroup{WorkflowCount: c, schemas: m.schemasOf(ctx, c.Hash, names)})
		}
	}
	for i := range s.groups {
		if m.readSample(ctx, &s.groups[i], len(s.groups)) != nil {
			s.incomplete = true
		}
	}
	return s
}

// schemasOf returns the input schemas that a version has for services, or else the deployed ones.
func (m *Runner) schemasOf(ctx context.Context, hash string, services []string) map[string]json.RawMessage {
	schemas := map[string]json.RawMessage{}
	for _, name := range services {
		schema, found := m.InputSchema(ctx, hash, name)
		if !found {
			info, _ := m.cfg.Services.Get(name)
			schema = info.Input
		}
		schemas[name] = schema
	}
	return schemas
}

// InputSchema returns the input schema of a service in a stored version of its package.
func (m *Runner) InputSchema(ctx context.Context, hash, name string) (schema json.RawMessage, found bool) {
	registry, err := m.code.get(ctx, hash)
	if err != nil {
		return nil, false
	}
	info, found := registry.Get(name)
	return info.Input, found
}

// readSample reads a group's share of the runs.
func (m *Runner) readSample(ctx context.Context, g *sampledGroup, groups int) error {
	rows, err := m.cfg.Store.ListWorkflowRuns(ctx, queryOf(g.WorkflowStatus, sampleRuns/groups))
	if err != nil {
		return err
	}
	size := 0
	for _, row := range rows {
		r, err := m.load(ctx, row.Key)
		if err != nil {
			return err
		}
		if !r.Damaged {
			g.runs = append(g.runs, r.sample())
		}
		size += r.Bytes
		if size > sampleBytes/groups {
			break
		}
	}
	return nil
}

func (r *run) sample() sampledRun {
	s := sampledRun{stored: map[string][]json.RawMessage{}, called: map[string][]json.RawMessage{}, ending: r.Ending != ""}
	s.stored[r.Workflow] = []json.RawMessage{orNull(r.input())}
	for _, pending := range r.Steps {
		s.stored[pending.Service] = append(s.stored[pending.Service], orNull(pending.Input))
	}
	for i, e := range r.events {
		if e.Kind == kindStep && i >= r.Past {
			s.called[e.Service] = append(s.called[e.Service], orNull(e.Input))
		}
	}
	for _, i := range r.undoable() {
		e := r.events[i]
		s.stored[e.Undo] = append(s.stored[e.Undo], undoInput(e))
	}
	return s
}

// tally counts the open runs of one workflow that a new schema breaks.
type tally struct {
	open, checked int64
	failing       int64 // checked runs with a stored input that the schema rejects
	exposed       int64 // runs that may still call the service in the old way
	example       string
}

// Warnings reports the open runs that a new input schema of a service breaks.
func (s Sample) Warnings(name string, schema json.RawMessage) (warnings []string) {
	if s.Empty() {
		return nil
	}
	validator, err := service.NewValidator(schema)
	if err != nil || validator == nil { // an invalid schema fails the deployment
		return nil
	}
	tallies := map[string]*tally{}
	for _, g := range s.groups {
		if before, used := g.schemas[name]; used {
			tallies[g.Workflow] = cmp.Or(tallies[g.Workflow], &tally{})
			tallies[g.Workflow].add(g, name, validator, acceptsAll(schema, before))
		}
	}
	for _, workflow := range slices.Sorted(maps.Keys(tallies)) {
		if text := tallies[workflow].warning(workflow, name); text != "" {
			warnings = append(warnings, text)
		}
	}
	return warnings
}

// Empty reports whether no open run uses the services.
func (s Sample) Empty() bool { return len(s.groups) == 0 }

// Incomplete reports whether some runs that the change may affect could not be sampled.
func (s Sample) Incomplete() bool { return s.incomplete }

func (t *tally) add(g sampledGroup, name string, validator *service.Validator, compatible bool) {
	t.open += g.Runs
	t.checked += int64(len(g.runs))
	ahead := false
	for _, r := range g.runs {
		valid := true
		for _, input := range r.stored[name] {
			validator.Validate(input, func(v service.Violation) {
				valid = false
				t.example = cmp.Or(t.example, v.Pointer()) // the message can quote content
			})
		}
		if !valid {
			t.failing++
		}
		ahead = ahead || r.mayCallWithOldInput(name, validator)
	}
	if ahead && !compatible {
		t.exposed += g.Runs
	}
}

// mayCallWithOldInput reports whether a later step may call a service with an input that the validator rejects.
// The run's earlier inputs for that service stand for its later ones.
func (r sampledRun) mayCallWithOldInput(name string, validator *service.Validator) bool {
	if r.ending {
		return false
	}
	rejected := func(input json.RawMessage) bool { return len(validator.Violations(input)) > 0 }
	hasNoExample := len(r.called[name])+len(r.stored[name]) == 0
	return hasNoExample || slices.ContainsFunc(r.called[name], rejected)
}

func (t *tally) warning(workflow, name string) string {
	const advice = "; make the change optional until they have finished"
	runs := fmt.Sprintf("%d of %d open runs", t.failing, t.open)
	if t.checked < t.open {
		runs = fmt.Sprintf("%d of the %d open runs that were checked (of %d)", t.failing, t.checked, t.open)
	}
	place := fmt.Sprintf("at %.100s", cmp.Or(t.example, "/"))
	switch {
	case t.failing > 0 && name == workflow:
		return fmt.Sprintf("workflow %s: the inputs of %s fail its new input schema %s, so they can be neither migrated nor rerun"+advice, workflow, runs, place)
	case t.failing > 0:
		return fmt.Sprintf("workflow %s: %s have a step or undo that fails the new input schema of %s %s, and will park there"+advice, workflow, runs, name, place)
	case t.exposed > 0:
		return fmt.Sprintf("workflow %s: %d of %d open runs may still call %s, whose new input schema rejects inputs that it accepted, and would park there"+advice,
			workflow, t.exposed, t.open, name)
	}
	return ""
}
