package soapclient

import (
	"cmp"
	"fmt"
	"slices"

	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/wire/generatorapi"
)

// Limits of the fields of a request.
const (
	maxFields     = 300
	maxFieldDepth = 12
	maxValues     = 20
	maxSteps      = 200_000 // of one walk, because types without any value can also multiply
)

// requestFields lists the scalar values of a request in schema order. If there are too many, it
// omits the most deeply nested optional ones and reports that.
func requestFields(s *wsdl.Service, operation string) (fields []generatorapi.WSDLField, more bool, err error) {
	op := s.Operation(operation)
	switch {
	case op == nil:
		return nil, false, fmt.Errorf("it has no operation %.100q", operation)
	case op.Unsupported != "":
		return nil, false, fmt.Errorf("the operation %s is unavailable: %s", op.Name, op.Unsupported)
	}
	for levels := maxFieldDepth; levels >= 0; levels-- {
		w := &walk{levels: levels}
		if w.content(contentOf(op.Input), position{required: true}); !w.full() {
			return w.fields, w.omitted, nil
		}
	}
	return nil, false, fmt.Errorf("the operation %s requires more than %d fields; call it from code", op.Name, maxFields)
}

// walk collects the fields that lie within a number of optional levels.
type walk struct {
	levels    int
	fields    []generatorapi.WSDLField
	omitted   bool
	steps     int
	enclosing []*wsdl.Type // a recursive type ends where it repeats
}

// position is the place of a value in the request.
type position struct {
	path     []any
	optional []int
	required bool
}

func (p position) child(name string, required bool) position {
	return position{append(slices.Clip(p.path), name), p.optional, required}
}

func (w *walk) full() bool { return len(w.fields) > maxFields || w.steps > maxSteps }

// content adds the values of an element that is present.
func (w *walk) content(t *wsdl.Type, at position) {
	w.enclosing = append(w.enclosing, t)
	if t.Simple != nil {
		w.scalar(t.Simple, at.child(textKey, true))
	}
	for _, a := range t.Attributes {
		if a.Fixed == "" {
			w.scalar(a.Simple, at.child("@"+a.Name.Local, a.Required))
		}
	}
	for _, f := range t.Fields {
		w.element(f, at.child(f.Key, f.Required && !f.Element.Nillable))
	}
	w.enclosing = w.enclosing[:len(w.enclosing)-1]
}

func (w *walk) element(f *wsdl.Field, at position) {
	t, list := f.Element.Type, f.List
	if list {
		at.path = append(at.path, 0)
	}
	for ; t.Item != nil && len(at.path) < maxFieldDepth; t = t.Item.Type { // arrays of SOAP encoding
		at.path, list = append(at.path, 0), true
	}
	w.steps++
	if w.full() || slices.Contains(w.enclosing, t) {
		return
	}
	scalar := t.Any || t.Simple != nil && len(t.Attributes) == 0
	if !at.required && (list || !scalar) {
		at.optional, at.required = append(slices.Clip(at.optional), len(at.path)), true
	}
	switch {
	case scalar:
		w.scalar(cmp.Or(t.Simple, &wsdl.Simple{}), at)
	case len(at.optional) > w.levels || len(at.path) >= maxFieldDepth:
		w.omitted = true
	default:
		w.content(t, at)
	}
}

func (w *walk) scalar(s *wsdl.Simple, at position) {
	w.steps++
	if len(at.optional) > w.levels || len(at.optional) == w.levels && !at.required {
		w.omitted = true
		return
	}
	f := generatorapi.WSDLField{Path: at.path, Type: "text", Required: at.required, Optional: at.optional}
	if !s.List {
		kinds := map[wsdl.Kind]string{wsdl.Integer: "integer", wsdl.Decimal: "decimal", wsdl.Float: "decimal", wsdl.Boolean: "boolean"}
		f.Type = cmp.Or(kinds[s.Kind], map[string]string{"date": "date", "dateTime": "dateTime", "dateTimeStamp": "dateTime"}[s.Name], f.Type)
	}
	if len(s.Values) <= maxValues {
		f.Values = s.Values
	}
	w.fields = append(w.fields, f)
}
