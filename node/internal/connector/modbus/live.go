package modbus

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"

	"signalbox.internal/node/internal/connector/common/readings"
)

// LiveValue is the current content of a register.
type LiveValue struct {
	Words []uint16 `json:"words,omitempty"` // as received, also if they cannot be decoded; 0 or 1 for each coil
	Value any      `json:"value"`           // float64, []float64, string or nil
	Error string   `json:"error,omitempty"`

	marked func(readings.Markers) (any, string, error) // nil if the register could not be read
}

// WithoutMarkers returns the value as a channel with these no-value markers would deliver it before scaling,
// and the reason if it contains one.
func (v LiveValue) WithoutMarkers(markers readings.Markers) (value any, noValue string, err error) {
	if v.marked == nil {
		return nil, "", errors.New(v.Error)
	}
	return v.marked(markers)
}

// LiveReader is implemented by the links of Modbus connections.
type LiveReader interface {
	// ReadLive reads registers as a channel would, and returns one result for each. Unit 0 is the
	// connection's. The error is only about the arguments.
	ReadLive(ctx context.Context, unit int, registers []string) ([]LiveValue, error)
}

// CheckRegister checks the syntax of a channel's register.
func CheckRegister(text string) error {
	_, err := parseRegister(text)
	return err
}

// ReadLive implements [LiveReader].
func (l *link) ReadLive(ctx context.Context, unit int, registers []string) ([]LiveValue, error) {
	if unit < 0 || unit > 255 || len(registers) > maxRegisters {
		return nil, fmt.Errorf("the unit must be from 0 to 255, with at most %d registers", maxRegisters)
	}
	values, named, results := make([]LiveValue, len(registers)), map[string]string{}, map[string]*LiveValue{}
	for i, text := range registers {
		if err := CheckRegister(text); err != nil {
			values[i].Error = err.Error()
		} else {
			named[strconv.Itoa(i)], results[strconv.Itoa(i)] = text, &values[i]
		}
	}
	blocks, _ := plan(named, l.MaxRegisters)
	scan{link: l, unit: cmp.Or(unit, l.Unit)}.run(ctx, blocks, func(r namedRegister, data []byte, first int, err error) {
		v := results[r.name]
		if err == nil {
			v.Words = r.words(data, first)
			order, received := cmp.Or(r.order, l.Order), bytes.Clone(data)
			v.Value, err = r.value(data, first, order)
			v.marked = func(markers readings.Markers) (any, string, error) {
				if err := r.checkMarkers(markers); err != nil {
					return nil, "", err
				}
				return r.markedValue(received, first, order, markers)
			}
		}
		if err != nil {
			v.Error = errorText(err)
		}
	})
	return values, nil
}

// words returns the span's addresses from data that starts at first.
func (s span) words(data []byte, first int) []uint16 {
	words := make([]uint16, s.size)
	for i := range words {
		at := s.address - first + i
		if s.table.bits {
			words[i] = uint16(data[at/8] >> (at % 8) & 1)
		} else {
			words[i] = binary.BigEndian.Uint16(data[2*at:])
		}
	}
	return words
}
