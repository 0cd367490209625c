package endpoint

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

// isDryRun reports whether a request body sets its DryRun field, so that no handler can forget to
// mark a preview in the audit log.
func isDryRun(body any) bool {
	v := reflect.ValueOf(body)
	if v.Kind() != reflect.Struct {
		return false
	}
	field := v.FieldByName("DryRun")
	return field.Kind() == reflect.Bool && field.Bool()
}

// DecodeStrict reads JSON into a struct. What is not JSON is a bad request; an
// unknown field, a missing one and one of another type are faults with pointers.
func DecodeStrict(text []byte, into any, parseTime func(string) (time.Time, error)) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	var tree any
	if err := d.Decode(&tree); err != nil {
		return notJSON(text, err)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return Reject(http.StatusBadRequest, api.CodeBadRequest, "the request body has trailing data after the JSON value")
	}
	if resolveTimes(tree, reflect.TypeOf(into), parseTime) {
		var err error
		if text, err = Marshal(tree); err != nil {
			return err
		}
	}
	var faults odb.Faults
	checkType(tree, reflect.TypeOf(into).Elem(), "", &faults)
	if err := faults.Err("read", "the request body"); err != nil {
		return err
	}
	if err := json.Unmarshal(text, into); err != nil {
		faults.Report("", message.Of(err))
	}
	return faults.Err("read", "the request body")
}

func notJSON(text []byte, err error) error {
	if len(bytes.TrimSpace(text)) == 0 {
		return Reject(http.StatusBadRequest, api.CodeBadRequest, "the request body is empty; expected JSON")
	}
	if se, ok := errors.AsType[*json.SyntaxError](err); ok {
		before := text[:min(int64(len(text)), se.Offset)]
		line := bytes.Count(before, []byte("\n")) + 1
		column := len(before) - bytes.LastIndexByte(before, '\n') - 1
		return Reject(http.StatusBadRequest, api.CodeBadRequest, "the request body is not valid JSON: line %d, column %d: %v", line, column, err)
	}
	return Reject(http.StatusBadRequest, api.CodeBadRequest, "the request body is not valid JSON: unexpected end of input")
}

// checkType compares decoded JSON with the type that it shall become.
func checkType(value any, t reflect.Type, at string, faults *odb.Faults) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case value == nil || t == reflect.TypeFor[json.RawMessage]() || t.Kind() == reflect.Interface:
	case t == reflect.TypeFor[time.Time]():
		if text, ok := expect[string](value, "a string", at, faults); ok {
			fitTime(text, at, faults)
		}
	case t == reflect.TypeFor[[]byte](), t.Kind() == reflect.String:
		expect[string](value, "a string", at, faults)
	case t.Kind() == reflect.Bool:
		expect[bool](value, "a boolean", at, faults)
	case t.Kind() == reflect.Float64:
		expect[json.Number](value, "a number", at, faults)
	case t.Kind() == reflect.Slice:
		if list, ok := expect[[]any](value, "an array", at, faults); ok {
			for i, v := range list {
				checkType(v, t.Elem(), at+"/"+strconv.Itoa(i), faults)
			}
		}
	case t.Kind() == reflect.Map:
		if obj, ok := expect[map[string]any](value, "an object", at, faults); ok {
			for _, key := range keys(obj) {
				checkType(obj[key], t.Elem(), at+"/"+EscapePointer(key), faults)
			}
		}
	case t.Kind() == reflect.Struct:
		if obj, ok := expect[map[string]any](value, "an object", at, faults); ok {
			fitStruct(obj, t, at, faults)
		}
	default:
		fitNumber(value, at, faults)
	}
}

func fitStruct(obj map[string]any, t reflect.Type, at string, faults *odb.Faults) {
	var known []string
	for _, f := range reflect.VisibleFields(t) {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if f.Anonymous || name == "" || name == "-" {
			continue
		}
		known = append(known, name)
		value, given := obj[name]
		if value == nil && f.Type.Kind() != reflect.Slice { // null is an empty list, else nothing
			given = false
		}
		if !given && !strings.Contains(options, "omitempty") && !strings.Contains(options, "omitzero") {
			faults.Report(at+"/"+name, invalid.FieldRequired.New("field", name))
		}
		checkType(value, f.Type, at+"/"+name, faults)
	}
	for _, key := range keys(obj) {
		if !slices.Contains(known, key) {
			faults.Add(at+"/"+EscapePointer(key), "unknown field %.50q%s", key, Hint(key, known))
		}
	}
}

func fitTime(text, at string, faults *odb.Faults) {
	if _, err := time.Parse(time.RFC3339, text); err != nil {
		faults.Add(at, "invalid time %.40q; expected one such as 2026-11-23T15:04:05Z, or a duration such as 7d", text)
	}
}

func fitNumber(value any, at string, faults *odb.Faults) {
	n, ok := expect[json.Number](value, "a number", at, faults)
	if !ok {
		return
	}
	if _, err := n.Int64(); err != nil {
		faults.Add(at, "got %.40s; expected an integer", n)
	}
}

func expect[T any](value any, what, at string, faults *odb.Faults) (T, bool) {
	v, ok := value.(T)
	if !ok {
		faults.Add(at, "got %s; expected %s", typeName(value), what)
	}
	return v, ok
}

// typeName names the type of decoded JSON without its value, which may be a secret.
func typeName(value any) string {
	switch value.(type) {
	case string:
		return "a string"
	case json.Number:
		return "a number"
	case bool:
		return "a boolean"
	case []any:
		return "an array"
	default:
		return "an object"
	}
}

func keys(obj map[string]any) []string {
	out := make([]string, 0, len(obj))
	for k := range obj {
		out = append(out, k)
	}
	slices.Sort(out)
	return out
}

// EscapePointer escapes a key for a JSON pointer.
func EscapePointer(key string) string {
	return strings.ReplaceAll(strings.ReplaceAll(key, "~", "~0"), "/", "~1")
}

// SpecFaults moves the faults of an invalid spec to its place in the body.
func SpecFaults(err error) error {
	e, ok := errors.AsType[*odb.Error](err)
	if !ok || e.Kind != odb.Invalid || len(e.Faults) == 0 {
		return err
	}
	moved := *e
	moved.Faults = e.Faults.In("/spec")
	return &moved
}
