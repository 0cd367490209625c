//go:build amd64 || arm64

package directjson

import (
	"strconv"
	"unicode/utf8"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/libquickjs"
	"modernc.org/quickjs"

	"signalbox.internal/node/internal/runtime/pipeline/convert"
)

const (
	// maxArgument bounds the copies of arguments that a call holds outside the memory limit of the VM.
	maxArgument = 64 << 10
	// maxFloatText is the length up to which a float holds each number exactly.
	maxFloatText = 15
)

// conversions are callable like the engine's built-in functions. A call through the wrapper's RegisterFunc uses
// reflection, and would cost several times as much as the conversion.
type conversions struct {
	functions []convert.Function // by number
	args      convert.Arguments  // reused by each call
	// entry is referenced here because the collector does not see the engine's pointer to it.
	entry func(tls *libc.TLS, ctx uintptr, this value, argc int32, argv uintptr, number int32, data uintptr) value
}

// conversionData is what the engine stores with each function.
type conversionData struct {
	// general is the script's function for objects, errors and long numbers.
	general value
	// arity limits the arguments that are read, because map passes further ones.
	arity value
}

// Conversion returns a native function, or an exception if memory is exhausted. It calls general for anything but
// primitive values that are valid. The number identifies the function within the VM.
func (c *Codec) Conversion(number uint16, function convert.Function, arity int, general quickjs.Value) quickjs.Value {
	if c.vm == nil {
		return general.Dup()
	}
	all := &c.conversions
	if all.entry == nil {
		all.entry = c.callConversion
	}
	if missing := int(number) + 1 - len(all.functions); missing > 0 {
		all.functions = append(all.functions, make([]convert.Function, missing)...)
	}
	all.functions[number] = function
	const size, count = int(unsafe.Sizeof(conversionData{})), 2
	data := c.tls.Alloc(size)
	defer c.tls.Free(size)
	*at[conversionData](data) = conversionData{general: unwrap(general), arity: tagged(lib.EJS_TAG_INT, uint64(arity))}
	return c.wrap(lib.XJS_NewCFunctionData(c.tls, c.ctx, all.entryAddress(), 0, int32(number), count, data))
}

// entryAddress is entry as translated C takes a function pointer: the word of the Go func value.
func (c *conversions) entryAddress() uintptr { return *(*uintptr)(unsafe.Pointer(&c.entry)) }

// conversionOf returns the conversion that a function of [Codec.Conversion] runs; nil for other values.
func (c *Codec) conversionOf(f value) (function convert.Function, arity int) {
	if !hasClass(f, lib.EJS_CLASS_C_FUNCTION_DATA) {
		return nil, 0
	}
	record, data := functionData(f)
	if record.Ffunc1 != c.conversions.entryAddress() {
		return nil, 0
	}
	return c.conversions.functions[record.Fmagic], int(at[conversionData](data).arity.Fu.Fuint641)
}

// callConversion runs a conversion. It has no effect, so general can repeat what this function does not finish.
func (c *Codec) callConversion(tls *libc.TLS, ctx uintptr, this value, argc int32, argv uintptr, number int32, data uintptr) value { //nolint:revive // the engine defines the signature
	own := at[conversionData](data)
	values := unsafe.Slice(at[value](argv), min(argc, int32(own.arity.Fu.Fuint641)))
	if result, ok := c.convert(c.conversions.functions[number], values); ok {
		return result
	}
	return lib.XJS_Call(tls, ctx, own.general, this, argc, argv)
}

func (c *Codec) convert(function convert.Function, values []value) (value, bool) {
	args := c.conversions.args[:0]
	for _, v := range values {
		arg, ok := c.argumentOf(v)
		if !ok {
			return value{}, false
		}
		args = append(args, arg)
	}
	c.conversions.args = args
	result, err := function(args)
	switch {
	case err != nil:
		return value{}, false
	case result.Kind == convert.Text && len(values) > 0 && result == args[0]:
		return retained(values[0]), true
	}
	return c.resultOf(result)
}

// argumentOf reads a primitive value.
func (h heap) argumentOf(v value) (convert.Value, bool) {
	kind := convert.Literal
	switch v.Ftag {
	case lib.EJS_TAG_UNDEFINED, lib.EJS_TAG_NULL:
		return convert.Value{}, true
	case lib.EJS_TAG_STRING, lib.EJS_TAG_STRING_ROPE:
		kind = convert.Text
	case lib.EJS_TAG_INT, lib.EJS_TAG_FLOAT64, lib.EJS_TAG_BOOL:
	default:
		return convert.Value{}, false
	}
	text, ok := h.textOf(v, maxArgument)
	return convert.Value{Kind: kind, Text: text}, ok
}

// resultOf returns a value that the caller owns, or an exception if memory is exhausted.
func (h heap) resultOf(result convert.Value) (value, bool) {
	switch result.Kind {
	case convert.Text:
		return h.newString(result.Text), true
	case convert.Literal:
		return literalOf(result.Text)
	case convert.Null:
		return tagged(lib.EJS_TAG_NULL, 0), true
	default:
		return undefined(), true
	}
}

func literalOf(text string) (value, bool) {
	if text == "true" || text == "false" {
		return boolean(text == "true"), true
	}
	f, err := strconv.ParseFloat(text, 64)
	if f == 0 {
		f = 0 // removes the sign
	}
	return number(f), err == nil && len(text) <= maxFloatText
}

func isASCII[T string | []byte](text T) bool {
	for i := range len(text) {
		if text[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// textOf returns the text of a primitive value in WTF-8; false if it is longer than limit, or memory is exhausted.
func (h heap) textOf(v value, limit int) (string, bool) {
	if text := latin1(v); len(text) > 0 && len(text) <= limit && isASCII(text) {
		return string(text), true
	}
	const size = int(unsafe.Sizeof(libc.Tsize_t(0)))
	length := h.tls.Alloc(size)
	defer h.tls.Free(size)
	bytes := lib.XJS_ToCStringLen2(h.tls, h.ctx, length, v, 0)
	if bytes == 0 {
		h.dropException()
		return "", false
	}
	defer lib.XJS_FreeCString(h.tls, h.ctx, bytes)
	n := int(*at[libc.Tsize_t](length))
	if n > limit {
		return "", false
	}
	return string(unsafe.Slice(at[byte](bytes), n)), true
}

// newString returns text in WTF-8 as a string, or an exception if memory is exhausted.
func (h heap) newString(text string) value {
	if text != "" && isASCII(text) {
		if s := h.allocString(len(text), false); s != 0 {
			content, _ := characters(s)
			copy(content, text)
			return tagged(lib.EJS_TAG_STRING, uint64(s))
		}
	}
	size := len(text) + 1
	bytes := h.tls.Alloc(size)
	defer h.tls.Free(size)
	copy(unsafe.Slice(at[byte](bytes), size), text)
	return lib.XJS_NewStringLen(h.tls, h.ctx, bytes, libc.Tsize_t(len(text)))
}
