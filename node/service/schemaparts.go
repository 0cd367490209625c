package service

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// part is a schema that is split at its arrays. The validator builds a tree of all errors before
// it returns; given one element at a time, it needs no memory for the errors of the others.
type part struct {
	own        *jsonschema.Schema // without the subschemas below
	items      *part
	names      []string // of props, sorted
	props      map[string]*part
	countsOnly bool // own depends on the length of an array, but not on its elements
}

func split(s *jsonschema.Schema) *part {
	p := &part{own: s}
	if s.DraftVersion < 2020 || s.UnevaluatedItems != nil || s.UnevaluatedProperties != nil || len(s.PrefixItems) > 0 {
		return p
	}
	own := *s
	own.Items2020, own.Properties = nil, maps.Clone(s.Properties)
	if s.Items2020 != nil {
		p.items = split(s.Items2020)
	}
	p.props = map[string]*part{}
	for name, prop := range s.Properties {
		if inner := split(prop); inner.items != nil || len(inner.props) > 0 {
			p.props[name], own.Properties[name] = inner, &jsonschema.Schema{Bool: new(true)}
		}
	}
	p.own, p.names = &own, slices.Sorted(maps.Keys(p.props))
	p.countsOnly = !s.UniqueItems && s.Contains == nil && s.Const == nil && s.Enum == nil && s.AnyOf == nil && !hasApplicators(s)
	return p
}

// hasApplicators reports whether a schema applies other schemas to the same value, except by anyOf.
func hasApplicators(s *jsonschema.Schema) bool {
	return s.Ref != nil || s.DynamicRef != nil || s.RecursiveRef != nil || s.Not != nil || s.AllOf != nil || s.OneOf != nil || s.If != nil
}

func (p *part) validate(value any, path []string, report func(Violation)) {
	p.walk(value, path, func(own *jsonschema.Schema, inner any, at []string) { reportErrors(own, inner, at, report) })
}

// walk calls visit for each part of value, with the schema that applies to it.
func (p *part) walk(value any, path []string, visit func(own *jsonschema.Schema, inner any, at []string)) {
	visit(p.own, value, path)
	switch v := value.(type) {
	case []any:
		if p.items == nil {
			return
		}
		for i, item := range v {
			p.items.walk(item, append(slices.Clip(path), strconv.Itoa(i)), visit)
		}
	case map[string]any:
		for _, name := range p.names {
			if field, ok := v[name]; ok {
				p.props[name].walk(field, append(slices.Clip(path), name), visit)
			}
		}
	}
}

// reportErrors runs the validator and reports its innermost errors in a stable order.
func reportErrors(s *jsonschema.Schema, value any, path []string, report func(Violation)) {
	err := s.Validate(value)
	if err == nil {
		return
	}
	e, ok := errors.AsType[*jsonschema.ValidationError](err)
	if !ok {
		report(Violation{Path: path, Message: err.Error()})
		return
	}
	found := explain(e, false)
	slices.SortFunc(found, func(a, b Violation) int { // the validator walks maps
		return cmp.Or(slices.CompareFunc(a.Path, b.Path, compareSegments), cmp.Compare(a.Message, b.Message))
	})
	for _, v := range found {
		v.Path = slices.Concat(path, v.Path)
		report(v)
	}
}

// compareSegments orders array indexes by value and names alphabetically.
func compareSegments(a, b string) int {
	rank := func(segment string) uint64 {
		if n, err := strconv.ParseUint(segment, 10, 32); err == nil {
			return n
		}
		return 1 << 32
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a, b))
}
