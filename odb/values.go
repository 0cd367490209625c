package odb

import (
	"reflect"
	"slices"
	"strings"
)

// FieldClass says how a promotion treats a field.
type FieldClass string

// The values of the tag `class`.
const (
	ClassPortable FieldClass = "portable" // part of the integration; promoted when the source changes it
	ClassSite     FieldClass = "site"     // belongs to one cluster; promoted only on request
	ClassRuntime  FieldClass = "runtime"  // written by clients; never promoted or rolled back
)

// Value is the value of a field or of one entry of a map.
type Value struct {
	JSON   string // canonical; a bound field has its binding
	Secret Secret // set if JSON is a secret, which may be plaintext
}

// Values maps JSON pointers to the values of a spec that differ from their defaults. A list is one value.
type Values map[string]Value

// ValuesOf returns the values of a spec.
func ValuesOf(spec Spec) Values {
	out := Values{}
	encoder(bindingsOf(spec)).flatten(out, reflect.ValueOf(spec).Elem(), Fields(spec), "")
	return out
}

// ParseValues returns the values of a spec that was written for any cluster. It checks each field,
// but not their combination. Variables need not exist, and a service may omit its code.
func ParseValues(kind string, raw []byte) (Values, error) {
	k, ok := KindNamed(kind)
	if !ok {
		return nil, UnknownKind(kind)
	}
	tree, err := parseObject(raw)
	if err != nil {
		return nil, Errorf(Invalid, "decode "+kind, "", "%w", err)
	}
	var d decoder
	spec := k.New()
	d.spec(tree, spec)
	d.tidy(spec)
	faults := slices.DeleteFunc(d.faults, func(f Fault) bool {
		isCode := kind == "service" && (f.Pointer == "/package" || f.Pointer == "/hash")
		return isCode || f.Code == CodeUndefinedVariable
	})
	if len(faults) > 0 {
		return nil, faults.Err("decode "+kind, "")
	}
	out := Values{}
	encoder(d.bound).flatten(out, reflect.ValueOf(spec).Elem(), Fields(spec), "")
	return out, nil
}

func (e encoder) flatten(out Values, object reflect.Value, fields []Field, at string) {
	for i := range fields {
		f := fields[i].in(object)
		if _, applies := f.choice(object); !applies {
			continue
		}
		v, here := f.valueIn(object), at+"/"+f.Name
		switch {
		case f.isStandard(v) && !e.binds(here):
		case f.Type == TypeObject:
			e.flatten(out, v, f.Fields, here)
		case f.Type == TypeMap:
			e.flattenMap(out, v, f, here)
		case f.Type == TypeSecret:
			s, _ := reflect.TypeAssert[Secret](v)
			text := plainJSON(s.clear)
			if s.clear == "" {
				text = plainJSON(s)
			}
			out[here] = Value{JSON: string(text), Secret: s}
		default:
			text, _, _ := e.field(v, f, here, precedent{}) //nolint:errcheck // only secrets can fail
			out[here] = Value{JSON: string(text)}
		}
	}
}

func (e encoder) flattenMap(out Values, v reflect.Value, f *Field, at string) {
	if f.Item != nil {
		for key, text := range encodeEntries(v, f) {
			out[at+"/"+escapePointer(key)] = Value{JSON: string(text)}
		}
		return
	}
	entries, _ := reflect.TypeAssert[map[string]string](v)
	for key, text := range entries {
		value := Value{JSON: string(plainJSON(text))}
		if f.Credentials {
			value.Secret, _ = credentialAt(key, text)
		}
		out[at+"/"+escapePointer(key)] = value
	}
	for _, b := range e {
		if strings.HasPrefix(b.Pointer, at+"/") {
			out[b.Pointer] = Value{JSON: string(plainJSON(e.or(b.Pointer, nil)))}
		}
	}
}
