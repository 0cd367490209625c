//go:build !amd64 && !arm64

package quickjs

import "modernc.org/quickjs"

// natives is unused on this architecture, whose values may have another layout.
type natives struct{}

// bindConversion returns general, which gives the same results more slowly.
func (m *machine) bindConversion(_ string, _ int, general quickjs.Value) quickjs.Value {
	_ = m.natives
	return general.Dup()
}
