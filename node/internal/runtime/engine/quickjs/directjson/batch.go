//go:build amd64 || arm64

package directjson

import (
	"unsafe"

	lib "modernc.org/libquickjs"
	"modernc.org/quickjs"

	"signalbox.internal/node/internal/runtime/engine/quickjs/formula"
)

// Evaluate returns what a function returns for each of the records, or undefined if it is not a formula. If field is
// not empty, each result is a copy of its record with that field.
//
// A result is undefined wherever the function would throw, or the record is not a plain object. A formula has no
// effect, so the script can call it for those records, and gets its usual error.
func (c *Codec) Evaluate(function, records quickjs.Value, field string) quickjs.Value {
	if c.vm == nil || closureOf(unwrap(function)) == nil {
		return quickjs.UndefinedValue
	}
	b := &batch{Codec: c, function: closureOf(unwrap(function))}
	defer b.close()
	tree, ok := formula.Parse(string(b.function.source()))
	if !ok {
		return quickjs.UndefinedValue
	}
	b.constant(lib.XJS_NewObject(c.tls, c.ctx)) // keeps the shape of empty objects alive, as fill requires
	result := b.compile(tree)
	if field != "" {
		result = b.withField(field, result)
	}
	if b.declined {
		return quickjs.UndefinedValue
	}
	return c.wrap(b.run(result, unwrap(records)))
}

// batch is one evaluation of a formula.
type batch struct {
	*Codec
	function *closure
	declined bool // the formula uses something that may have an effect, or memory is exhausted

	atoms       []lib.TJSAtom
	constants   []value // owned until the batch ends
	record      value
	temporaries []value // owned until the record ends
}

func (b *batch) close() {
	b.freeAll(b.constants)
	for _, atom := range b.atoms {
		lib.XJS_FreeAtom(b.tls, b.ctx, atom)
	}
}

// run returns the array of results, or undefined if memory is exhausted.
func (b *batch) run(result expression, records value) value {
	count := len(denseElements(records))
	results := lib.XJS_NewArray(b.tls, b.ctx)
	if failed(results) {
		b.dropException()
		return undefined()
	}
	if count > 0 && !b.reserve(results, uint32(count)) {
		b.free(results)
		return undefined()
	}
	for i := 0; i < min(count, len(denseElements(records))); i++ {
		b.push(results, b.resultFor(result, denseElements(records)[i])) // cannot fail: the capacity is reserved
	}
	return results
}

// resultFor returns a value that the caller owns.
func (b *batch) resultFor(result expression, record value) value {
	if !hasClass(record, lib.EJS_CLASS_OBJECT) {
		return undefined()
	}
	b.record = retained(record)
	b.temporaries = append(b.temporaries[:0], b.record)
	v, ok := b.valueOf(result)
	if !ok {
		v = undefined()
	}
	retained(v)
	b.freeAll(b.temporaries)
	return v
}

// constant takes ownership of a value or an exception until the batch ends.
func (b *batch) constant(v value) value {
	if failed(v) {
		b.dropException()
		b.declined = true
		return undefined()
	}
	b.constants = append(b.constants, v)
	return v
}

// temporary takes ownership of a value until the record ends. It returns false for an exception.
func (b *batch) temporary(v value) (operand, bool) {
	if failed(v) {
		b.dropException()
		return operand{}, false
	}
	if v.Ftag < 0 {
		b.temporaries = append(b.temporaries, v)
	}
	return operand{value: v}, true
}

// atom returns the key for a name, which is valid until the batch ends.
func (b *batch) atom(name string) lib.TJSAtom { return b.atomOf(b.constant(b.newString(name))) }

// atomOf is atom for a string of the script. It declines the batch for other values, whose conversion could run code.
func (b *batch) atomOf(text value) lib.TJSAtom {
	if text.Ftag != lib.EJS_TAG_STRING {
		b.declined = true
		return 0
	}
	atom := lib.XJS_ValueToAtom(b.tls, b.ctx, text)
	if atom == 0 {
		b.dropException()
		b.declined = true
	}
	b.atoms = append(b.atoms, atom)
	return atom
}

// property returns a value that the caller owns, or an exception.
func (h heap) property(object value, key lib.TJSAtom) value {
	return lib.XJS_GetPropertyInternal(h.tls, h.ctx, object, key, object, 0)
}

// invoke calls a function of the script.
func (b *batch) invoke(function value, args []value) (operand, bool) {
	size := len(args) * int(valueSize)
	argv := b.tls.Alloc(size)
	defer b.tls.Free(size)
	copy(unsafe.Slice(at[value](argv), len(args)), args)
	return b.temporary(lib.XJS_Call(b.tls, b.ctx, function, undefined(), int32(len(args)), argv))
}
