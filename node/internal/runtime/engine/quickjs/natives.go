//go:build amd64 || arm64

package quickjs

import (
	"math"
	"reflect"
	"strconv"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/libquickjs"
	"modernc.org/quickjs"

	"signalbox.internal/node/internal/payload/convert"
)

// natives makes conversions callable like the engine's built-in functions. A call through the wrapper's RegisterFunc
// uses reflection, and would cost several times as much as the conversion.
type natives struct {
	conversions *conversions
	args        convert.Arguments // reused by each call
	// entry is referenced here because the collector does not see the engine's pointer to it.
	entry func(tls *libc.TLS, ctx uintptr, this lib.TJSValue, argc int32, argv uintptr, number int32, data uintptr) lib.TJSValue
}

// nativeData is what the engine stores with each function.
type nativeData struct {
	// general is the script's function for objects, errors and long numbers. It calls [conversions.call].
	general lib.TJSValue
	// arity limits the arguments that are read, because map passes further ones.
	arity lib.TJSValue
}

const (
	// maxNativeText bounds the copies of arguments that a call holds outside the memory limit of the VM.
	maxNativeText = 64 << 10
	// maxFloatText is the length up to which a float holds each number exactly.
	maxFloatText = 15
)

// bindConversion returns a native function for a spec, or else general.
func (m *machine) bindConversion(spec string, arity int, general quickjs.Value) quickjs.Value {
	_, number, err := m.conversions.find(spec)
	tls, ctx, ok := contextOf(m.vm)
	if err != nil || number < 0 || !ok {
		return general.Dup()
	}
	n := &m.natives
	if n.entry == nil {
		n.conversions, n.entry = &m.conversions, n.call
	}
	const size, count = int(unsafe.Sizeof(nativeData{})), 2
	data := tls.Alloc(size)
	defer tls.Free(size)
	*pointer[nativeData](data) = nativeData{general: rawOf(general), arity: rawOf(m.vm.NewInt(arity))}
	// Translated C takes a function pointer as the word of a Go func value.
	function := rawValue{m.vm, lib.XJS_NewCFunctionData(tls, ctx, *(*uintptr)(unsafe.Pointer(&n.entry)), 0, int32(number), count, data)}
	return *(*quickjs.Value)(unsafe.Pointer(&function)) // an exception if memory is exhausted
}

// contextOf returns the thread-local storage and the JSContext of a VM. trackRejections has checked its runtime.
func contextOf(vm *quickjs.VM) (*libc.TLS, uintptr, bool) {
	fields := reflect.ValueOf(vm).Elem()
	tls, ctx := fields.FieldByName("runtime").Elem().FieldByName("tls"), fields.FieldByName("cContext")
	if !tls.IsValid() || tls.Type() != reflect.TypeFor[*libc.TLS]() || ctx.Kind() != reflect.Uintptr {
		return nil, 0, false
	}
	return (*libc.TLS)(tls.UnsafePointer()), uintptr(ctx.Uint()), true
}

func rawOf(v quickjs.Value) lib.TJSValue { return (*rawValue)(unsafe.Pointer(&v)).v }

// pointer refers to the engine's memory, which is outside the Go heap.
func pointer[T any](address uintptr) *T { return (*T)(unsafe.Add(nil, address)) }

func immediate(tag int64, bits uint64) lib.TJSValue {
	return lib.TJSValue{Fu: lib.TJSValueUnion{Fuint641: bits}, Ftag: tag}
}

// call runs a conversion. Conversions have no effect, so general can repeat what this function does not finish.
func (n *natives) call(tls *libc.TLS, ctx uintptr, this lib.TJSValue, argc int32, argv uintptr, number int32, data uintptr) lib.TJSValue { //nolint:revive // the signature of JSCFunctionData
	own := pointer[nativeData](data)
	values := unsafe.Slice(pointer[lib.TJSValue](argv), min(argc, int32(own.arity.Fu.Fuint641)))
	if result, ok := n.convert(tls, ctx, n.conversions.functions[number], values); ok {
		return result
	}
	return lib.XJS_Call(tls, ctx, own.general, this, argc, argv)
}

func (n *natives) convert(tls *libc.TLS, ctx uintptr, function convert.Function, values []lib.TJSValue) (lib.TJSValue, bool) {
	n.args = n.args[:0]
	for _, value := range values {
		arg, ok := argumentOf(tls, ctx, value)
		if !ok {
			return lib.TJSValue{}, false
		}
		n.args = append(n.args, arg)
	}
	result, err := function(n.args)
	switch {
	case err != nil:
		return lib.TJSValue{}, false
	case result.Kind == convert.Text && len(values) > 0 && result == n.args[0]:
		return lib.XDupValue(tls, ctx, values[0]), true
	}
	return resultOf(tls, ctx, result)
}

// argumentOf reads a primitive value.
func argumentOf(tls *libc.TLS, ctx uintptr, value lib.TJSValue) (convert.Value, bool) {
	kind := convert.Literal
	switch value.Ftag {
	case lib.EJS_TAG_UNDEFINED, lib.EJS_TAG_NULL:
		return convert.Value{}, true
	case lib.EJS_TAG_STRING, lib.EJS_TAG_STRING_ROPE:
		kind = convert.Text
	case lib.EJS_TAG_INT, lib.EJS_TAG_FLOAT64, lib.EJS_TAG_BOOL:
	default:
		return convert.Value{}, false
	}
	const size = int(unsafe.Sizeof(libc.Tsize_t(0)))
	length := tls.Alloc(size)
	defer tls.Free(size)
	bytes := lib.XJS_ToCStringLen2(tls, ctx, length, value, 0)
	if bytes == 0 {
		lib.XFreeValue(tls, ctx, lib.XJS_GetException(tls, ctx)) // memory is exhausted, which general reports
		return convert.Value{}, false
	}
	defer lib.XJS_FreeCString(tls, ctx, bytes)
	if *pointer[libc.Tsize_t](length) > maxNativeText {
		return convert.Value{}, false
	}
	return convert.Value{Kind: kind, Text: string(unsafe.Slice(pointer[byte](bytes), *pointer[libc.Tsize_t](length)))}, true
}

// resultOf returns a value that the caller owns, or an exception if memory is exhausted.
func resultOf(tls *libc.TLS, ctx uintptr, result convert.Value) (lib.TJSValue, bool) {
	switch result.Kind {
	case convert.Text:
		size := len(result.Text) + 1
		bytes := tls.Alloc(size)
		defer tls.Free(size)
		copy(unsafe.Slice(pointer[byte](bytes), size), result.Text)
		return lib.XJS_NewStringLen(tls, ctx, bytes, libc.Tsize_t(len(result.Text))), true
	case convert.Literal:
		return literalOf(result.Text)
	case convert.Null:
		return immediate(lib.EJS_TAG_NULL, 0), true
	default:
		return immediate(lib.EJS_TAG_UNDEFINED, 0), true
	}
}

func literalOf(text string) (lib.TJSValue, bool) {
	switch text {
	case "true":
		return immediate(lib.EJS_TAG_BOOL, 1), true
	case "false":
		return immediate(lib.EJS_TAG_BOOL, 0), true
	}
	f, err := strconv.ParseFloat(text, 64)
	if integer := int32(f); float64(integer) == f {
		return immediate(lib.EJS_TAG_INT, uint64(uint32(integer))), err == nil && len(text) <= maxFloatText
	}
	return immediate(lib.EJS_TAG_FLOAT64, math.Float64bits(f)), err == nil && len(text) <= maxFloatText
}
