package readings

import (
	"math"
	"strings"
	"testing"
)

func TestMarkers(t *testing.T) {
	t.Parallel()
	word, long, single, double := NumberType{Bits: 16}, NumberType{Bits: 64}, NumberType{Bits: 32, Float: true}, NumberType{Bits: 64, Float: true}
	for name, c := range map[string]struct {
		markers string
		of      NumberType
		bits    uint64
	}{
		"one pattern in every notation": {"0x8000 0X8000 32768 -32768 -0x8000 32768.0", word, 0x8000},
		"minus one":                     {"-1 65535 0xffff", word, 0xFFFF},
		"64 bits are exact":             {"0xFFFFFFFFFFFFFFFF 18446744073709551615 -1", long, math.MaxUint64},
		"smallest int64":                {"-9223372036854775808 0x8000000000000000", long, 1 << 63},
		"float by value":                {"-999.9", single, uint64(math.Float32bits(-999.9))},
		"float by bits":                 {"0x7F7FFFFF 3.4028235e38", single, uint64(math.Float32bits(math.MaxFloat32))},
		"double":                        {"-9999", double, math.Float64bits(-9999)},
	} {
		for text := range strings.FieldsSeq(c.markers) {
			m, err := ParseMarkers([]string{text})
			if err != nil || m.Check(c.of) != nil || m.Match(c.bits, c.of) != text || m.Match(c.bits-1, c.of) != "" {
				t.Errorf("%s: %s must match %#x and not its neighbor: %v", name, text, c.bits, err)
			}
		}
	}
	for text := range strings.FieldsSeq("65536 -32769 0x10000 -3276.8 18446744073709551616") {
		if m, err := ParseMarkers([]string{text}); err != nil || m.Check(word) == nil || m.Match(0, word) != "" {
			t.Errorf("%s must not fit 16 bits: %v", text, err)
		}
	}
	for _, text := range []string{"", "0x", "FFFF", "1,5", "NaN", "--1", "0x10000000000000000", "null"} {
		if _, err := ParseMarkers([]string{text}); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}
