package odb

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
)

// retiredField is a top-level field that no longer exists. [Decode] drops it.
type retiredField struct {
	Field

	before string // the field that followed it
}

// retiredFields lists the retired fields by the type of their spec.
var retiredFields = map[reflect.Type][]retiredField{
	reflect.TypeFor[*ChannelSpec](): {
		{Field: Field{Name: "hl7_exact"}, before: "soap"},
	},
	reflect.TypeFor[*OutgoingSpec](): {
		{Field: Field{Name: "extend_timeout", WhenField: "type", WhenIn: []string{"http", "amqp", "mqtt", "kafka", "websocket", "tcp"}}, before: "retries"},
	},
}

func retiredFrom(spec Spec) []retiredField { return retiredFields[reflect.TypeOf(spec)] }

// withoutRetired returns a stored spec without its retired fields.
func withoutRetired(kind string, stored json.RawMessage) json.RawMessage {
	for _, fields := range retiredFields {
		for _, r := range fields {
			if bytes.Contains(stored, []byte(`"`+r.Name+`":`)) { // most specs need not be decoded
				return canonical(kind, stored)
			}
		}
	}
	return stored
}

// canonical returns a stored spec as [Encode] writes it, or unchanged if it cannot be read.
func canonical(kind string, stored json.RawMessage) json.RawMessage {
	spec, err := Decode(kind, stored)
	if err != nil {
		return stored
	}
	encoded, err := Encode(spec)
	if err != nil {
		return stored
	}
	return encoded
}

// EncodeLike is [Encode], but retains what the previous release stores and this one omits, if the
// spec like has it: retired fields, and values that have since become the default. Replicas of
// both releases therefore store the same bytes for a change, and run it with the same values.
func EncodeLike(spec Spec, like json.RawMessage) (json.RawMessage, error) {
	tree, err := parseObject(like)
	if err != nil {
		return nil, err
	}
	return encode(spec, tree)
}

// precedent is one object of the spec that [EncodeLike] follows. Its zero value retains nothing.
type precedent struct {
	members map[string]any
	retired []retiredField
}

// inside returns the precedent of a field that is an object.
func (p precedent) inside(f *Field) precedent {
	members, _ := p.members[f.Name].(map[string]any)
	return precedent{members: members}
}

// retains reports whether a field is written although it has its default.
func (p precedent) retains(f *Field) bool {
	value := p.members[f.Name]
	if f.Was == "" || value == nil || value == "auto" { // the previous release does not know auto
		return false
	}
	return fmt.Sprint(value) != f.Was
}

// retiredBefore returns the retired member that precedes a field of an object, or nil.
func (p precedent) retiredBefore(f *Field, object reflect.Value) []byte {
	for _, r := range p.retired {
		value := p.members[r.Name]
		if r.before != f.Name || value == nil || value == false {
			continue
		}
		if r.WhenField == "" || slices.Contains(r.WhenIn, object.Field(0).String()) {
			return slices.Concat(plainJSON(r.Name), []byte{':'}, plainJSON(value))
		}
	}
	return nil
}
