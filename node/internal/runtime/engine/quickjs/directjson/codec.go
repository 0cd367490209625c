//go:build amd64 || arm64

package directjson

import (
	"reflect"
	"runtime/debug"
	"slices"
	"sync"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/libquickjs"
	"modernc.org/quickjs"
)

// maxDepth is the deepest nesting that is converted. It also ends the traversal of a cycle.
const maxDepth = 200

// verified lists the module versions whose memory layout layout.go describes.
const (
	verifiedEngine  = "modernc.org/libquickjs v0.14.0"
	verifiedWrapper = "modernc.org/quickjs v0.27.0"
)

// supported is false in a binary that was built with other versions than the verified ones.
var supported = sync.OnceValue(func() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && !slices.ContainsFunc(info.Deps, func(m *debug.Module) bool {
		if m.Path != "modernc.org/libquickjs" && m.Path != "modernc.org/quickjs" {
			return false
		}
		version := m.Path + " " + m.Version
		return m.Replace != nil || version != verifiedEngine && version != verifiedWrapper
	})
})

// Codec converts the values of one VM. Only the goroutine that runs the VM may use it.
type Codec struct {
	heap
	vm     *quickjs.VM // nil: every conversion is declined
	shapes shapes
	values []value  // members of the objects that are being parsed
	units  []uint16 // scratch space for a string
	text   []byte   // scratch space for Stringify
}

// heap allocates and frees the values of one VM.
type heap struct {
	tls     *libc.TLS
	ctx, rt uintptr
}

func heapOf(tls *libc.TLS, ctx uintptr) heap { return heap{tls, ctx, at[lib.TJSContext](ctx).Frt} }

// wrapped has the layout of [quickjs.Value].
type wrapped struct {
	vm *quickjs.VM
	v  value
}

// New returns the codec of a VM. Close it before the VM.
func New(vm *quickjs.VM) *Codec {
	if !supported() {
		return &Codec{}
	}
	fields := reflect.ValueOf(vm).Elem()
	runtime := fields.FieldByName("runtime").Elem()
	return &Codec{vm: vm, heap: heapOf((*libc.TLS)(runtime.FieldByName("tls").UnsafePointer()), uintptr(fields.FieldByName("cContext").Uint()))}
}

// Close frees the values that the codec caches in the VM.
func (c *Codec) Close() { c.forgetShapes() }

func (c *Codec) wrap(v value) quickjs.Value {
	return *(*quickjs.Value)(unsafe.Pointer(&wrapped{vm: c.vm, v: v}))
}

func unwrap(v quickjs.Value) value { return (*wrapped)(unsafe.Pointer(&v)).v }

func (h heap) free(v value) { lib.XFreeValue(h.tls, h.ctx, v) }

// dropException discards the out-of-memory error that a failed engine function has thrown.
func (h heap) dropException() { h.free(lib.XJS_GetException(h.tls, h.ctx)) }
