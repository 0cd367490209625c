package opcua

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"slices"

	"github.com/gopcua/opcua/ua"

	"signalbox.internal/node/internal/connector/common/readings"
)

// removeMarkers replaces the no-value markers in a reading with null. An array retains its other elements.
func (r *reading) removeMarkers(markers readings.Markers) {
	if len(markers) == 0 {
		return
	}
	value, marker := withoutMarkers(r.Value, markers)
	if marker == "" {
		return
	}
	r.Value, r.Error = value, fmt.Sprintf("the device has no value: it sent the marker %s", marker)
	if value == nil {
		r.Quality, r.Status = qualityBad, statusName(ua.StatusBadNoData)
	} else if r.Quality == qualityGood {
		r.Quality, r.Status = qualityUncertain, statusName(ua.StatusUncertainSubNormal)
	}
}

// failed reports whether the reading is bad for another reason than a no-value marker.
func (r *reading) failed() bool {
	return r.Quality == qualityBad && (r.Error == "" || r.Status != statusName(ua.StatusBadNoData))
}

// withoutMarkers takes a result of [toJSON], and also returns the first marker that it has removed.
func withoutMarkers(value any, markers readings.Markers) (_ any, marker string) {
	list, isList := value.([]any)
	if !isList {
		if bits, t := bitsOf(value); t.Bits > 0 {
			marker = markers.Match(bits, t)
		}
		if marker != "" {
			return nil, marker
		}
		return value, ""
	}
	for i := range list {
		var found string
		list[i], found = withoutMarkers(list[i], markers)
		marker = cmp.Or(marker, found)
	}
	if marker != "" && !slices.ContainsFunc(list, func(item any) bool { return item != nil }) {
		return nil, marker
	}
	return list, marker
}

// bitsOf returns the bits and the type of a number. The type is zero for other values.
func bitsOf(value any) (uint64, readings.NumberType) {
	switch v := value.(type) {
	case int8, int16, int32, int64:
		return uint64(reflect.ValueOf(v).Int()), readings.NumberType{Bits: reflect.TypeOf(v).Bits()}
	case uint8, uint16, uint32, uint64:
		return reflect.ValueOf(v).Uint(), readings.NumberType{Bits: reflect.TypeOf(v).Bits()}
	case float32:
		return uint64(math.Float32bits(v)), readings.NumberType{Bits: 32, Float: true}
	case float64:
		return math.Float64bits(v), readings.NumberType{Bits: 64, Float: true}
	case largeInteger:
		n, _ := new(big.Int).SetString(string(v), 10)
		if n.Sign() < 0 {
			return uint64(n.Int64()), readings.NumberType{Bits: 64}
		}
		return n.Uint64(), readings.NumberType{Bits: 64}
	}
	return 0, readings.NumberType{}
}
