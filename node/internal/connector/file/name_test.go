package file

import (
	"strings"
	"testing"
	"unicode/utf8"

	"signalbox.internal/build/testkit"
)

// Any name survives encoding, and the names derived from it fit the file system.
func TestNames(t *testing.T) {
	t.Parallel()
	random := testkit.Rand(t)
	pieces := []string{"a", ".", "%", "FC", "2F", "\xfc", "\xef", "\xbf", "\xbd", "\uFFFD", "\uFFFD%", "ü", "😀"}
	for range 300 {
		raw, size := "", []int{6, 240, 252}[random.IntN(3)]
		for len(raw) < size {
			raw += pieces[random.IntN(len(pieces))]
		}
		name := EncodeName(raw)
		if !utf8.ValidString(name) || DecodeName(name) != raw {
			t.Fatalf("%q is encoded as %q and decoded as %q", raw, name, DecodeName(name))
		}
		for _, derived := range []string{stamped(name), reasonName(name), reasonName(stamped(name))} {
			if len(DecodeName(derived)) > maxName || EncodeName(DecodeName(derived)) != derived {
				t.Fatalf("%q gives %q, which is too long or is listed under another name", raw, derived)
			}
		}
	}
	long := strings.Repeat("m", 250)
	if reasonName(long+"1") == reasonName(long+"2") {
		t.Error("two long names share an error record")
	}
	for _, name := range []string{"Müller.csv", "M%FCller.csv", "\uFFFDBER.csv", "a\uFFFD%2Fb"} {
		if EncodeName(name) != name || DecodeName(name) != name {
			t.Errorf("the valid name %q is changed", name)
		}
	}
}
