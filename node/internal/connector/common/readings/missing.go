package readings

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"signalbox.internal/odb"
)

// maxMarkers limits the markers of one value.
const maxMarkers = 32

// NumberType is how a device stores a number. Signed and unsigned integers are not distinguished.
type NumberType struct {
	Bits  int
	Float bool
}

// Markers are the raw numbers with which a device reports that it has no value.
type Markers []marker

type marker struct {
	text      string
	negative  bool
	integer   bool
	hex       bool
	magnitude uint64 // of an integer
}

var (
	hexMarker     = regexp.MustCompile(`^[-+]?0[xX][\da-fA-F]{1,16}$`)
	decimalMarker = regexp.MustCompile(`^[-+]?\d+(\.\d+)?([eE][-+]?\d{1,3})?$`)
)

// ParseMarkers reads decimal and hexadecimal numbers.
func ParseMarkers(texts []string) (Markers, error) {
	if len(texts) > maxMarkers {
		return nil, fmt.Errorf("a value can have at most %d no-value markers", maxMarkers)
	}
	var all Markers
	for _, text := range texts {
		m := marker{text: text, negative: strings.HasPrefix(text, "-"), hex: hexMarker.MatchString(text)}
		digits, base := strings.TrimLeft(text, "+-"), 10
		if m.hex {
			digits, base = digits[2:], 16
		} else if !decimalMarker.MatchString(text) {
			return nil, fmt.Errorf("a no-value marker must be a number such as 0x8000, -1 or -999.9, got %.40q", text)
		} else if whole, fraction, _ := strings.Cut(digits, "."); strings.Trim(fraction, "0") == "" {
			digits = whole
		}
		var err error
		m.magnitude, err = strconv.ParseUint(digits, base, 64)
		m.integer = err == nil
		all = append(all, m)
	}
	return all, nil
}

// MarkersOf reads the setting readings.values.NAME.missing.
func MarkersOf(setting odb.JSON) (Markers, error) {
	if setting == "" {
		return nil, nil
	}
	var items []json.RawMessage
	if json.Unmarshal(setting.Raw(), &items) != nil {
		return nil, errors.New("must be a list of numbers, such as [0x8000, -1]")
	}
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i] = strings.Trim(string(item), `"`)
	}
	return ParseMarkers(texts)
}

// Markers returns the markers of a validated channel by name.
func (v Values) Markers() map[string]Markers {
	all := map[string]Markers{}
	for name, rules := range v {
		if markers, err := MarkersOf(rules.Missing); err == nil && len(markers) > 0 {
			all[name] = markers
		}
	}
	return all
}

// Check returns an error if a number of type t can never equal one of the markers.
func (all Markers) Check(t NumberType) error {
	for _, m := range all {
		if _, fits := m.pattern(t); fits {
			continue
		}
		kind := "an integer"
		if t.Float {
			kind = "a float"
		}
		return fmt.Errorf("the no-value marker %.40s does not fit %s of %d bits; give the raw number before scaling, or correct the type", m.text, kind, t.Bits)
	}
	return nil
}

// Match returns the marker that equals the number with the given bits, or "".
func (all Markers) Match(bits uint64, t NumberType) string {
	for _, m := range all {
		if pattern, fits := m.pattern(t); fits && pattern == bits&t.mask() {
			return m.text
		}
	}
	return ""
}

func (t NumberType) mask() uint64 { return math.MaxUint64 >> (64 - t.Bits) }

// pattern returns the marker's bits in type t. Manuals write one pattern as 0x8000, 32768 or -32768, so each of
// these matches regardless of the sign. Hexadecimal notation also gives the bits of a float.
func (m marker) pattern(t NumberType) (bits uint64, fits bool) {
	if t.Float && !m.hex {
		n, err := strconv.ParseFloat(m.text, t.Bits)
		if t.Bits == 32 {
			return uint64(math.Float32bits(float32(n))), err == nil
		}
		return math.Float64bits(n), err == nil
	}
	if m.negative {
		return -m.magnitude & t.mask(), m.integer && !t.Float && m.magnitude <= 1<<(t.Bits-1)
	}
	return m.magnitude, m.integer && m.magnitude <= t.mask()
}
