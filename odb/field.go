package odb

import (
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"signalbox.internal/odb/protocol"
)

// FieldType says what a field of a spec holds.
type FieldType string

// The types of fields.
const (
	TypeString   FieldType = "string"
	TypeInteger  FieldType = "integer"
	TypeNumber   FieldType = "number"
	TypeBoolean  FieldType = "boolean"
	TypeDuration FieldType = "duration" // written as "2s"
	TypeSize     FieldType = "size"     // written as "1MiB"
	TypeSecret   FieldType = "secret"   // write-only
	TypeList     FieldType = "list"     // Item says of what
	TypeMap      FieldType = "map"      // text to text, or to objects if Item is set
	TypeObject   FieldType = "object"   // Fields says with what
	TypeJSON     FieldType = "json"     // any value, see [JSON]
)

// Field describes one field of a spec, read off its struct tags: `json` (name),
// `title`, `help`, `default`, `enum` (comma-separated; * stands for all values that the
// `when` of other fields have), `ref` (a kind),
// `required`, `unless` ("body=mcp": not required with that value of that field),
// `when` ("type=http,sql": only with that value of that field), `or` (an earlier
// boolean field that makes the field apply regardless of `when`),
// `min`, `max`, `multiline`, `example`, `credentials` (a map of texts in which
// credentials are kept like secrets), `literal` (cannot be bound to a variable).
//
// `default_if` ("type=imap:5m") is another default for one value of an earlier field. `was` is the
// default of the previous release, if it differed; see [EncodeLike].
//
// Every field but an object needs `class`, a [FieldClass]. `with` names a field of the same
// object with which a merge treats it as one value.
//
// Some tags affect only forms, through [Schema]: `advanced` folds the field; `show`
// ("body=soap" or "driver!=sqlite") hides it while it is empty and the condition is false, and
// may name a field of an enclosing object; `oneof` titles a choice among the fields that share it.
// `rank` sorts a field from 1 to 9, where required fields have 2 and others 5; `beside` names the
// field whose row it shares; `types` limits what is offered for a `ref` (see suitableTypes).
type Field struct {
	Name      string    `json:"name"`
	Title     string    `json:"title"`
	Help      string    `json:"help,omitempty"`
	Type      FieldType `json:"type"`
	Default   string    `json:"default,omitempty"`
	Example   string    `json:"example,omitempty"`
	Enum      []string  `json:"enum,omitempty"`
	Ref       string    `json:"ref,omitempty"` // the kind that the text names
	Required  bool      `json:"required,omitempty"`
	Multiline bool      `json:"multiline,omitempty"`
	WhenField string    `json:"when_field,omitempty"` // applies only while that field …
	WhenIn    []string  `json:"when_in,omitempty"`    // … has one of these values
	WhenOr    string    `json:"when_or,omitempty"`    // … or this boolean field is true
	Min       *int64    `json:"min,omitempty"`
	Max       *int64    `json:"max,omitempty"`
	Item      *Field    `json:"item,omitempty"`
	Fields    []Field   `json:"fields,omitempty"`

	Credentials bool `json:"credentials,omitempty"` // credentials in the map are secrets
	Variable    bool `json:"variable,omitempty"`    // accepts {"var": NAME}; for a map, its values do

	Class FieldClass `json:"-"`
	With  string     `json:"-"`
	Was   string     `json:"-"`

	index    int           // in the struct
	chooser  int           // index of WhenField in the struct; -1 when the field always applies
	enabler  int           // index of WhenOr in the struct, if it is set
	standard reflect.Value // Default in the field's own type
	declared reflect.Type  // of a declared protocol's settings, to which the struct's field points
	optional bool          // the struct's field is a pointer to the object

	defaultIf *conditionalDefault

	unless      string
	literal     bool
	advanced    bool
	show, oneOf string
	rank        *int64
	beside      string
	refTypes    string
}

// Fields describes the fields of a spec, in the order of its declaration. They
// are shared: read only.
func Fields(spec Spec) []Field {
	t := reflect.TypeOf(spec).Elem()
	if fields, ok := fieldTable()[t]; ok {
		return fields
	}
	return structFields(t)
}

// fieldCache holds the fields of every kind, because reading tags takes longer than decoding a spec.
var fieldCache atomic.Pointer[cachedFields]

type cachedFields struct {
	byType    map[reflect.Type][]Field
	protocols int // how many were declared
}

func fieldTable() map[reflect.Type][]Field {
	protocols := protocol.Declared()
	if cached := fieldCache.Load(); cached != nil && cached.protocols >= len(protocols) {
		return cached.byType
	}
	table := map[reflect.Type][]Field{}
	for _, k := range Kinds() {
		t := reflect.TypeOf(k.New()).Elem()
		table[t] = withProtocols(t, structFields(t), protocols)
		if _, ok := k.New().(bindable); ok {
			markBindable(table[t])
		}
	}
	fieldCache.Store(&cachedFields{table, len(protocols)})
	return table
}

func structFields(t reflect.Type) []Field {
	var fields []Field
	for i := range t.NumField() {
		sf := t.Field(i)
		name, _, _ := strings.Cut(sf.Tag.Get("json"), ",")
		if name == "" || name == "-" {
			continue
		}
		f := typed(sf.Type)
		f.index, f.Name = i, name
		f.readTags(sf.Tag)
		if sf.Tag.Get("enum") == "*" {
			f.Enum = whenValues(t, f.Name)
		}
		f.chooser = -1
		if j := slices.IndexFunc(fields, func(other Field) bool { return other.Name == f.WhenField }); j >= 0 {
			f.chooser = fields[j].index
		}
		if j := slices.IndexFunc(fields, func(other Field) bool { return other.Name == f.WhenOr }); j >= 0 {
			f.enabler = fields[j].index
		}
		f.standard = f.defaultIn(sf.Type)
		f.defaultIf = f.readDefaultIf(sf, fields)
		fields = append(fields, f)
	}
	return fields
}

// whenValues returns the values of a field on which other fields of the struct depend,
// in the order of their declaration.
func whenValues(t reflect.Type, name string) []string {
	var all []string
	for other := range t.Fields() {
		field, values, _ := strings.Cut(other.Tag.Get("when"), "=")
		if field != name || values == "" {
			continue
		}
		for value := range strings.SplitSeq(values, ",") {
			if !slices.Contains(all, value) {
				all = append(all, value)
			}
		}
	}
	return all
}

func (f *Field) readTags(tag reflect.StructTag) {
	f.Title, f.Help = tag.Get("title"), tag.Get("help")
	f.Default, f.Example = tag.Get("default"), tag.Get("example")
	f.Ref, f.WhenOr = tag.Get("ref"), tag.Get("or")
	f.Class, f.With = FieldClass(tag.Get("class")), tag.Get("with")
	f.Required = tag.Get("required") == "true"
	f.unless, f.Was = tag.Get("unless"), tag.Get("was")
	f.Multiline = tag.Get("multiline") == "true"
	f.literal = tag.Get("literal") == "true"
	f.Credentials = tag.Get("credentials") == "true"
	f.advanced, f.show, f.oneOf = tag.Get("advanced") == "true", tag.Get("show"), tag.Get("oneof")
	f.rank, f.beside, f.refTypes = bound(tag.Get("rank")), tag.Get("beside"), tag.Get("types")
	f.Min, f.Max = bound(tag.Get("min")), bound(tag.Get("max"))
	if enum := tag.Get("enum"); enum != "" {
		f.Enum = strings.Split(enum, ",")
	}
	if field, values, ok := strings.Cut(tag.Get("when"), "="); ok {
		f.WhenField, f.WhenIn = field, strings.FieldsFunc(values, func(r rune) bool { return r == ',' })
	}
	if f.Item != nil {
		f.Item.Ref, f.Item.Enum, f.Item.refTypes = f.Ref, f.Enum, f.refTypes
	}
}

// defaultIn returns the default as a value of the field's own type, which is the
// zero value when there is none. A test holds every default of every kind to be
// a good value.
func (f *Field) defaultIn(t reflect.Type) reflect.Value {
	v := reflect.New(t).Elem()
	if f.Default == "" {
		return v
	}
	var d decoder
	switch def := f.defaultValue().(type) {
	case []any:
		v.Set(reflect.MakeSlice(t, len(def), len(def)))
		for i, item := range def {
			d.value(item, f.Item, v.Index(i), "")
		}
	default:
		d.value(def, f, v, "")
	}
	return v
}

func bound(tag string) *int64 {
	n, err := strconv.ParseInt(tag, 10, 64)
	if err != nil {
		return nil
	}
	return &n
}

func typed(t reflect.Type) Field {
	switch t {
	case reflect.TypeFor[Duration]():
		return Field{Type: TypeDuration}
	case reflect.TypeFor[Size]():
		return Field{Type: TypeSize}
	case reflect.TypeFor[Secret]():
		return Field{Type: TypeSecret}
	case reflect.TypeFor[JSON]():
		return Field{Type: TypeJSON}
	}
	switch t.Kind() {
	case reflect.Bool:
		return Field{Type: TypeBoolean}
	case reflect.Int, reflect.Int64:
		return Field{Type: TypeInteger}
	case reflect.Float64:
		return Field{Type: TypeNumber}
	case reflect.Slice:
		item := typed(t.Elem())
		return Field{Type: TypeList, Item: &item}
	case reflect.Map:
		if item := typed(t.Elem()); item.Type == TypeObject {
			return Field{Type: TypeMap, Item: &item}
		}
		return Field{Type: TypeMap}
	case reflect.Struct:
		return Field{Type: TypeObject, Fields: structFields(t)}
	case reflect.Pointer: // an object that is nil unless it is given, which keeps a released spec comparable
		return Field{Type: TypeObject, Fields: structFields(t.Elem()), optional: true}
	default:
		return Field{Type: TypeString}
	}
}

// choice returns what the object chose for the field on which f depends, and
// whether f applies with it. The choice is empty when it is not a good one.
func (f *Field) choice(object reflect.Value) (value string, applies bool) {
	if f.chooser < 0 {
		return "", true
	}
	value = object.Field(f.chooser).String()
	return value, slices.Contains(f.WhenIn, value) || f.WhenOr != "" && object.Field(f.enabler).Bool()
}

// waived reports whether a required field may be absent from a parsed object.
func (f *Field) waived(obj map[string]any) bool {
	field, value, ok := strings.Cut(f.unless, "=")
	return ok && obj[field] == value
}

// Condition says when the field applies, such as "type is http or sql"; empty if it always does.
func (f Field) Condition() string {
	if f.WhenField == "" {
		return ""
	}
	text := f.WhenField + " is " + strings.Join(f.WhenIn, " or ")
	if f.WhenOr != "" {
		text += ", or when " + f.WhenOr + " is true"
	}
	return text
}

// defaultValue returns the default as decoded JSON; nil when there is none.
func (f Field) defaultValue() any {
	if f.Default == "" {
		return nil
	}
	switch f.Type {
	case TypeBoolean:
		return f.Default == "true"
	case TypeInteger, TypeNumber:
		return json.Number(f.Default)
	case TypeList:
		var list []any
		for s := range strings.SplitSeq(f.Default, ",") {
			list = append(list, s)
		}
		return list
	default:
		return f.Default
	}
}
