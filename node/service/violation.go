package service

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"signalbox.internal/node/library/ordered"
	"signalbox.internal/odb"
)

// MaxViolations is the number of violations that an error lists. It only counts the others.
const MaxViolations = 100

// Violation is one way in which a value does not match a schema.
type Violation struct {
	Path    []string // property names and array indexes that lead to the value
	Message string   // what is wrong and what is expected
	// Names means that an object lacks a required property or has an unknown one, regardless of
	// its values. For the rows of a table, this is a problem of the header.
	Names bool
}

// Pointer returns the path as a JSON pointer (RFC 6901).
func (v Violation) Pointer() string {
	var b strings.Builder
	for _, name := range v.Path {
		b.WriteString("/" + strings.ReplaceAll(strings.ReplaceAll(name, "~", "~0"), "/", "~1"))
	}
	return b.String()
}

// Element locates a violation in an array: it returns the index of the element, and the field
// within it with nested names joined by dots. The index is -1 if the array itself is invalid.
func (v Violation) Element() (index int, field string) {
	if len(v.Path) > 0 {
		if i, err := strconv.Atoi(v.Path[0]); err == nil {
			return i, strings.Join(v.Path[1:], ".")
		}
	}
	return -1, strings.Join(v.Path, ".")
}

func pathOf(pointer string) []string {
	path := strings.Split(pointer, "/")[1:]
	for i, name := range path {
		path[i] = strings.ReplaceAll(strings.ReplaceAll(name, "~1", "/"), "~0", "~")
	}
	return path
}

// violations holds the first MaxViolations violations of a value; empty if it is valid.
type violations []listed

type listed struct {
	odb.Fault
	omitted int // violations that follow this one and are only counted
}

func (l *violations) add(v Violation) {
	if len(*l) == MaxViolations {
		(*l)[MaxViolations-1].omitted++
		return
	}
	*l = append(*l, listed{Fault: odb.Fault{Pointer: v.Pointer(), Message: v.Message}})
}

// Validator validates JSON against a schema as a call does, without calling a service. It is safe
// for concurrent use. A nil Validator accepts everything.
type Validator schema

// NewValidator compiles a JSON Schema. It returns nil for an empty one.
func NewValidator(raw json.RawMessage) (*Validator, error) {
	s, err := compileSchema(raw, false)
	if err != nil {
		return nil, fmt.Errorf("create validator: %w", err)
	}
	return (*Validator)(s), nil
}

// Validator returns the validator for the input of a service; nil if the service does not exist
// or has no input schema.
func (r *Registry) Validator(service string) *Validator {
	if e, ok := r.cur.Load().services[service]; ok {
		return (*Validator)(e.in)
	}
	return nil
}

// OutputValidator is like [Registry.Validator], for the output of a service.
func (r *Registry) OutputValidator(service string) *Validator {
	if e, ok := r.cur.Load().services[service]; ok {
		return (*Validator)(e.out)
	}
	return nil
}

// Validate calls report for every violation in a JSON text, in the order of array elements. The
// invalid elements of an array do not slow down the valid ones.
func (v *Validator) Validate(text []byte, report func(Violation)) {
	s := (*schema)(v)
	if s == nil {
		return
	}
	if _, ok := s.quick.check(text); ok {
		return
	}
	if mayHaveLayout(text) {
		if reduced := s.omitUndeclared(text, recognizeHL7); reduced != nil {
			text = reduced
		}
	}
	if s.element == nil || !s.parts.countsOnly {
		s.validate(text, nil, report)
		return
	}
	count := 0
	isArray := ordered.Elements(text, func(element json.RawMessage) {
		if _, ok := s.element.quick.check(element); !ok {
			s.element.validate(element, []string{strconv.Itoa(count)}, report)
		}
		count++
	})
	if !isArray {
		s.validate(text, nil, report)
		return
	}
	reportErrors(s.parts.own, make([]any, count), nil, report)
}

// Violations returns everything that Validate reports.
func (v *Validator) Violations(text []byte) []Violation {
	var all []Violation
	v.Validate(text, func(one Violation) { all = append(all, one) })
	return all
}
