package readings

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/big"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var readingsValueUnknown = message.Template{Code: "readings_value_unknown", Text: "the channel reads no value named {name}; correct the name or remove the entry"}

// Values applies a channel's readings.values. It calculates with the decimal form of each number,
// so 217 × 0.1 is 21.7. A value is anything that can be encoded as JSON.
type Values map[string]odb.ValueRules

// ValidateValues requires that readings.values has only names that the channel reads, and valid markers.
func ValidateValues(f *odb.Faults, spec *odb.ChannelSpec, names map[string]string) {
	for _, name := range slices.Sorted(maps.Keys(spec.Readings.Values)) {
		if _, ok := names[name]; !ok {
			f.Report(ValuePointer(name), readingsValueUnknown.New("name", strconv.Quote(name)))
		}
		if _, err := MarkersOf(spec.Readings.Values[name].Missing); err != nil {
			f.Report(ValuePointer(name)+"/missing", message.Of(err))
		}
	}
}

// ValuePointer returns the JSON pointer of a value's rules in a channel.
func ValuePointer(name string) string {
	return "/readings/values/" + strings.NewReplacer("~", "~0", "/", "~1").Replace(name)
}

// Units returns the units by name, or nil if there are none.
func (v Values) Units() (units map[string]string) {
	for name, rules := range v {
		if rules.Unit == "" {
			continue
		}
		if units == nil {
			units = map[string]string{}
		}
		units[name] = rules.Unit
	}
	return units
}

// HasDeadband reports whether any value has a deadband.
func (v Values) HasDeadband() bool {
	for _, rules := range v {
		if rules.Deadband > 0 {
			return true
		}
	}
	return false
}

// Convert applies the scale and offset to a number, or to each number in a list.
func (v Values) Convert(name string, raw any) (any, error) {
	rules, ok := v[name]
	if !ok || rules.Scale == 1 && rules.Offset == 0 {
		return raw, nil
	}
	value, err := asJSON(raw)
	if err != nil {
		return nil, fmt.Errorf("cannot scale the value: %w", err)
	}
	return convert(value, decimal(rules.Scale), decimal(rules.Offset))
}

func convert(value any, scale, offset *big.Rat) (_ any, err error) {
	if list, ok := value.([]any); ok {
		for i := range list {
			if list[i], err = convert(list[i], scale, offset); err != nil {
				return nil, err
			}
		}
	}
	n, ok := exact(value)
	if !ok {
		return value, nil
	}
	result, _ := n.Add(n.Mul(n, scale), offset).Float64()
	if math.IsInf(result, 0) {
		return nil, fmt.Errorf("%v is out of range after scaling; check its type and scale", value)
	}
	return result, nil
}

// Changed reports whether a converted value differs from the last delivered one. Numbers must
// differ by more than the deadband.
func (v Values) Changed(name string, delivered, current any) bool {
	if reflect.DeepEqual(delivered, current) {
		return false
	}
	a, errA := asJSON(delivered)
	b, errB := asJSON(current)
	return errA != nil || errB != nil || differs(a, b, decimal(v[name].Deadband))
}

func differs(a, b any, deadband *big.Rat) bool {
	if x, ok := a.([]any); ok {
		y, ok := b.([]any)
		return !ok || !slices.EqualFunc(x, y, func(a, b any) bool { return !differs(a, b, deadband) })
	}
	x, okX := exact(a)
	y, okY := exact(b)
	if !okX || !okY {
		return !reflect.DeepEqual(a, b)
	}
	return x.Abs(x.Sub(x, y)).Cmp(deadband) > 0
}

// asJSON returns a copy of a value as a service would decode it, but with exact numbers.
func asJSON(value any) (decoded any, err error) {
	text, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	err = d.Decode(&decoded)
	return decoded, err
}

func exact(value any) (*big.Rat, bool) {
	n, _ := value.(json.Number)
	return new(big.Rat).SetString(n.String())
}

// decimal returns a finite setting as the user wrote it.
func decimal(setting float64) *big.Rat {
	n, _ := new(big.Rat).SetString(strconv.FormatFloat(setting, 'g', -1, 64))
	return n
}
