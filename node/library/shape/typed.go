package shape

import (
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
)

// Typed converts the strings in a value to the types that the schema requires, in place where
// possible: numbers, booleans (true, yes, on, 1 and their opposites, in any case), null, dates,
// and a list for a single value. An empty string is a missing value if the schema allows that.
// A string that cannot be converted is left for the validator to reject. The value consists of
// ordered objects, lists and strings, as the library's parsers return them.
func (s *Shape) Typed(value any) any { return s.Convert(value, nil) }

// Convert is Typed, and calls report, unless it is nil, for each string that it cannot convert.
func (s *Shape) Convert(value any, report func(Mismatch)) any {
	if s == nil {
		return value
	}
	c := converter{Notation: s.notation, report: report}
	return c.value(s, value, nil)
}

// Fields is Typed for the fields of an object, whatever the schema says of itself.
func (s *Shape) Fields(o *ordered.Object) {
	if s != nil {
		c := converter{Notation: s.notation}
		c.fields(s, o, nil)
	}
}

// Mismatch describes a string that is not written as its type requires.
type Mismatch struct {
	Path    []string // property names and array indexes
	Message string   // quotes the string and names the expected form
	Option  Option   // the part of the notation that would make it readable, if any
	// Misread means that a validator would accept the string, but with another meaning than the
	// notation gives it.
	Misread bool
}

type converter struct {
	Notation
	report func(Mismatch)
}

// step is one segment of the path to a value.
type step struct {
	parent *step
	name   string
	index  int // -1 for a property
}

func (at *step) path() []string {
	var path []string
	for ; at != nil; at = at.parent {
		if at.index < 0 {
			path = append(path, strings.Clone(at.name)) // a copy lets the steps stay on the stack
		} else {
			path = append(path, strconv.Itoa(at.index))
		}
	}
	slices.Reverse(path)
	return path
}

func (c *converter) value(s *Shape, value any, at *step) any {
	if s == nil {
		return value
	}
	want := s.takes()
	switch v := value.(type) {
	case []string:
		list := make([]any, len(v))
		for i, text := range v {
			list[i] = text
		}
		return c.value(s, list, at)
	case []any:
		item, next := s.item(), step{parent: at}
		for next.index = range v {
			v[next.index] = c.value(item, v[next.index], &next)
		}
	case *ordered.Object:
		if want != 0 && want&isObject == 0 && want&isList != 0 {
			return []any{c.value(s.item(), v, &step{parent: at})}
		}
		c.fields(s, v, at)
	case string:
		if want&isList != 0 && want&isScalar == 0 {
			return []any{c.value(s.item(), value, &step{parent: at})}
		}
		if want != 0 && (want&isString == 0 || s.stringFormat() != "") {
			return c.scalar(s, v, want, at)
		}
	}
	return value
}

func (c *converter) fields(s *Shape, o *ordered.Object, at *step) {
	var missing []string
	next := step{parent: at, index: -1}
	for i := range o.Len() {
		name, field := o.At(i)
		p := s.prop(name)
		if text, ok := field.(string); ok && strings.TrimSpace(text) == "" && p.leavesOut() && !s.requires(name) {
			missing = append(missing, name)
			continue
		}
		next.name = name
		o.SetAt(i, c.value(p, field, &next))
	}
	for _, name := range missing {
		o.Delete(name)
	}
}

// leavesOut reports whether an empty text cannot be a value, but only a missing one.
func (s *Shape) leavesOut() bool {
	if s == nil {
		return false
	}
	want := s.takes()
	return want != 0 && want&(isNull|isList|isObject) == 0 && !s.acceptsEmpty()
}

// acceptsEmpty reports whether the schema may accept an empty string.
func (s *Shape) acceptsEmpty() bool {
	return slices.ContainsFunc(s.leaves, func(leaf *Shape) bool { return leaf.takes()&isString != 0 && !leaf.nonEmpty })
}

// stringFormat returns the format that all strings of the schema have; empty if there is none.
func (s *Shape) stringFormat() string {
	format := ""
	for _, leaf := range s.leaves {
		switch {
		case leaf.takes()&isString == 0:
		case leaf.format != "" && (format == "" || format == leaf.format):
			format = leaf.format
		case isDigits(format) && isDigits(leaf.format):
			format = formatDecimal
		default:
			return ""
		}
	}
	return format
}

func isDigits(format string) bool { return format == formatInt64 || format == formatDecimal }

// requires reports whether an object must have a property that no default fills in.
func (s *Shape) requires(name string) bool {
	for _, leaf := range s.leaves {
		if leaf.required[name] && !leaf.filled[name] {
			return true
		}
	}
	return false
}

// scalar converts a string that the schema does not accept as free text.
func (c *converter) scalar(s *Shape, text string, want kinds, at *step) any {
	word := strings.TrimSpace(text)
	if word == "" && !s.acceptsEmpty() {
		switch {
		case want&isNull != 0:
			return nil
		case want&isObject != 0:
			return &ordered.Object{}
		}
	}
	format := ""
	if want&isString != 0 {
		format = s.stringFormat()
	}
	if value, ok := c.read(word, want, format); ok {
		return value
	}
	if c.report != nil && want&isScalar != 0 {
		m := c.explain(word, want, format)
		if m.Path = at.path(); word == "" {
			m.Message = "is empty; " + m.Message
		} else {
			m.Message = fault.Quote(word) + " " + m.Message
		}
		c.report(m)
	}
	return text
}

func (c *converter) read(word string, want kinds, format string) (any, bool) {
	switch format {
	case formatDate:
		return c.day(word)
	case formatDateTime:
		return c.dateTime(word)
	case formatInt64, formatDecimal:
		return c.digits(word, format == formatInt64)
	}
	if want&(isInteger|isNumber) != 0 {
		if n, ok := c.number(word, want&isNumber == 0); ok {
			return n, true
		}
	}
	if want&isBoolean != 0 {
		switch strings.ToLower(word) {
		case "true", "yes", "on", "1", "y", "t":
			return true, true
		case "false", "no", "off", "0", "n", "f":
			return false, true
		}
	}
	return nil, false
}

// explain says why read rejected a word. The message continues a sentence that starts with it.
func (c *converter) explain(word string, want kinds, format string) Mismatch {
	switch {
	case format == formatDate || format == formatDateTime:
		return c.explainDate(word, format == formatDateTime)
	case format != "":
		m := c.explainNumber(word, format == formatInt64)
		_, plain := readNumber(word, false)
		m.Misread = plain && (c.Decimal == ',' || c.Decimal == 0 && Ambiguous(word))
		return m
	case want&(isInteger|isNumber) != 0:
		return c.explainNumber(word, want&isNumber == 0)
	}
	return mismatch(word, "a boolean", "true, false, yes, no, 1 or 0")
}

func mismatch(word, kind, form string) Mismatch {
	if word == "" {
		return Mismatch{Message: "expected " + kind + " such as " + form}
	}
	return Mismatch{Message: "is not " + kind + " such as " + form}
}

// Complete adds to a typed object what a format cannot say otherwise than by leaving it
// out: an empty list and, in a form, a box that is not ticked. Only what the schema
// requires is added.
func (s *Shape) Complete(value any, form bool) {
	if s == nil {
		return
	}
	switch v := value.(type) {
	case []any:
		item := s.item()
		for _, one := range v {
			item.Complete(one, form)
		}
	case *ordered.Object:
		for _, name := range s.fields() {
			if _, there := v.Get(name); !there && s.requires(name) {
				s.prop(name).absent(v, name, form)
			}
		}
		for name, field := range v.All() {
			s.prop(name).Complete(field, form)
		}
	}
}

// Required lists the properties that an object must have, in the order of the schema. It returns
// none for a nil Shape, or if the value may be one of several kinds of objects.
func (s *Shape) Required() (names []string) {
	if s == nil {
		return nil
	}
	for _, name := range s.fields() {
		if s.requires(name) {
			names = append(names, name)
		}
	}
	return names
}

// fields lists the properties of an object; none when there are several kinds of objects
// that a value may be.
func (s *Shape) fields() []string {
	var names []string
	for _, leaf := range s.leaves {
		if leaf.props != nil && names != nil {
			return nil
		}
		names = append(names, leaf.names...)
	}
	return names
}

// absent sets a property that was left out, if that means something.
func (s *Shape) absent(o *ordered.Object, name string, form bool) {
	want := s.takes()
	if want == isList {
		o.Set(name, []any{})
	}
	if want == isBoolean && form {
		o.Set(name, false)
	}
}
