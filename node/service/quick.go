package service

import (
	"encoding/json"
	"maps"
	"math"
	"math/big"
	"slices"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"signalbox.internal/node/library/ordered"
)

// quick is a precompiled check for the common keywords that works on JSON text without decoding
// it. It only ever confirms that a value is valid: on any doubt, the full validator decides. A nil
// *quick confirms nothing.
type quick struct {
	types   typeSet
	strings map[string]bool // if not nil, only these strings are valid
	anyOf   []*quick

	minLength, maxLength int
	matches              func([]byte) bool // the pattern
	format               func(any) error
	isDate               bool

	above, below float64 // exclusive bounds; a number that equals one as a float is in doubt
	least, most  float64 // inclusive bounds, for integers

	minItems, maxItems int
	items              *quick

	props    []quickProp // sorted by name
	index    map[string]int
	required uint64 // bits by index
	more     *quick // for other properties
}

type quickProp struct {
	name     string
	value    *quick
	fallback []byte // "name":default; nil without a default
}

type typeSet uint8

const (
	typeString typeSet = 1 << iota
	typeInteger
	typeFraction
	typeBoolean
	typeNull
	typeArray
	typeObject

	anyType = 1<<iota - 1
)

var typeSets = map[string]typeSet{
	"string": typeString, "integer": typeInteger, "number": typeInteger | typeFraction,
	"boolean": typeBoolean, "null": typeNull, "array": typeArray, "object": typeObject,
}

var quickKeywords = []string{
	"type", "enum", "const", "anyOf", "minLength", "maxLength", "pattern", "format",
	"minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum",
	"items", "minItems", "maxItems", "properties", "required", "additionalProperties",
	"title", "description", "default", "examples", "deprecated", "$comment", "$schema", "$defs",
}

// anything returns the check of the empty schema.
func anything() *quick {
	q := &quick{
		types: anyType, maxLength: math.MaxInt, maxItems: math.MaxInt,
		above: math.Inf(-1), below: math.Inf(1), least: math.Inf(-1), most: math.Inf(1),
	}
	q.items, q.more = q, q
	return q
}

// compileQuick compiles a schema, given also as its source. fill says whether defaults apply.
func compileQuick(s *jsonschema.Schema, source any, fill bool) *quick {
	if source == true {
		return anything()
	}
	doc, ok := source.(map[string]any)
	if !ok || s.DraftVersion < 2020 {
		return nil
	}
	for keyword := range doc {
		if !slices.Contains(quickKeywords, keyword) {
			return nil
		}
	}
	q := anything()
	q.items = anything()
	q.more = q.items
	q.scalars(s)
	if format := doc["format"]; format == "decimal" || format == "int64" {
		q.types &^= typeInteger | typeFraction
	}
	if s.Items2020 != nil {
		q.items = compileQuick(s.Items2020, doc["items"], fill)
	}
	if s.AnyOf != nil && !q.alternatives(s, doc) || !q.properties(s, doc, fill) {
		return nil
	}
	return q
}

func (q *quick) scalars(s *jsonschema.Schema) {
	if s.Types != nil && !s.Types.IsEmpty() {
		q.types = 0
		for _, name := range s.Types.ToStrings() {
			q.types |= typeSets[name]
		}
	}
	if s.Enum != nil {
		q.allow(s.Enum.Values)
	}
	if s.Const != nil {
		q.allow([]any{*s.Const})
	}
	for target, limit := range map[*int]*int{&q.minLength: s.MinLength, &q.maxLength: s.MaxLength, &q.minItems: s.MinItems, &q.maxItems: s.MaxItems} {
		if limit != nil {
			*target = *limit
		}
	}
	if s.Pattern != nil {
		q.matches = matcher(s.Pattern)
	}
	if s.Format != nil {
		q.format, q.isDate = s.Format.Validate, s.Format.Name == "date"
	}
	q.above = max(bound(s.Minimum, q.above), bound(s.ExclusiveMinimum, q.above))
	q.below = min(bound(s.Maximum, q.below), bound(s.ExclusiveMaximum, q.below))
	q.least, q.most = q.above, q.below
	if s.ExclusiveMinimum != nil || s.Minimum != nil && !s.Minimum.IsInt() {
		q.least = math.Nextafter(q.least, math.Inf(1))
	}
	if s.ExclusiveMaximum != nil || s.Maximum != nil && !s.Maximum.IsInt() {
		q.most = math.Nextafter(q.most, math.Inf(-1))
	}
}

func bound(limit *big.Rat, none float64) float64 {
	if limit == nil {
		return none
	}
	f, _ := limit.Float64()
	return f
}

// allow restricts the check to the strings among values.
func (q *quick) allow(values []any) {
	allowed := map[string]bool{}
	for _, v := range values {
		if text, ok := v.(string); ok && (q.strings == nil || q.strings[text]) {
			allowed[text] = true
		}
	}
	q.types, q.strings = q.types&typeString, allowed
}

// alternatives compiles anyOf. shape.Digits merges what the alternatives say about the parts of
// a value, so only one of them may describe an array or object.
func (q *quick) alternatives(s *jsonschema.Schema, doc map[string]any) bool {
	if s.Properties != nil || s.Items2020 != nil || s.AdditionalProperties != nil {
		return false
	}
	sources, _ := doc["anyOf"].([]any)
	containers := 0
	for i, source := range sources {
		one := compileQuick(s.AnyOf[i], source, false)
		if one == nil {
			return false
		}
		if one.types&(typeArray|typeObject) != 0 || s.AnyOf[i].Properties != nil || s.AnyOf[i].Items2020 != nil || s.AnyOf[i].AdditionalProperties != nil {
			containers++
		}
		q.anyOf = append(q.anyOf, one)
	}
	return containers <= 1
}

func (q *quick) properties(s *jsonschema.Schema, doc map[string]any, fill bool) bool {
	if len(s.Properties) > 64 {
		return false
	}
	switch more := s.AdditionalProperties.(type) {
	case bool:
		if !more {
			q.more = nil
		}
	case *jsonschema.Schema:
		q.more = compileQuick(more, doc["additionalProperties"], false)
	}
	sources, _ := doc["properties"].(map[string]any)
	q.index = make(map[string]int, len(sources))
	for i, name := range slices.Sorted(maps.Keys(sources)) {
		p := quickProp{name: name, value: compileQuick(s.Properties[name], sources[name], fill)}
		source, _ := sources[name].(map[string]any)
		if value, ok := source["default"]; ok && fill {
			if p.fallback = member(name, value, p.value); p.fallback == nil {
				q.required |= 1 << i // in doubt if it is missing
			}
		}
		q.props, q.index[name] = append(q.props, p), i
	}
	for _, name := range s.Required {
		i, ok := q.index[name]
		if !ok {
			return false
		}
		if q.props[i].fallback == nil {
			q.required |= 1 << i
		}
	}
	return true
}

// member returns the text of a property with a default value; nil unless that is valid as it is.
func member(name string, value any, q *quick) json.RawMessage {
	text, err := ordered.Append(nil, value, 0)
	if out, ok := q.check(text); err != nil || !ok || len(out) != len(text) {
		return nil
	}
	if text, err = ordered.Append(nil, ordered.Of(name, value), 0); err != nil {
		return nil
	}
	return text[1 : len(text)-1]
}

// matcher returns a function that matches a pattern. Those of t.decimal() and t.int64() need no
// regular expression.
func matcher(pattern jsonschema.Regexp) func([]byte) bool {
	if scale, ok := decimalScale(pattern.String()); ok {
		return func(text []byte) bool {
			end, places := scanNumber(text, 0)
			return end == len(text) && (scale < 0 || places <= scale)
		}
	}
	if pattern.String() == int64Pattern {
		return func(text []byte) bool {
			end, places := scanNumber(text, 0)
			return end == len(text) && places == 0 && end <= 19 && string(text) != "-0"
		}
	}
	return func(text []byte) bool { return pattern.MatchString(string(text)) }
}
