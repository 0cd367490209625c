//go:build !amd64 && !arm64

package directjson

import (
	"modernc.org/quickjs"

	"signalbox.internal/node/internal/runtime/pipeline/convert"
)

// Codec declines every conversion on this architecture.
type Codec struct{}

// New returns a codec that declines every conversion.
func New(*quickjs.VM) *Codec { return &Codec{} }

// Close does nothing.
func (*Codec) Close() {}

// Parse declines.
func (*Codec) Parse([]byte) (list quickjs.Value, ok bool) { return quickjs.UndefinedValue, false }

// Stringify declines.
func (*Codec) Stringify(quickjs.Value) (text []byte, ok bool) { return nil, false }

// ParseExact declines.
func (*Codec) ParseExact([]byte) (quickjs.Value, bool) { return quickjs.UndefinedValue, false }

// Conversion returns general, which gives the same results more slowly.
func (*Codec) Conversion(_ uint16, _ convert.Function, _ int, general quickjs.Value) quickjs.Value {
	return general.Dup()
}

// Evaluate declines.
func (*Codec) Evaluate(_, _ quickjs.Value, _ string) quickjs.Value { return quickjs.UndefinedValue }

// Accelerate does nothing.
func (*Codec) Accelerate() {}
