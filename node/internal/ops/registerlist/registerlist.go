// Package registerlist converts a vendor's Modbus register list, in CSV or xlsx, to the registers
// of a channel. It does not guess: whatever has several meanings becomes an option that the user sets.
package registerlist

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/wire/deviceapi"
)

const (
	maxFile    = 2 << 20
	maxRows    = 5000
	maxColumns = 200
	maxOptions = 50
)

type parser struct {
	given   map[string]string
	options []deviceapi.RegisterOption
	header  row
	columns map[string]int // by field

	// These hold for a whole column, so that its cells are all read in the same way.
	maybeHex        string // an address which suggests that those without a prefix are hexadecimal
	maybeDivisor    string // a scale that is not clearly a multiplier
	maybeCharacters string // a string type whose length is not clearly in registers
}

// Parse returns an error if the file or an option is invalid. An invalid row is a result.
func Parse(in deviceapi.RegisterImport) (deviceapi.RegisterList, error) {
	out := deviceapi.RegisterList{Rows: []deviceapi.RegisterRow{}}
	if len(in.File) > maxFile {
		return out, errors.New("the file is larger than 2 MiB; save only the registers in a new file")
	}
	p := &parser{given: in.Options, columns: map[string]int{}}
	rows, err := p.read(in.File)
	if err == nil && p.decided() {
		rows, out.Ignored, err = p.findColumns(rows)
	}
	if err != nil {
		return out, err
	}
	if p.decided() {
		converted := p.convert(rows)
		if p.decided() {
			out.Rows = converted
		}
	}
	out.Options = p.options
	return out, p.checkOptions()
}

// option records a decision and returns its value, which is empty until the user has chosen.
func (p *parser) option(o deviceapi.RegisterOption) string {
	if value := p.given[o.Name]; slices.Contains(o.Choices, value) {
		o.Value = value
	}
	if !p.has(o.Name) && len(p.options) < maxOptions {
		p.options = append(p.options, o)
	}
	return o.Value
}

func (p *parser) ask(name, example string, choices ...string) string {
	return p.option(deviceapi.RegisterOption{Name: name, Example: example, Choices: choices})
}

func (p *parser) has(name string) bool {
	return slices.ContainsFunc(p.options, func(o deviceapi.RegisterOption) bool { return o.Name == name })
}

func (p *parser) decided() bool {
	return !slices.ContainsFunc(p.options, func(o deviceapi.RegisterOption) bool { return o.Value == "" })
}

// checkOptions rejects misspelled options. One that this file does not need is accepted.
func (p *parser) checkOptions() error {
	for _, o := range p.options {
		if value := p.given[o.Name]; value != "" && value != o.Value {
			return fmt.Errorf("the option %s must be one of %s, got %.40q", o.Name, strings.Join(o.Choices, ", "), value)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.given)) {
		kind, rest, _ := strings.Cut(name, ".")
		isColumn := (kind == "column" || kind == "empty") && slices.ContainsFunc(fields, func(f field) bool { return f.name == rest })
		if !isColumn && !slices.Contains([]string{"sheet", "numbering", "radix", "table", "type", "order", "scale", "decimal", "strings", "duplicates", "markers"}, kind) {
			return fmt.Errorf("unknown option %.40q; omit the options to see which ones the file needs", name)
		}
	}
	return nil
}

func (p *parser) convert(rows []row) []deviceapi.RegisterRow {
	rows = slices.DeleteFunc(rows, p.isGap)
	p.fillEmpty(rows)
	p.survey(rows)
	repeated := p.repeatedNames(rows)
	out := []deviceapi.RegisterRow{}
	for _, r := range rows {
		result := deviceapi.RegisterRow{Row: r.line, Address: p.cell(r, "address").Text}
		if register, err := p.register(r); err != nil {
			result.Error = err.Error()
		} else {
			result.Register = &register
		}
		out = append(out, result)
	}
	makeNamesUnique(out, repeated)
	return out
}
