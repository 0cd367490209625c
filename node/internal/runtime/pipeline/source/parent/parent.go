// Package parent gives records the fields around them, as $parent, and selects the records of nested lists.
package parent

import (
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Every is the name in [Settings.Used] that stands for all fields.
const Every = "*"

// Limits in bytes, because every record has a copy of its parent once it is stored.
const (
	maxSize   = 64 << 10
	maxUnused = 8 << 10
)

var tooLarge = reject.Reason{
	Code: "parent_too_large", Text: "the fields that are used in $parent exceed the limit of {limit} KiB; select a list further out as the records",
}

// Settings say what a record gets of the levels around it. The nearest one is level 0.
type Settings struct {
	// Inner has the paths of the lists inside the outermost one. The elements of the last are the records.
	Inner [][]string `json:"inner,omitzero"`
	// Used has the names of the fields that are read, by level.
	Used [][]string `json:"used,omitzero"`
	// All also selects the other fields, unless they are large.
	All bool `json:"all,omitzero"`
}

// IsZero reports whether the elements of the outermost list are the records as they are.
func (s Settings) IsZero() bool { return len(s.Inner) == 0 && len(s.Used) == 0 && !s.All }

// Needs reports whether a record gets any field of a level.
func (s Settings) Needs(level int) bool {
	return s.All || level < len(s.Used) && len(s.Used[level]) > 0
}

// Wants reports whether a record may get a field of a level.
func (s Settings) Wants(level int, name string) bool { return s.All || s.uses(level, name) }

func (s Settings) uses(level int, name string) bool {
	return level < len(s.Used) && (slices.Contains(s.Used[level], name) || slices.Contains(s.Used[level], Every))
}

// Of returns the $parent for the fields of a level, or nil if it is empty. outer is that of the next level.
func (s Settings) Of(level int, fields, outer *value.Object) (*value.Object, error) {
	selected := fields.Filter(func(name string, v any) bool {
		return v != nil && (s.uses(level, name) || s.All && value.Size(v, maxUnused) <= maxUnused)
	})
	if !s.All && value.Size(selected, maxSize) > maxSize {
		return nil, tooLarge.New("limit", maxSize>>10)
	}
	switch {
	case outer != nil:
		return selected.With(model.ParentField, outer), nil
	case selected.Len() == 0:
		return nil, nil
	}
	return selected, nil
}

// OfDocument is [Settings.Of] for a document, with the path of its outermost list.
func (s Settings) OfDocument(document any, list []string) (*value.Object, error) {
	if len(list) == 0 || !s.Needs(len(s.Inner)) {
		return nil, nil
	}
	return s.Of(len(s.Inner), without(document, list), nil)
}

// Attach returns a record with its $parent, which may be nil.
func Attach(record any, parent *value.Object) any {
	switch object := value.AsObject(record); {
	case parent == nil:
		return record
	case object == nil:
		return value.Of("value", record, model.ParentField, parent)
	default:
		return object.With(model.ParentField, parent)
	}
}

// without returns the fields of an element other than a list, and other than those that only contain it.
func without(element any, list []string) *value.Object {
	fields := value.AsObject(element)
	inner := fields.Get(list[0])
	if len(list) > 1 {
		if rest := without(inner, list[1:]); rest.Len() > 0 {
			return fields.With(list[0], rest)
		}
	}
	return fields.Without(list[0])
}

// Record is an element of the innermost list.
type Record struct {
	Value any // with its $parent
	Own   any // without it
	// Around is a digest of the elements around it, whichever of their fields are used.
	Around string
	// Err means that an element lacks its inner list. Value then has that element as $unparsed.
	Err error
}

// Expand appends the records in an element of the outermost list. document is the result of [Settings.OfDocument].
func (s Settings) Expand(records []Record, element any, document *value.Object) ([]Record, error) {
	return s.expand(records, element, s.Inner, document, "")
}

func (s Settings) expand(records []Record, element any, lists [][]string, outer *value.Object, around string) ([]Record, error) {
	if len(lists) == 0 {
		return append(records, Record{Value: Attach(element, outer), Own: element, Around: around}), nil
	}
	elements, isPresent := elementsAt(element, lists[0])
	if !isPresent {
		damaged := value.Of("$unparsed", value.JSON(element))
		return append(records, Record{Value: damaged, Own: damaged, Around: around, Err: fmt.Errorf("the element has no %s", strings.Join(lists[0], "."))}), nil
	}
	fields := without(element, lists[0])
	parent, err := s.Of(len(lists)-1, fields, outer)
	around = identify.Hash(around + string(identify.AppendForm(nil, fields)))
	for i := 0; err == nil && i < len(elements); i++ {
		records, err = s.expand(records, elements[i], lists[1:], parent, around)
	}
	return records, err
}

// elementsAt returns the elements of a list. In XML, a single element is not a list, and an empty one is text.
func elementsAt(v any, path []string) (_ []any, isPresent bool) {
	for _, name := range path {
		if v = value.Get(v, name); v == nil {
			return nil, false
		}
		if text, isText := v.(string); v == value.Null || isText && value.Trim(text) == "" {
			return nil, true
		}
	}
	if list, isList := v.([]any); isList {
		return list, true
	}
	return []any{v}, true
}
