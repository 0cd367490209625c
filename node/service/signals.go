package service

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// SignalSchemas maps the names of a workflow's signals to the JSON Schemas of their data. A null schema
// accepts any data.
type SignalSchemas map[string]json.RawMessage

// Signals validates the signals of a workflow that declares them. It is safe for concurrent use. A nil
// Signals accepts everything.
type Signals struct {
	schemas map[string]*schema
}

// CompileSignals returns nil unless the service is a workflow that declares its signals.
func CompileSignals(spec Spec) (*Signals, error) {
	if spec.Workflow == nil || spec.Workflow.Signals == nil {
		return nil, nil
	}
	s := &Signals{schemas: map[string]*schema{}}
	for name, raw := range *spec.Workflow.Signals {
		compiled, err := compileSchema(raw, spec.Floats)
		if err != nil {
			return nil, fmt.Errorf("signal %s: %w", name, err)
		}
		s.schemas[name] = compiled
	}
	return s, nil
}

// Signals returns the declared signals of a workflow, or nil.
func (r *Registry) Signals(workflow string) *Signals {
	if e, ok := r.cur.Load().services[workflow]; ok {
		return e.signals
	}
	return nil
}

// Check validates a signal, and returns its data with the schema's defaults. Missing data counts as null
// or, if the schema rejects that, as an empty object.
func (s *Signals) Check(name string, data json.RawMessage) (json.RawMessage, error) {
	if s == nil {
		return data, nil
	}
	declared, ok := s.schemas[name]
	if !ok {
		names := slices.Sorted(maps.Keys(s.schemas))
		return nil, fmt.Errorf("the workflow does not declare the signal %.200q; it accepts [%s]", name, strings.Join(names, ", "))
	}
	if len(data) == 0 || string(data) == "null" {
		if _, found := declared.check([]byte("null")); len(found) == 0 {
			return data, nil
		}
		data = json.RawMessage("{}")
	}
	completed, found := declared.check(data)
	if len(found) == 0 {
		return completed, nil
	}
	const shown = 3
	var problems []string
	for _, v := range found[:min(len(found), shown)] {
		problems = append(problems, strings.TrimPrefix(v.Pointer+": "+v.Message, ": "))
	}
	return nil, fmt.Errorf("the data of the signal %q does not match its schema: %s", name, strings.Join(problems, "; "))
}
