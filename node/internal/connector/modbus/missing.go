package modbus

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

// CheckMarkers checks that a channel's register can contain each of the no-value markers.
func CheckMarkers(text string, markers readings.Markers) error {
	r, err := parseRegister(text)
	if err != nil {
		return err
	}
	return r.checkMarkers(markers)
}

func (r register) checkMarkers(markers readings.Markers) error {
	if len(markers) > 0 && (r.text || r.table.bits) {
		return errors.New("no-value markers do not apply to strings, coils and discrete inputs; remove them")
	}
	return markers.Check(r.numberType())
}

func validateMarkers(f *odb.Faults, values readings.Values, registers map[string]string) {
	markers := values.Markers()
	for _, name := range slices.Sorted(maps.Keys(markers)) {
		r, err := parseRegister(registers[name])
		if err != nil { // reported for the register
			continue
		}
		if err := r.checkMarkers(markers[name]); err != nil {
			f.Report(readings.ValuePointer(name)+"/missing", message.Of(err))
		}
	}
}

func (r register) numberType() readings.NumberType {
	return readings.NumberType{Bits: 16 * r.kind.words, Float: r.kind.float}
}

// bitsAt returns the bits of the number that starts with the register at the given index of data.
func (r register) bitsAt(data []byte, index int, order string) uint64 {
	var padded [8]byte
	value := padded[8-2*r.kind.words:]
	copy(value, data[2*index:])
	reorder(value, order)
	return binary.BigEndian.Uint64(padded[:])
}

// markedValue is like [register.value], but returns nil in place of each number that is a marker, and the reason
// for the first. A marker is compared before decoding, so it can have 64 bits, and covers the whole register of a bit.
func (r register) markedValue(data []byte, first int, order string, markers readings.Markers) (value any, noValue string, err error) {
	if len(markers) == 0 || r.text || r.table.bits {
		value, err = r.value(data, first, order)
		return value, "", err
	}
	values := make([]any, r.size/r.kind.words)
	for i := range values {
		one := r
		one.address, one.size, one.list = r.address+i*r.kind.words, r.kind.words, false
		marker := markers.Match(r.bitsAt(data, one.address-first, order), r.numberType())
		if marker == "" {
			if values[i], err = one.value(data, first, order); err != nil {
				return nil, "", err
			}
		} else if noValue == "" {
			noValue = fmt.Sprintf("the device has no value: %s:%d contains the marker %s", r.table.name, one.address, marker)
		}
	}
	if r.list && slices.ContainsFunc(values, func(v any) bool { return v != nil }) {
		return values, noValue, nil
	}
	return values[0], noValue, nil
}
