//go:build amd64 || arm64

package directjson

import (
	"math"
	"unsafe"

	lib "modernc.org/libquickjs"
)

// This file describes the engine's data structures. All addresses are outside the Go heap.

type value = lib.TJSValue

const (
	valueSize = uint64(unsafe.Sizeof(value{}))

	stringHeader = unsafe.Sizeof(lib.TJSString{})
	wideBit      = 1 << 31 // of a string's first word; the other bits are its length
	atomTypeBits = 30      // shift of the atom type in a string's second word
	maxString    = 1<<30 - 1

	integerAtom  = 1 << 31 // an atom with this bit is an array index
	flagBits     = 26      // shift of the flags in a shape property's first word
	fastArrayBit = 0x10    // of an object's first flag byte

	nativeOffset = unsafe.Offsetof(lib.TJSObject{}.Fu) + unsafe.Sizeof(uintptr(0)) // of a native function's code, after its realm
)

func at[T any](address uintptr) *T { return (*T)(unsafe.Add(nil, address)) }

func tagged(tag int64, bits uint64) value {
	return value{Fu: lib.TJSValueUnion{Fuint641: bits}, Ftag: tag}
}

func address(v value) uintptr { return uintptr(v.Fu.Fuint641) }

func failed(v value) bool { return v.Ftag == lib.EJS_TAG_EXCEPTION }

// number returns f in the representation that the engine would choose.
func number(f float64) value {
	if n := int32(f); math.Float64bits(float64(n)) == math.Float64bits(f) {
		return tagged(lib.EJS_TAG_INT, uint64(uint32(n)))
	}
	return tagged(lib.EJS_TAG_FLOAT64, math.Float64bits(f))
}

// references returns the reference count of an allocated block.
func references(block uintptr) *int32 {
	return &at[lib.TJSMallocBlockHeader](block - unsafe.Sizeof(lib.TJSMallocBlockHeader{})).Fref_count
}

// retained adds a reference to a value, and returns it.
func retained(v value) value {
	if v.Ftag < 0 { // these tags have a reference count
		*references(address(v))++
	}
	return v
}

// elements is the array variant of an object's union.
type elements struct {
	capacity uint32
	values   uintptr
	count    uint32
}

func elementsOf(o *lib.TJSObject) *elements { return (*elements)(unsafe.Pointer(&o.Fu)) }

// denseElements returns the elements of an array that stores them consecutively; nil for other values.
func denseElements(v value) []value {
	if v.Ftag != lib.EJS_TAG_OBJECT {
		return nil
	}
	o := at[lib.TJSObject](address(v))
	if o.Fclass_id != lib.EJS_CLASS_ARRAY || o.F__ccgo16&fastArrayBit == 0 {
		return nil
	}
	return unsafe.Slice(at[value](elementsOf(o).values), elementsOf(o).count)
}

// properties lists the keys and flags of a shape, in insertion order. A deleted one has atom 0.
func properties(shape uintptr) []lib.TJSShapeProperty {
	s := at[lib.TJSShape](shape)
	first := shape + unsafe.Sizeof(*s) + 4*(uintptr(s.Fprop_hash_mask)+1)
	return unsafe.Slice(at[lib.TJSShapeProperty](first), s.Fprop_count)
}

// characters returns the content of a string: Latin-1 bytes, or else UTF-16 code units.
func characters(s uintptr) (narrow []byte, wide []uint16) {
	word := at[lib.TJSString](s).F__ccgo0
	if word&wideBit == 0 {
		return unsafe.Slice(at[byte](s+stringHeader), word), nil
	}
	return nil, unsafe.Slice(at[uint16](s+stringHeader), word&^wideBit)
}

// latin1 returns the content of a flat string with one byte per character; nil for other values.
func latin1(v value) []byte {
	if v.Ftag != lib.EJS_TAG_STRING {
		return nil
	}
	narrow, _ := characters(address(v))
	return narrow
}

// allocString allocates a string of n characters for the caller to fill; 0 if memory is exhausted.
func (h heap) allocString(n int, wide bool) uintptr {
	if n > maxString {
		return 0
	}
	size, word := uintptr(n)+1, uint32(n)
	if wide {
		size, word = 2*uintptr(n), word|wideBit
	}
	s := lib.Xjs_malloc_rt(h.tls, h.rt, uint64(stringHeader+size))
	if s == 0 {
		return 0
	}
	*references(s) = 1
	*at[lib.TJSString](s) = lib.TJSString{F__ccgo0: word}
	if !wide {
		*at[byte](s + stringHeader + uintptr(n)) = 0
	}
	return s
}

// atomString returns the string of an atom that is not an integer; false for a symbol.
func (c *Codec) atomString(atom lib.TJSAtom) (uintptr, bool) {
	s := *at[uintptr](at[lib.TJSRuntime](c.rt).Fatom_array + uintptr(atom)*unsafe.Sizeof(uintptr(0)))
	return s, at[lib.TJSString](s).F__ccgo4>>atomTypeBits == lib.EJS_ATOM_TYPE_STRING
}

// available is how many bytes the VM may still allocate.
func (c *Codec) available() uint64 {
	state := &at[lib.TJSRuntime](c.rt).Fmalloc_ctx.Fmalloc_state
	return state.Fmalloc_limit - min(state.Fmalloc_size, state.Fmalloc_limit)
}

// reserve raises the capacity of a new array; false if memory is exhausted.
func (h heap) reserve(array value, capacity uint32) bool {
	e := elementsOf(at[lib.TJSObject](address(array)))
	grown := lib.Xjs_realloc_rt(h.tls, h.rt, e.values, uint64(capacity)*valueSize)
	if grown != 0 {
		e.values, e.capacity = grown, capacity
	}
	return grown != 0
}

// push appends v to a new array and takes ownership of it, also on failure.
func (h heap) push(array, v value) bool {
	o := at[lib.TJSObject](address(array))
	e := elementsOf(o)
	if e.count == e.capacity && !h.reserve(array, e.capacity+e.capacity/2+1) {
		h.free(v)
		return false
	}
	*at[value](e.values + uintptr(uint64(e.count)*valueSize)) = v
	e.count++
	*at[value](o.Fprop) = tagged(lib.EJS_TAG_INT, uint64(e.count)) // the length
	return true
}

// fill gives a new, empty object a shared shape and takes ownership of the values of its
// properties. It changes nothing and returns false if it cannot.
func (c *Codec) fill(object value, shape uintptr, values []value) bool {
	o, s := at[lib.TJSObject](address(object)), at[lib.TJSShape](shape)
	if *references(o.Fshape) < 2 || s.Fis_hashed == 0 || int(s.Fprop_count) != len(values) {
		return false
	}
	if s.Fprop_size != at[lib.TJSShape](o.Fshape).Fprop_size {
		slots := lib.Xjs_malloc_rt(c.tls, c.rt, uint64(s.Fprop_size)*valueSize)
		if slots == 0 {
			return false
		}
		lib.Xjs_free_rt(c.tls, c.rt, o.Fprop)
		o.Fprop = slots
	}
	copy(unsafe.Slice(at[value](o.Fprop), len(values)), values)
	*references(o.Fshape)--
	*references(shape)++
	o.Fshape = shape
	return true
}
