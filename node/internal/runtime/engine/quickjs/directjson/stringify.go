//go:build amd64 || arm64

package directjson

import (
	"bytes"
	"cmp"
	"math"
	"math/bits"
	"slices"
	"strconv"
	"unsafe"

	lib "modernc.org/libquickjs"
	"modernc.org/quickjs"
)

const (
	// maxWork bounds the bytes written plus the properties visited. Stringify cannot be
	// interrupted, and shared references can make a small value arbitrarily long.
	maxWork = 16 << 20
	// maxScratch is the largest buffer that is retained between conversions.
	maxScratch = 256 << 10
)

// Stringify returns what JSON.stringify makes of v, or null for undefined. It runs no script.
// It declines:
//
//   - values other than plain objects, dense arrays, strings, numbers, booleans, null and undefined;
//   - toJSON, enumerable getters, lone surrogates and extreme powers of two;
//   - keys that consist of digits, unless they are integers below 2³¹ without a leading zero;
//   - nesting deeper than 200 levels, and text longer than 16 MiB or than the VM's free memory.
func (c *Codec) Stringify(v quickjs.Value) (text []byte, ok bool) { return c.stringify(v, false) }

// StringifyWithUndefined is like [Codec.Stringify], but writes undefined as that word, also in an object.
func (c *Codec) StringifyWithUndefined(v quickjs.Value) (text []byte, ok bool) {
	return c.stringify(v, true)
}

func (c *Codec) stringify(v quickjs.Value, withUndefined bool) (text []byte, ok bool) {
	if c.vm == nil {
		return nil, false
	}
	w := writer{Codec: c, out: c.text[:0], limit: int(min(c.available(), maxWork)), withUndefined: withUndefined}
	ok = w.value(unwrap(v), 0) && len(w.out) <= w.limit
	if cap(w.out) > maxScratch {
		return w.out, ok
	}
	c.text = w.out
	if !ok {
		return nil, false
	}
	return bytes.Clone(w.out), true
}

// writer serializes one value.
type writer struct {
	*Codec
	out   []byte
	limit int        // of len(out); reduced by work that writes nothing
	plain [2]uintptr // the prototypes of objects and of arrays that were last found to have no toJSON

	withUndefined bool
}

func (w *writer) value(v value, depth int) bool {
	if len(w.out) > w.limit {
		return false
	}
	switch int32(v.Ftag) {
	case lib.EJS_TAG_STRING, lib.EJS_TAG_STRING_ROPE:
		w.out = append(w.out, '"')
		ok := w.content(v)
		w.out = append(w.out, '"')
		return ok
	case lib.EJS_TAG_INT:
		w.out = strconv.AppendInt(w.out, int64(int32(v.Fu.Fuint641)), 10)
	case lib.EJS_TAG_FLOAT64:
		f := math.Float64frombits(v.Fu.Fuint641)
		if math.IsNaN(f) || math.IsInf(f, 0) { // the SDK relies on this to skip its own search for them
			return false
		}
		w.out = appendFloat(w.out, f)
		return !extremePowerOfTwo(f)
	case lib.EJS_TAG_BOOL:
		w.out = strconv.AppendBool(w.out, uint32(v.Fu.Fuint641) != 0)
	case lib.EJS_TAG_NULL, lib.EJS_TAG_UNDEFINED:
		word := "null"
		if w.withUndefined && int32(v.Ftag) == lib.EJS_TAG_UNDEFINED {
			word = "undefined"
		}
		w.out = append(w.out, word...)
	case lib.EJS_TAG_OBJECT:
		o := at[lib.TJSObject](address(v))
		if o.Fclass_id == lib.EJS_CLASS_ARRAY {
			return depth < maxDepth && w.withoutToJSON(o, &w.plain[1]) && w.array(o, depth+1)
		}
		return o.Fclass_id == lib.EJS_CLASS_OBJECT && depth < maxDepth && w.withoutToJSON(o, &w.plain[0]) && w.object(o, depth+1)
	default:
		return false
	}
	return true
}

// content writes a string, or the unflattened result of a concatenation, without quotes.
func (w *writer) content(v value) bool {
	if v.Ftag == lib.EJS_TAG_STRING_ROPE {
		rope := at[lib.TJSStringRope](address(v))
		return w.content(rope.Fleft) && w.content(rope.Fright)
	}
	return w.characters(address(v))
}

func (w *writer) characters(s uintptr) (ok bool) {
	narrow, wide := characters(s)
	if len(w.out)+len(narrow)+len(wide) > w.limit {
		return false
	}
	if wide != nil {
		w.out, ok = appendCharacters(w.out, wide, w.limit)
		return ok
	}
	n := plainEnd(narrow, 0)
	w.out = append(w.out, narrow[:n]...)
	if n == len(narrow) {
		return true
	}
	w.out, ok = appendCharacters(w.out, narrow[n:], w.limit)
	return ok
}

// withoutToJSON reports whether o inherits no toJSON. known caches the last such prototype.
func (w *writer) withoutToJSON(o *lib.TJSObject, known *uintptr) bool {
	first := at[lib.TJSShape](o.Fshape).Fproto
	if first == *known {
		return true
	}
	for next := first; next != 0; {
		prototype := at[lib.TJSObject](next)
		if prototype.Fclass_id != lib.EJS_CLASS_OBJECT && prototype.Fclass_id != lib.EJS_CLASS_ARRAY {
			return false
		}
		keys := properties(prototype.Fshape)
		w.limit -= 1 + len(keys)/8
		if slices.ContainsFunc(keys, func(p lib.TJSShapeProperty) bool { return p.Fatom == lib.EJS_ATOM_toJSON }) {
			return false
		}
		next = at[lib.TJSShape](prototype.Fshape).Fproto
	}
	*known = first
	return true
}

func (w *writer) array(o *lib.TJSObject, depth int) bool {
	e, length := elementsOf(o), *at[value](o.Fprop)
	dense := o.F__ccgo16&fastArrayBit != 0 && length.Ftag == lib.EJS_TAG_INT && uint32(length.Fu.Fuint641) == e.count
	if !dense || at[lib.TJSShape](o.Fshape).Fprop_count != 1 {
		return false
	}
	w.out = append(w.out, '[')
	for i, v := range unsafe.Slice(at[value](e.values), e.count) {
		if i > 0 {
			w.out = append(w.out, ',')
		}
		if !w.value(v, depth) {
			return false
		}
	}
	w.out = append(w.out, ']')
	return true
}

func (w *writer) object(o *lib.TJSObject, depth int) bool {
	keys := properties(o.Fshape)
	values := unsafe.Slice(at[value](o.Fprop), len(keys))
	order := w.listingOrder(keys)
	w.out = append(w.out, '{')
	start := len(w.out)
	for i := range keys {
		if order != nil {
			i = order[i]
		}
		p := keys[i]
		if p.Fatom == lib.EJS_ATOM_toJSON {
			return false
		}
		flags := p.F__ccgo0 >> flagBits
		name, isListed := uintptr(0), p.Fatom != 0 && flags&lib.MJS_PROP_ENUMERABLE != 0
		if isListed && p.Fatom&integerAtom == 0 {
			name, isListed = w.atomString(p.Fatom)
		}
		if isListed && flags&lib.MJS_PROP_TMASK != 0 {
			return false
		}
		if !isListed || values[i].Ftag == lib.EJS_TAG_UNDEFINED && !w.withUndefined {
			w.limit--
			continue
		}
		if len(w.out) > start {
			w.out = append(w.out, ',')
		}
		if name == 0 {
			w.integerKey(p.Fatom)
		} else if !w.key(name) {
			return false
		}
		if !w.value(values[i], depth) {
			return false
		}
	}
	w.out = append(w.out, '}')
	return true
}

// rank orders keys as JavaScript lists them: integers first, ascending, and then the others, which have equal ranks.
func rank(p lib.TJSShapeProperty) uint32 { return min(p.Fatom^integerAtom, integerAtom) }

// listingOrder returns the indexes of the keys by their rank, or nil if they have that order.
func (w *writer) listingOrder(keys []lib.TJSShapeProperty) []int {
	i := 1
	for i < len(keys) && rank(keys[i-1]) <= rank(keys[i]) {
		i++
	}
	if i >= len(keys) {
		return nil
	}
	order := make([]int, len(keys))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Or(cmp.Compare(rank(keys[a]), rank(keys[b])), a-b) })
	w.limit -= len(keys) * bits.Len(uint(len(keys)))
	return order
}

func (w *writer) integerKey(atom lib.TJSAtom) {
	w.out = strconv.AppendUint(append(w.out, '"'), uint64(atom&^integerAtom), 10)
	w.out = append(w.out, '"', ':')
}

// key declines a key of digits, because JavaScript lists some that are too large for an integer atom as integers.
func (w *writer) key(name uintptr) bool {
	w.out = append(w.out, '"')
	start := len(w.out)
	if !w.characters(name) {
		return false
	}
	text := w.out[start:]
	w.out = append(w.out, '"', ':')
	return len(text) == 0 || slices.ContainsFunc(text, func(b byte) bool { return b-'0' > 9 })
}
