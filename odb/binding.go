package odb

import (
	"bytes"
	"encoding/json"
	"slices"
)

// A spec with bindings is stored with their resolved values, by pointer, in its first member:
//
//	{"$variables":{"/url":"https://erp.example"},"url":{"var":"erp_url"}}
//
// It can therefore be decoded without its variables, and its bytes change with their values.
const (
	valuesMember = "$variables"
	valuesPrefix = `{"` + valuesMember + `":`
)

// binding is a field, list item or map entry that has the value of a variable.
type binding struct {
	Pointer, Name string
	Value         JSON
}

// bindings is embedded in the spec of every kind that accepts variables, so that they survive
// decoding, modifying and encoding it. It is a list in JSON, which keeps specs comparable.
type bindings string

type bindable interface{ boundFields() *bindings }

func (b *bindings) boundFields() *bindings { return b }

func bindingsOf(spec Spec) (all []binding) {
	if b, ok := spec.(bindable); ok && *b.boundFields() != "" {
		_ = json.Unmarshal([]byte(*b.boundFields()), &all) // written by setBindings
	}
	return all
}

func setBindings(spec Spec, all []binding) {
	b, ok := spec.(bindable)
	if !ok {
		return
	}
	*b.boundFields() = ""
	if len(all) > 0 {
		*b.boundFields() = bindings(plainJSON(all))
	}
}

func refsOf(all []binding) (refs []Ref) {
	for _, b := range all {
		refs = append(refs, Ref{Pointer: b.Pointer, Kind: KindVariable, Name: b.Name})
	}
	return refs
}

// Bindings returns the variables that a spec in any form uses, whether or not they are defined.
func Bindings(kind string, raw []byte) []Ref {
	if !bytes.Contains(raw, []byte(`"var"`)) {
		return nil
	}
	k, known := KindNamed(kind)
	tree, err := parseObject(raw)
	if !known || err != nil {
		return nil
	}
	var d decoder
	d.spec(tree, k.New())
	return refsOf(d.bound)
}

// BoundSpec returns a stored spec as users write it: with its bindings and without their values.
func BoundSpec(stored json.RawMessage) json.RawMessage {
	rest, ok := bytes.CutPrefix(stored, []byte(valuesPrefix))
	if !ok {
		return stored
	}
	d := json.NewDecoder(bytes.NewReader(rest))
	if d.Decode(new(json.RawMessage)) != nil {
		return stored
	}
	return append([]byte{'{'}, bytes.TrimPrefix(rest[d.InputOffset():], []byte{','})...)
}

// PlainSpec returns a stored spec with values instead of its bindings.
func PlainSpec(kind string, stored json.RawMessage) json.RawMessage {
	if !bytes.HasPrefix(stored, []byte(valuesPrefix)) {
		return stored
	}
	spec, err := Decode(kind, stored)
	if err != nil {
		return stored
	}
	setBindings(spec, nil)
	plain, err := Encode(spec)
	if err != nil {
		return stored
	}
	return plain
}

// Public returns a stored definition as the admin API does: see [Definition.Resolved].
func (d Definition) Public() Definition {
	d.Spec = withoutRetired(d.Kind, d.Spec)
	if bytes.HasPrefix(d.Spec, []byte(valuesPrefix)) {
		d.Spec, d.Resolved = BoundSpec(d.Spec), PlainSpec(d.Kind, d.Spec)
	}
	return d
}

// Plain returns the spec with values instead of bindings, of a stored or a public definition.
func (d Definition) Plain() json.RawMessage {
	if d.Resolved != nil {
		return d.Resolved
	}
	return PlainSpec(d.Kind, d.Spec)
}

// markBindable sets [Field.Variable] in the fields of an object.
func markBindable(fields []Field) {
	for i := range fields {
		f := &fields[i]
		selects := slices.ContainsFunc(fields, func(other Field) bool { return other.WhenField == f.Name || other.WhenOr == f.Name })
		if !selects && !f.literal {
			f.markBindable()
		}
	}
}

func (f *Field) markBindable() {
	switch f.Type {
	case TypeSecret, TypeJSON:
	case TypeObject:
		markBindable(f.Fields)
	case TypeList:
		f.Item.markBindable()
		f.Variable = f.Item.Variable
	default:
		// The mixed-version gate must see every enumerated value that a change uses.
		f.Variable = f.Ref == "" && f.Enum == nil
	}
}
