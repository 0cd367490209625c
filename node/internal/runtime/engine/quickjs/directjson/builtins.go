//go:build amd64 || arm64

package directjson

import (
	"unicode/utf8"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/libquickjs"
)

// The signatures of built-in functions. Those that share an implementation differ in magic.
type (
	builtin      = func(tls *libc.TLS, ctx uintptr, this value, argc int32, argv uintptr) value
	magicBuiltin = func(tls *libc.TLS, ctx uintptr, this value, argc int32, argv uintptr, magic int32) value
)

// Accelerate adds fast paths for plain data to the built-in functions that dominate the mapping
// of records. All other arguments reach the engine's implementation. Call it once, before the VM
// runs any script.
func (c *Codec) Accelerate() {
	if c.vm == nil {
		return
	}
	context := at[lib.TJSContext](c.ctx)
	c.defaultSpecies = c.speciesGetter()
	intercept(c, context.Fglobal_obj, "Number", c.fastNumber)
	intercept(c, context.Fglobal_obj, "parseFloat", c.fastNumber)
	intercept(c, c.prototype(lib.EJS_CLASS_STRING), "toUpperCase", c.fastCase)
	intercept(c, c.prototype(lib.EJS_CLASS_STRING), "toLowerCase", c.fastCase)
	intercept(c, c.prototype(lib.EJS_CLASS_ARRAY), "map", c.fastMap)
}

// intercept wraps the implementation of a built-in function. The function object stays the same,
// and with it its properties and its frame in stack traces.
func intercept[F builtin | magicBuiltin](c *Codec, owner value, name string, wrap func(F) F) {
	text := c.tls.Alloc(len(name) + 1)
	defer c.tls.Free(len(name) + 1)
	copy(unsafe.Slice(at[byte](text), len(name)+1), name+"\x00")
	function := lib.XJS_GetPropertyStr(c.tls, c.ctx, owner, text)
	defer c.free(function)
	if o := objectOf(function, lib.EJS_CLASS_C_FUNCTION); o != nil {
		code := &nativeOf(o).code
		wrapper := wrap(*(*F)(unsafe.Pointer(code)))
		c.wrappers = append(c.wrappers, wrapper)
		*code = *(*uintptr)(unsafe.Pointer(&wrapper))
	}
}

// fastNumber converts short strings that are JSON numbers. The engine pads argv to one argument,
// and passes new.target as this.
func (c *Codec) fastNumber(original builtin) builtin {
	return func(tls *libc.TLS, ctx uintptr, this value, argc int32, argv uintptr) value {
		p := parser{Codec: c, data: latin1(*at[value](argv))}
		if this.Ftag == lib.EJS_TAG_UNDEFINED && len(p.data) <= exactDigits {
			if n, ok := p.number(); ok && p.at == len(p.data) {
				return n
			}
		}
		return original(tls, ctx, this, argc, argv)
	}
}

// fastCase changes the case of ASCII strings.
func (c *Codec) fastCase(original magicBuiltin) magicBuiltin {
	return func(tls *libc.TLS, ctx uintptr, this value, argc int32, argv uintptr, toLower int32) value {
		first := byte('a')
		if toLower != 0 {
			first = 'A'
		}
		if s := c.flipCase(latin1(this), first); s != 0 {
			return tagged(lib.EJS_TAG_STRING, uint64(s))
		}
		return original(tls, ctx, this, argc, argv, toLower)
	}
}

// flipCase returns a copy of text in which the 26 letters from first have the other case. It
// returns 0 if text is empty or not ASCII, or if memory is exhausted.
func (c *Codec) flipCase(text []byte, first byte) uintptr {
	all := byte(0)
	for _, b := range text {
		all |= b
	}
	if len(text) == 0 || all >= utf8.RuneSelf {
		return 0
	}
	s := c.allocString(len(text), false)
	if s == 0 {
		return 0
	}
	out, _ := characters(s)
	for i, b := range text {
		if b-first < 26 {
			b ^= 'a' - 'A'
		}
		out[i] = b
	}
	return s
}
