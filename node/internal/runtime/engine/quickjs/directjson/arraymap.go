//go:build amd64 || arm64

package directjson

import (
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/libquickjs"
)

// minMapped is the length from which the fast path of map repays its checks.
const minMapped = 4

// fastMap implements Array.prototype.map for plain arrays.
func (c *Codec) fastMap(original magicBuiltin) magicBuiltin {
	return func(tls *libc.TLS, ctx uintptr, this value, argc int32, argv uintptr, magic int32) value {
		callback, length := *at[value](argv), c.plainLength(this)
		if argc != 1 || length < minMapped || lib.XJS_IsFunction(tls, ctx, callback) == 0 || !c.hasDefaultSpecies() {
			return original(tls, ctx, this, argc, argv, magic)
		}
		result := lib.XJS_NewArray(tls, ctx)
		if failed(result) || c.mapInto(result, this, callback, length) {
			return result
		}
		c.free(result)
		return tagged(lib.EJS_TAG_EXCEPTION, 0)
	}
}

// plainLength returns the length of an array without holes, named properties or a subclass; otherwise 0.
func (c *Codec) plainLength(v value) uint32 {
	o := objectOf(v, lib.EJS_CLASS_ARRAY)
	if o == nil || o.F__ccgo16&fastArrayBit == 0 || o.Fshape != at[lib.TJSContext](c.ctx).Farray_shape {
		return 0
	}
	if count := elementsOf(o).count; *at[value](o.Fprop) == tagged(lib.EJS_TAG_INT, uint64(count)) {
		return count
	}
	return 0
}

// hasDefaultSpecies reports whether map still creates an ordinary array from a plain one.
func (c *Codec) hasDefaultSpecies() bool {
	slot := ownSlot(c.prototype(lib.EJS_CLASS_ARRAY), lib.EJS_ATOM_constructor, lib.MJS_PROP_NORMAL)
	return slot != 0 && *at[value](slot) == at[lib.TJSContext](c.ctx).Farray_ctor && c.speciesGetter() == c.defaultSpecies
}

// speciesGetter returns the implementation of the getter Array[Symbol.species]; 0 unless it is built in.
func (c *Codec) speciesGetter() uintptr {
	slot := ownSlot(at[lib.TJSContext](c.ctx).Farray_ctor, lib.EJS_ATOM_Symbol_species, lib.MJS_PROP_GETSET)
	if slot == 0 || *at[uintptr](slot) == 0 {
		return 0
	}
	if getter := at[lib.TJSObject](*at[uintptr](slot)); getter.Fclass_id == lib.EJS_CLASS_C_FUNCTION {
		return nativeOf(getter).code
	}
	return 0
}

// mapInto fills the new array result. It returns false if an exception is pending.
func (c *Codec) mapInto(result, array, callback value, length uint32) bool {
	const size = int(unsafe.Sizeof([3]value{}))
	argv := c.tls.Alloc(size)
	defer c.tls.Free(size)
	dense := true
	for i := range length {
		element, present := c.element(array, i)
		if !present {
			dense = false
			continue
		}
		if failed(element) {
			return false
		}
		*at[[3]value](argv) = [3]value{element, tagged(lib.EJS_TAG_INT, uint64(i)), array}
		mapped := lib.XJS_Call(c.tls, c.ctx, callback, tagged(lib.EJS_TAG_UNDEFINED, 0), 3, argv)
		c.free(element)
		if i == 0 {
			c.retainShapes(mapped)
		}
		if failed(mapped) || !dense && !c.define(result, integerAtom|i, mapped) {
			return false
		}
		if dense && !c.push(result, mapped) {
			lib.XJS_ThrowOutOfMemory(c.tls, c.ctx)
			return false
		}
	}
	return dense || lib.XJS_SetPropertyInternal(c.tls, c.ctx, result, lib.EJS_ATOM_length, number(float64(length)), result, lib.MJS_PROP_THROW) > 0
}

// element returns a reference to array[i], or an exception. A callback may have changed the array in any way.
func (c *Codec) element(array value, i uint32) (v value, present bool) {
	o := at[lib.TJSObject](address(array))
	if e := elementsOf(o); o.F__ccgo16&fastArrayBit != 0 && i < e.count {
		if v = *at[value](e.values + uintptr(uint64(i)*valueSize)); counted(v) {
			*references(address(v))++
		}
		return v, true
	}
	if has := lib.XJS_HasProperty(c.tls, c.ctx, array, integerAtom|i); has <= 0 {
		return tagged(lib.EJS_TAG_EXCEPTION, 0), has < 0
	}
	return lib.XJS_GetPropertyUint32(c.tls, c.ctx, array, i), true
}
