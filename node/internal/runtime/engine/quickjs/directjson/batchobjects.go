//go:build amd64 || arm64

package directjson

import (
	"slices"
	"unsafe"

	lib "modernc.org/libquickjs"
)

// valuesOf evaluates parts into values.
func (b *batch) valuesOf(parts []expression, values []value) (ok bool) {
	for i, part := range parts {
		if values[i], ok = b.valueOf(part); !ok {
			return false
		}
	}
	return true
}

func (b *batch) list(parts []expression) expression {
	values := make([]value, len(parts))
	return func() (operand, bool) {
		if !b.valuesOf(parts, values) {
			return operand{}, false
		}
		array, ok := b.temporary(lib.XJS_NewArray(b.tls, b.ctx))
		for _, v := range values {
			ok = ok && b.push(array.value, retained(v))
		}
		return array, ok
	}
}

func (b *batch) object(names []string, parts []expression) expression {
	keys := make([]lib.TJSAtom, len(names))
	for i, name := range names {
		keys[i] = b.atom(name)
	}
	t, values := b.newTemplate(keys), make([]value, len(parts))
	return func() (operand, bool) {
		if !b.valuesOf(parts, values) {
			return operand{}, false
		}
		return b.build(t, values)
	}
}

// template builds objects with the same keys.
type template struct {
	keys []lib.TJSAtom
	// example owns the keys, and the shape that the objects share. No script can reach it, so neither can change.
	example value
}

// newTemplate returns nil if memory is exhausted.
func (b *batch) newTemplate(keys []lib.TJSAtom) *template {
	example := b.constant(lib.XJS_NewObject(b.tls, b.ctx))
	if b.declined || !b.defineEach(example, keys, make([]value, len(keys))) {
		return nil
	}
	return &template{keys, example}
}

// defineEach adds references to the values.
func (b *batch) defineEach(object value, keys []lib.TJSAtom, values []value) bool {
	for i, key := range keys {
		if !b.define(object, key, retained(values[i])) {
			b.dropException()
			return false
		}
	}
	return true
}

func (b *batch) build(t *template, values []value) (operand, bool) {
	object, ok := b.temporary(lib.XJS_NewObject(b.tls, b.ctx))
	if !ok || t == nil {
		return operand{}, false
	}
	if !b.fill(object.value, at[lib.TJSObject](address(t.example)).Fshape, values) {
		return object, b.defineEach(object.value, t.keys, values)
	}
	for _, v := range values {
		retained(v)
	}
	return object, true
}

// withField returns a copy of the record with another field, as withField in the SDK's steps.ts does.
func (b *batch) withField(name string, field expression) expression {
	key := b.atom(name)
	var (
		t      *template // of the previous record
		keys   []lib.TJSAtom
		values []value
	)
	return func() (operand, bool) {
		added, ok := b.valueOf(field)
		if !ok || b.mayHaveToJSON(b.record) {
			return operand{}, false
		}
		record := at[lib.TJSObject](address(b.record))
		if keys, ok = appendOrdinaryKeys(keys[:0], record); !ok {
			return operand{}, false
		}
		values = append(values[:0], unsafe.Slice(at[value](record.Fprop), len(keys))...)
		keys, values = append(keys, key), append(values, added)
		if t == nil || !slices.Equal(keys, t.keys) {
			t = b.newTemplate(slices.Clone(keys))
		}
		return b.build(t, values)
	}
}

func (h heap) mayHaveToJSON(object value) bool {
	has := lib.XJS_HasProperty(h.tls, h.ctx, object, lib.EJS_ATOM_toJSON)
	if has < 0 {
		h.dropException()
	}
	return has != 0
}

// appendOrdinaryKeys returns false if a property is deleted, or is not an ordinary value.
func appendOrdinaryKeys(keys []lib.TJSAtom, object *lib.TJSObject) ([]lib.TJSAtom, bool) {
	for _, p := range properties(object.Fshape) {
		if p.Fatom == 0 || p.F__ccgo0>>flagBits != lib.MJS_PROP_C_W_E {
			return keys, false
		}
		keys = append(keys, p.Fatom)
	}
	return keys, true
}
