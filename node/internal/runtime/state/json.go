package state

import (
	"bytes"
	"encoding/json"

	"signalbox.internal/node/library/number"
	"signalbox.internal/node/library/ordered"
)

// compacted returns JSON without the white space between its parts.
func compacted(text []byte) []byte {
	var b bytes.Buffer
	if json.Compact(&b, text) != nil {
		return bytes.TrimSpace(text)
	}
	return b.Bytes()
}

// sameJSON reports whether two texts are the same value, however it is written.
func sameJSON(a, b []byte) bool {
	if bytes.Equal(a, b) {
		return true
	}
	x, xerr := ordered.Decode(a)
	y, yerr := ordered.Decode(b)
	return xerr == nil && yerr == nil && sameValue(x, y)
}

func sameValue(a, b any) bool {
	switch x := a.(type) {
	case *ordered.Object:
		y, ok := b.(*ordered.Object)
		if !ok || x.Len() != y.Len() {
			return false
		}
		for key, value := range x.All() {
			if other, there := y.Get(key); !there || !sameValue(value, other) {
				return false
			}
		}
		return true
	case []any:
		y, ok := b.([]any)
		if !ok || len(x) != len(y) {
			return false
		}
		for i := range x {
			if !sameValue(x[i], y[i]) {
				return false
			}
		}
		return true
	case json.Number:
		y, ok := b.(json.Number)
		return ok && number.Same(x.String(), y.String())
	}
	return a == b
}
