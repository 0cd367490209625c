package function

import (
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// InRun computes a value that also depends on the run.
type InRun func(run *pipeline.Run, v any) (any, error)

// NewConverter is like [convert.New]. With the decimal mark unknown, it also accepts 1.250 if the run's input confirms
// the point. Otherwise, or if it is nil, the run does not matter.
func NewConverter(factory, label string, options *value.Object) (InRun, error) {
	strict, err := convert.New(factory, label, options)
	if err != nil {
		return nil, err
	}
	if options.Get("decimal") != "unknown" {
		return func(_ *pipeline.Run, v any) (any, error) { return strict(v) }, nil
	}
	withPoint, err := convert.New(factory, label, options.Without("decimal"))
	return func(run *pipeline.Run, v any) (any, error) {
		if run != nil && run.HasPoint() {
			return withPoint(v)
		}
		return strict(v)
	}, err
}

var unknownCode = reject.Reason{Code: "dictionary_empty", Text: "the dictionary {name} has no {target} code for {value} in {source}"}

// The limits of a dictionary's cache.
const (
	maxCachedCodes = 20_000
	maxCachedCode  = 64
)

type dictionary struct{ name, from, to string }

// translations has the results of an attempt by dictionary and code. They are false for an unknown code.
type translations map[*dictionary]map[string]any

// Dictionary returns a function that translates a code, and rejects an unknown one. Each attempt has its own cache.
func Dictionary(name, from, to string) InRun {
	d := &dictionary{name, from, to}
	return func(run *pipeline.Run, v any) (any, error) {
		code, err := convert.TextOf(v, "")
		if code == "" {
			return nil, err
		}
		found, err := d.translate(run, code)
		if found == false { //nolint:staticcheck // it can have any type
			return nil, unknownCode.New("name", name, "source", from, "target", to, "value", reject.Excerpt(code))
		}
		return found, err
	}
}

func (d *dictionary) translate(run *pipeline.Run, code string) (any, error) {
	all := run.Shared[translations]()
	known := (*all)[d]
	if found, ok := known[code]; ok {
		return found, nil
	}
	found, err := run.Do("dictionary.translate", value.Of("from", d.from, "to", d.to, "code", code, "default", false, "dictionary", d.name))
	if err != nil || value.Length(code) > maxCachedCode {
		return found, err
	}
	if *all == nil {
		*all = translations{}
	}
	if known == nil || len(known) == maxCachedCodes {
		known = map[string]any{}
		(*all)[d] = known
	}
	known[strings.Clone(code)] = found
	return found, nil
}
