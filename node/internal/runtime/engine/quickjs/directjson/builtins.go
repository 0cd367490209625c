//go:build amd64 || arm64

package directjson

import (
	"sync"
	"unicode/utf8"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/libquickjs"
)

// The signatures of the engine's native functions. A variant distinguishes functions that share their code.
type (
	native        = func(tls *libc.TLS, ctx uintptr, this value, argc int32, argv uintptr) value
	nativeVariant = func(tls *libc.TLS, ctx uintptr, this value, argc int32, argv uintptr, variant int32) value
)

// general holds the engine's own implementations, which are the same in every VM.
var general struct {
	once                 sync.Once
	number, stringify    native
	changeCase, mapArray nativeVariant
}

// Accelerate gives Number, toUpperCase, toLowerCase, the map of arrays and JSON.stringify a fast path for
// their usual arguments. The function objects keep their identity and properties. Call it before any script runs.
func (c *Codec) Accelerate() {
	if c.vm == nil {
		return
	}
	number := c.builtIn(lib.EJS_CLASS_NUMBER, "constructor")
	upper, lower := c.builtIn(lib.EJS_CLASS_STRING, "toUpperCase"), c.builtIn(lib.EJS_CLASS_STRING, "toLowerCase")
	mapper := c.builtIn(lib.EJS_CLASS_ARRAY, "map")
	serializer := c.implementation(at[lib.TJSContext](c.ctx).Fglobal_obj, "JSON", "stringify")
	if min(number, upper, lower, mapper, serializer) == 0 { // memory is exhausted
		return
	}
	general.once.Do(func() {
		general.number, general.changeCase, general.mapArray = *at[native](number), *at[nativeVariant](upper), *at[nativeVariant](mapper)
		general.stringify = *at[native](serializer)
	})
	// Top-level functions are static data, so the engine's memory may refer to them.
	*at[native](number), *at[nativeVariant](mapper) = toNumber, mapArray
	*at[nativeVariant](upper), *at[nativeVariant](lower) = changeCase, changeCase
	*at[native](serializer) = stringify
}

// builtIn returns where a native method of a class stores its implementation; 0 if memory is exhausted.
func (h heap) builtIn(class uintptr, name string) uintptr {
	return h.implementation(*at[value](at[lib.TJSContext](h.ctx).Fclass_proto + class*uintptr(valueSize)), name)
}

// implementation is builtIn for the native function at a path below an object.
func (h heap) implementation(owner value, path ...string) uintptr {
	name := path[0]
	text := h.tls.Alloc(len(name) + 1)
	defer h.tls.Free(len(name) + 1)
	copy(unsafe.Slice(at[byte](text), len(name)+1), name+"\x00")
	f := lib.XJS_GetPropertyStr(h.tls, h.ctx, owner, text)
	if failed(f) {
		h.dropException()
		return 0
	}
	defer h.free(f) // its owner retains it
	if len(path) > 1 {
		return h.implementation(f, path[1:]...)
	}
	return address(f) + nativeOffset
}

// toNumber is Number, with a fast path for short strings in JSON's syntax.
func toNumber(tls *libc.TLS, ctx uintptr, newTarget value, argc int32, argv uintptr) value {
	if argc > 0 && newTarget.Ftag == lib.EJS_TAG_UNDEFINED {
		if text := latin1(*at[value](argv)); len(text) <= exactDigits {
			p := parser{data: text}
			if n, ok := p.number(); ok && p.at == len(text) {
				return n
			}
		}
	}
	return general.number(tls, ctx, newTarget, argc, argv)
}

// changeCase is toUpperCase and toLowerCase, with a fast path for ASCII.
func changeCase(tls *libc.TLS, ctx uintptr, this value, argc int32, argv uintptr, toLower int32) value { //nolint:revive // the engine defines the signature
	first := byte('a')
	if toLower != 0 {
		first = 'A'
	}
	if result, ok := heapOf(tls, ctx).flipLetters(latin1(this), first); ok {
		return result
	}
	return general.changeCase(tls, ctx, this, argc, argv, toLower)
}

// flipLetters copies a non-empty ASCII text, and changes the case of the alphabet that starts at first.
func (h heap) flipLetters(text []byte, first byte) (value, bool) {
	const letters, caseBit = 26, 'a' - 'A'
	if len(text) == 0 {
		return value{}, false
	}
	s := h.allocString(len(text), false)
	if s == 0 {
		return value{}, false
	}
	result := tagged(lib.EJS_TAG_STRING, uint64(s))
	out, _ := characters(s)
	for i, b := range text {
		if b >= utf8.RuneSelf {
			h.free(result)
			return value{}, false
		}
		if b-first < letters {
			b ^= caseBit
		}
		out[i] = b
	}
	return result, true
}

// mapArray is Array.prototype.map, with a fast path for ordinary arrays without holes.
func mapArray(tls *libc.TLS, ctx uintptr, this value, argc int32, argv uintptr, variant int32) value { //nolint:revive // the engine defines the signature
	h := heapOf(tls, ctx)
	length := len(denseElements(this))
	if argc != 1 || length == 0 || lib.XJS_IsFunction(tls, ctx, *at[value](argv)) == 0 || !h.isOrdinaryArray(this, length) {
		return general.mapArray(tls, ctx, this, argc, argv, variant)
	}
	result := lib.XJS_NewArray(tls, ctx)
	if failed(result) {
		return result
	}
	if !h.mapInto(result, this, *at[value](argv), length) {
		h.free(result)
		return tagged(lib.EJS_TAG_EXCEPTION, 0)
	}
	return result
}

// isOrdinaryArray reports whether an array has this length, and map would create a plain array for it.
func (h heap) isOrdinaryArray(array value, length int) bool {
	realm, o := at[lib.TJSContext](h.ctx), at[lib.TJSObject](address(array))
	isArrayClass := func(object value, key lib.TJSAtom) bool {
		v := lib.XJS_GetPropertyInternal(h.tls, h.ctx, object, key, object, 0)
		if failed(v) {
			h.dropException() // the general implementation throws it again
		}
		defer h.free(v)
		return v.Ftag == lib.EJS_TAG_OBJECT && address(v) == address(realm.Farray_ctor)
	}
	stored := *at[value](o.Fprop)
	return o.Fshape == realm.Farray_shape && stored.Ftag == lib.EJS_TAG_INT && int(int32(stored.Fu.Fuint641)) == length &&
		isArrayClass(array, lib.EJS_ATOM_constructor) && isArrayClass(realm.Farray_ctor, lib.EJS_ATOM_Symbol_species)
}

// mapInto fills a new array with the results of f. It returns false if an exception is pending.
func (h heap) mapInto(result, source, f value, length int) bool {
	if !h.reserve(result, uint32(length)) {
		lib.XJS_ThrowOutOfMemory(h.tls, h.ctx)
		return false
	}
	const argc = 3
	argv := h.tls.Alloc(argc * int(valueSize))
	defer h.tls.Free(argc * int(valueSize))
	holes := false // f has removed elements
	for i := range length {
		element, found := h.element(source, i)
		if failed(element) {
			return false
		}
		if !found {
			holes = true
			continue
		}
		*at[[argc]value](argv) = [argc]value{element, tagged(lib.EJS_TAG_INT, uint64(i)), source}
		mapped := lib.XJS_Call(h.tls, h.ctx, f, tagged(lib.EJS_TAG_UNDEFINED, 0), argc, argv)
		h.free(element)
		if failed(mapped) || holes && !h.define(result, integerAtom|lib.TJSAtom(i), mapped) {
			return false
		}
		if !holes {
			h.push(result, mapped) // cannot fail: the capacity is reserved
		}
	}
	return !holes || lib.XJS_SetPropertyInternal(h.tls, h.ctx, result, lib.EJS_ATOM_length, number(float64(length)), result, lib.MJS_PROP_THROW) >= 0
}

// element returns a reference to an element of an array, or an exception.
func (h heap) element(array value, i int) (v value, found bool) {
	if all := denseElements(array); i < len(all) {
		return retained(all[i]), true
	}
	switch has := lib.XJS_HasProperty(h.tls, h.ctx, array, integerAtom|lib.TJSAtom(i)); {
	case has < 0:
		return tagged(lib.EJS_TAG_EXCEPTION, 0), false
	case has == 0:
		return value{}, false
	}
	return lib.XJS_GetPropertyUint32(h.tls, h.ctx, array, uint32(i)), true
}
