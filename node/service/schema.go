package service

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/library/shape"
	"signalbox.internal/odb"
)

// schema is a compiled JSON Schema that checks and completes JSON texts.
type schema struct {
	parts    *part
	quick    *quick    // nil if the schema uses keywords that it does not support
	element  *schema   // of an array's elements; nil unless they can be validated one by one
	defaults *defaults // nil when the schema has none
	shape    *shape.Shape
	floats   bool // see Spec
}

// schemaURL is absolute, because the library resolves a relative one against the working directory, which may be gone.
const schemaURL = "file:///schema.json"

// compileSchema compiles raw; nil for no schema. References may only lead into
// the schema itself: nothing is loaded from disk or network.
func compileSchema(raw json.RawMessage, floats bool) (*schema, error) {
	if len(raw) == 0 || bytes.Equal(raw, []byte("null")) {
		return nil, nil
	}
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(raw))
	if err != nil {
		return nil, fmt.Errorf("read schema: %w", err)
	}
	c := jsonschema.NewCompiler()
	c.AssertFormat()
	c.UseLoader(jsonschema.SchemeURLLoader{})
	if err := c.AddResource(schemaURL, doc); err != nil {
		return nil, fmt.Errorf("read schema: %w", err)
	}
	compiled, err := c.Compile(schemaURL)
	if err != nil {
		return nil, fmt.Errorf("compile schema: %w", err)
	}
	s := &schema{parts: split(compiled), defaults: findDefaults(doc), shape: shape.Of(raw), floats: floats}
	s.quick = compileQuick(compiled, doc, true)
	if object, ok := doc.(map[string]any); ok && s.parts.items != nil {
		s.element = &schema{parts: s.parts.items, defaults: findDefaults(object["items"]), shape: s.shape.Item(), floats: floats}
		s.element.quick = compileQuick(compiled.Items2020, object["items"], true)
	}
	return s, nil
}

// check validates text and returns it with defaults filled in and numbers as the schema
// wants them. The result is valid only if the list of violations is empty.
func (s *schema) check(text []byte) ([]byte, violations) {
	if s == nil {
		return text, nil
	}
	if out, ok := s.quick.check(text); ok {
		return out, nil
	}
	return s.checkFully(text)
}

// checkFully is check without the shortcut for valid input.
func (s *schema) checkFully(text []byte) ([]byte, violations) {
	var found violations
	value, changed := s.validate(text, nil, found.add)
	if len(found) > 0 {
		return nil, found
	}
	if !changed {
		return text, found
	}
	out, err := s.rewrite(text)
	if err != nil { // larger than rewrite takes
		out, err = json.Marshal(value)
	}
	if err != nil {
		found.add(Violation{Message: err.Error()})
	}
	return out, found
}

// validate decodes and completes text, which is located at path, and reports each violation.
func (s *schema) validate(text []byte, path []string, report func(Violation)) (value any, changed bool) {
	value, changed, ok := s.complete(text, path, report)
	if ok {
		s.parts.validate(value, path, report)
	}
	return value, changed
}

// complete decodes text, converts its numbers and fills in defaults. If that fails, it reports why.
func (s *schema) complete(text []byte, path []string, report func(Violation)) (value any, changed, ok bool) {
	value, err := ordered.DecodeMaps(text)
	if err != nil {
		report(Violation{Path: path, Message: err.Error()})
		return nil, false, false
	}
	found, _ := ordered.Inspect(text, len(text)+1) //nolint:errcheck // nothing is nested deeper than it is long
	if found.Long && !plausibleNumbers(value, path, report) {
		return nil, false, false
	}
	value, changed, unheld := s.shape.Digits(value, s.floats, found.Long)
	for _, f := range unheld {
		report(Violation{Path: slices.Concat(path, pathOf(f.Pointer)), Message: f.Message})
	}
	if len(unheld) > 0 {
		return nil, false, false
	}
	changed = s.defaults.fill(value) || changed
	return value, changed, true
}

// rewrite makes the changes of check in the text: fields keep their order, which XML and
// CSV need.
func (s *schema) rewrite(text []byte) ([]byte, error) {
	value, err := ordered.Decode(text)
	if err != nil {
		return nil, err
	}
	value, _, _ = s.shape.Digits(value, false, false)
	s.defaults.fill(value)
	return ordered.Append(nil, value, 0)
}

// defaults is the part of a schema that says what a missing property means.
type defaults struct {
	values map[string]any
	nested map[string]*defaults
	items  *defaults
}

// findDefaults reads the defaults of properties and of list items; those
// behind $ref, anyOf and the like are annotations only.
func findDefaults(schema any) *defaults {
	m, ok := schema.(map[string]any)
	if !ok {
		return nil
	}
	d := &defaults{values: map[string]any{}, nested: map[string]*defaults{}, items: findDefaults(m["items"])}
	props, _ := m["properties"].(map[string]any)
	for name, p := range props {
		if pm, ok := p.(map[string]any); ok {
			if v, ok := pm["default"]; ok {
				d.values[name] = v
			}
		}
		if n := findDefaults(p); n != nil {
			d.nested[name] = n
		}
	}
	if len(d.values) == 0 && len(d.nested) == 0 && d.items == nil {
		return nil
	}
	return d
}

// fill completes value in place and reports whether it changed anything.
func (d *defaults) fill(value any) bool {
	if d == nil {
		return false
	}
	changed := false
	switch v := value.(type) {
	case map[string]any:
		for name, def := range d.values {
			if _, ok := v[name]; !ok {
				v[name], changed = def, true
			}
		}
		for name, n := range d.nested {
			changed = n.fill(v[name]) || changed
		}
	case *ordered.Object:
		for _, name := range slices.Sorted(maps.Keys(d.values)) {
			if _, ok := v.Get(name); !ok {
				v.Set(name, d.values[name])
			}
		}
		for name, n := range d.nested {
			field, _ := v.Get(name)
			n.fill(field)
		}
	case []any:
		for _, item := range v {
			changed = d.items.fill(item) || changed
		}
	}
	return changed
}

// invalid returns the error for an input or output that does not match its schema.
func invalid(status int, code, what string, found violations) *Error {
	faults := make(odb.Faults, len(found))
	for i, one := range found {
		faults[i] = one.Fault
	}
	return mismatch(status, code, what, faults, found[len(found)-1].omitted)
}

// InvalidInput returns the error of a call whose input does not match the service's schema. faults
// are its first violations, and omitted is the number of the others.
func InvalidInput(service string, faults odb.Faults, omitted int) *Error {
	return mismatch(http.StatusBadRequest, CodeInvalid, "the input of "+service, faults, omitted)
}

func mismatch(status int, code, what string, faults odb.Faults, omitted int) *Error {
	e := &Error{Code: code, Status: status, Message: what + schemaMismatch, Details: faults, omitted: omitted}
	e.Message += e.Omitted()
	if status >= http.StatusInternalServerError {
		e.Cause = faults
	}
	return e
}

// Omitted returns the end of the message that counts the violations that Details does not list,
// starting with a semicolon; empty if it lists all.
func (e *Error) Omitted() string {
	if e.omitted == 0 {
		return ""
	}
	return fmt.Sprintf("; the first %d errors are listed, and at least %d more are omitted", MaxViolations, e.omitted)
}
