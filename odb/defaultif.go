package odb

import (
	"reflect"
	"slices"
	"strings"
)

// conditionalDefault is the tag `default_if` of a [Field].
type conditionalDefault struct {
	selector Field  // an earlier field of the same object
	value    string // of the selector
	field    *Field // with the other default
}

// withDefault returns a copy of the field, whose Go type is t, with another default.
func (f Field) withDefault(text string, t reflect.Type) *Field {
	f.Default = text
	f.standard = f.defaultIn(t)
	return &f
}

// readDefaultIf returns nil for a field without the tag.
func (f *Field) readDefaultIf(sf reflect.StructField, earlier []Field) *conditionalDefault {
	condition, text, tagged := strings.Cut(sf.Tag.Get("default_if"), ":")
	if !tagged {
		return nil
	}
	name, value, _ := strings.Cut(condition, "=")
	i := slices.IndexFunc(earlier, func(other Field) bool { return other.Name == name })
	return &conditionalDefault{selector: earlier[i], value: value, field: f.withDefault(text, sf.Type)}
}

// in returns the field with the default that it has in an object.
func (f *Field) in(object reflect.Value) *Field {
	c := f.defaultIf
	if c == nil || object.Field(c.selector.index).String() != c.value {
		return f
	}
	other := *f
	other.Default, other.standard = c.field.Default, c.field.standard
	return &other
}

func (c *conditionalDefault) schema() map[string]any {
	if c == nil {
		return nil
	}
	return map[string]any{"field": c.selector.Name, "in": []string{c.value}, "default": c.field.defaultValue()}
}
