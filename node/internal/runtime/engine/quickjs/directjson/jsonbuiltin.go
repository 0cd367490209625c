//go:build amd64 || arm64

package directjson

import (
	"math"
	"sync"
	"unicode/utf16"

	"modernc.org/libc"
	lib "modernc.org/libquickjs"
)

// maxBuiltInText bounds the work that is wasted on a value that the engine must then serialize itself.
const maxBuiltInText = 1 << 20

// builtInBuffers is shared by all VMs, because a built-in function cannot reach its VM's codec.
var builtInBuffers = sync.Pool{New: func() any { return new([]byte) }}

// stringify is JSON.stringify, with a fast path for a single object that [Codec.Stringify] accepts.
func stringify(tls *libc.TLS, ctx uintptr, this value, argc int32, argv uintptr) value {
	if argc == 1 && at[value](argv).Ftag == lib.EJS_TAG_OBJECT {
		if text, ok := heapOf(tls, ctx).serialize(*at[value](argv)); ok {
			return text
		}
	}
	return general.stringify(tls, ctx, this, argc, argv)
}

// serialize returns the JSON of a value as a string of the VM.
func (h heap) serialize(v value) (value, bool) {
	buffer := builtInBuffers.Get().(*[]byte) //nolint:errcheck // the pool holds nothing else
	defer builtInBuffers.Put(buffer)
	w := writer{Codec: &Codec{heap: h}, out: (*buffer)[:0], limit: maxBuiltInText}
	ok := w.value(v, 0) && len(w.out) <= w.limit
	*buffer = w.out
	if !ok {
		return value{}, false
	}
	return h.fromUTF8(w.out)
}

// fromUTF8 returns a string with a valid text; false if memory is exhausted.
func (h heap) fromUTF8(text []byte) (value, bool) {
	length, all := 0, rune(0)
	for _, r := range string(text) {
		length += utf16.RuneLen(r)
		all |= r
	}
	s := h.allocString(length, all > math.MaxUint8)
	if s == 0 {
		return value{}, false
	}
	switch narrow, wide := characters(s); {
	case length == len(text):
		copy(narrow, text)
	case wide != nil:
		wide = wide[:0]
		for _, r := range string(text) {
			wide = utf16.AppendRune(wide, r)
		}
	default:
		narrow = narrow[:0]
		for _, r := range string(text) {
			narrow = append(narrow, byte(r))
		}
	}
	return tagged(lib.EJS_TAG_STRING, uint64(s)), true
}
