package odb

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	unknownField = message.Template{Code: "setting_unknown", Text: "unknown field {name}"}
	inapplicable = message.Template{Code: "setting_inapplicable", Text: "{name} applies only when {details}"}
	notObject    = message.Template{Code: "setting_object", Text: "must be an object"}
)

// Decode reads the spec of a kind: strictly (an unknown field is a fault that
// names the nearest known one), with defaults filled in, and validated. Every
// fault is reported at once, in an Invalid [Error]. Forgiven is what people
// write by hand: one element of a list without brackets, and a number or a
// boolean as a value of a map of texts. Bindings get the values that are stored
// with them; use [Resolve] for a spec that a user wrote.
func Decode(kind string, raw []byte) (Spec, error) { return decode(kind, raw, nil) }

func decode(kind string, raw []byte, variables Variables) (Spec, error) {
	k, ok := KindNamed(kind)
	if !ok {
		return nil, UnknownKind(kind)
	}
	op := "decode " + kind
	tree, err := parseObject(raw)
	if err != nil {
		return nil, &Error{Op: op, Kind: Invalid, Faults: Faults{{Message: err.Error()}}}
	}
	spec := k.New()
	d := decoder{variables: variables}
	d.spec(tree, spec)
	if !d.unsure {
		d.tidy(spec)
		d.merge(append(spec.Validate(), objectFaults(reflect.ValueOf(spec).Elem(), Fields(spec), "")...))
	}
	d.nameVariables()
	if err := d.faults.Err(op, ""); err != nil {
		return nil, err
	}
	return spec, nil
}

// objectFaults asks the objects of a spec that apply and have a Validate of their own.
func objectFaults(v reflect.Value, fields []Field, at string) Faults {
	var all Faults
	for i := range fields {
		f := &fields[i]
		if _, applies := f.choice(v); f.Type != TypeObject || !applies {
			continue
		}
		object, here := f.valueIn(v), at+"/"+f.Name
		if checked, ok := reflect.TypeAssert[Spec](object.Addr()); ok {
			all = append(all, checked.Validate().In(here)...)
		}
		all = append(all, objectFaults(object, f.Fields, here)...)
	}
	return all
}

// UnknownKind is the error for a kind that does not exist.
func UnknownKind(kind string) error {
	return Errorf(NotFound, "find kind", kind, "unknown kind; valid kinds are %s", strings.Join(KindNames(), ", "))
}

func parseObject(raw []byte) (map[string]any, error) {
	if len(bytes.TrimSpace(raw)) == 0 {
		return map[string]any{}, nil
	}
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	var tree map[string]any
	if err := d.Decode(&tree); err != nil {
		if te, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
			what, _, _ := strings.Cut(te.Value, " ") // "number 5"
			return nil, fmt.Errorf("a spec must be an object, got %s", what)
		}
		return nil, fmt.Errorf("the spec is not valid JSON: %w", err)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("unexpected text after the end of the object")
	}
	return tree, nil
}

// decoder moves a parsed object into a spec and collects what is wrong with it.
type decoder struct {
	faults Faults
	// ignored has the given fields whose selector does not apply either. Releases accept them.
	ignored Faults
	// unsure is set when a choice is wrong: what the other fields should be
	// depends on it, so nothing more can be said about them.
	unsure bool

	variables Variables      // nil: use stored
	stored    map[string]any // the values of bindings, by pointer
	bound     []binding
}

// merge adds the faults that Validate found, but for those about fields that
// are known to be wrong.
func (d *decoder) merge(found Faults) {
	wrong := d.faults
	for _, f := range found {
		if !slices.ContainsFunc(wrong, func(w Fault) bool { return within(f.Pointer, w.Pointer) || within(w.Pointer, f.Pointer) }) {
			d.faults = append(d.faults, f)
		}
	}
}

// within reports whether pointer p is q or below it.
func within(p, q string) bool { return p == q || strings.HasPrefix(p, q+"/") }

// object fills v from obj and checks it against fields.
func (d *decoder) object(obj map[string]any, fields []Field, v reflect.Value, at string) {
	known := 0
	for i := range fields {
		f := fields[i].in(v)
		value, given := obj[f.Name]
		if given {
			known++
		}
		if (value == nil || value == "") && f.waived(obj) {
			continue
		}
		d.field(value, f, v, at)
	}
	if known == len(obj) {
		return
	}
	for _, key := range sortedKeys(obj) {
		if !slices.ContainsFunc(fields, func(f Field) bool { return f.Name == key }) {
			d.faults.Report(at+"/"+escapePointer(key), unknownField.New("name", strconv.Quote(key)).Extended("%s", didYouMean(key, fieldNames(fields))))
		}
	}
}

// field fills one field of the object v; a nil value is one that is not given.
func (d *decoder) field(value any, f *Field, v reflect.Value, at string) {
	if choice, ok := f.choice(v); !ok {
		if value != nil && choice != "" {
			n := inapplicable.New("name", f.Name, "details", f.Condition())
			d.faults = append(d.faults, Fault{Pointer: at + "/" + f.Name, Message: n.Text, Cause: n.Cause, Code: codeInapplicable})
		} else if value != nil {
			d.ignored.Add(at+"/"+f.Name, "%s is ignored, because it applies only when %s", f.Name, f.Condition())
		}
		return
	}
	if f.declared != nil {
		v.Field(f.index).Set(reflect.New(f.declared))
	}
	if f.optional && value != nil {
		v.Field(f.index).Set(f.valueIn(v).Addr())
	}
	to := f.valueIn(v)
	switch {
	case value != nil:
		d.value(value, f, to, at+"/"+f.Name)
	case f.Type == TypeObject:
		d.object(nil, f.Fields, to, at+"/"+f.Name)
	case f.Default != "":
		setDefault(f, to)
	case f.Required:
		d.faults.Report(at+"/"+f.Name, invalid.FieldRequired.New("field", f.Name))
	}
}

func setDefault(f *Field, to reflect.Value) {
	if f.Type == TypeList {
		to.Set(reflect.AppendSlice(reflect.MakeSlice(to.Type(), 0, f.standard.Len()), f.standard))
		return
	}
	to.Set(f.standard)
}

// value checks one value and puts it into to, objects with their defaults.
func (d *decoder) value(value any, f *Field, to reflect.Value, at string) {
	if f.Type != TypeMap && f.Type != TypeJSON && f.Type != TypeObject { // in these, "var" is an ordinary key
		var ok bool
		if value, ok = d.resolved(value, f, at); !ok {
			return
		}
	}
	switch f.Type {
	case TypeList:
		list, ok := value.([]any)
		if !ok {
			list = []any{value}
		}
		if f.Required && len(list) == 0 {
			d.faults.Report(at, invalid.FieldRequired.New("field", f.Name))
		}
		to.Set(reflect.MakeSlice(to.Type(), len(list), len(list)))
		for i, v := range list {
			d.value(v, f.Item, to.Index(i), at+"/"+strconv.Itoa(i))
		}
	case TypeObject:
		obj, ok := value.(map[string]any)
		if !ok {
			d.faults.Report(at, notObject.New().Extended(", got %s", jsonType(value)))
			return
		}
		d.object(obj, f.Fields, to, at)
	case TypeMap:
		if f.Item != nil {
			d.objectMap(value, f, to, at)
			return
		}
		d.texts(value, f, to, at)
	default:
		if fault := scalar(value, f, to); fault != nil {
			d.faults.Report(at, fault)
			d.unsure = d.unsure || len(f.Enum) > 0
		}
	}
}

// texts fills a map of text to text. Where it may hold credentials, a reference may
// be written as one.
func (d *decoder) texts(value any, f *Field, to reflect.Value, at string) {
	obj, ok := value.(map[string]any)
	if !ok {
		d.faults.Report(at, notObject.New().Extended(" with string values, got %s", jsonType(value)))
		return
	}
	out := make(map[string]string, len(obj))
	for _, key := range sortedKeys(obj) {
		entry, ok := d.entry(key, obj[key], f, at+"/"+escapePointer(key))
		if !ok {
			continue
		}
		switch v := entry.(type) {
		case string:
			out[key] = v
		case json.Number:
			out[key] = v.String()
		case bool:
			out[key] = strconv.FormatBool(v)
		default:
			if s, ok := v.(map[string]any); ok && f.Credentials && isRef(s) {
				d.reference(s, key, out, at)
				continue
			}
			d.faults.Report(at+"/"+escapePointer(key), notText.New().Extended(", got %s", jsonType(v)))
		}
	}
	to.Set(reflect.ValueOf(out))
}

// reference puts a secret's reference into a map of texts.
func (d *decoder) reference(ref map[string]any, key string, out map[string]string, at string) {
	var s Secret
	if fault := secret(ref, reflect.ValueOf(&s).Elem()); fault != nil {
		d.faults.Report(at+"/"+escapePointer(key), fault)
		return
	}
	out[key] = credentialText(key, s)
}
