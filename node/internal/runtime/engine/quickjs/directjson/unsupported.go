//go:build !amd64 && !arm64

package directjson

import "modernc.org/quickjs"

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

// StringifyWithUndefined declines.
func (*Codec) StringifyWithUndefined(quickjs.Value) (text []byte, ok bool) { return nil, false }

// Accelerate does nothing.
func (*Codec) Accelerate() {}
