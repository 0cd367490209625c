package sql

import (
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// paramRowsOf returns what [readParamRows] returns for the JSON of an integration's rows.
func paramRowsOf(objects []any, columns paramColumns) (paramRows, error) {
	if rows, ok := convertParamRows(objects, columns); ok {
		return rows, nil
	}
	return readParamRows(value.Append(nil, objects), columns) // it describes the error
}

func convertParamRows(objects []any, columns paramColumns) (rows paramRows, ok bool) {
	width := len(columns.names)
	if len(objects) > maxManyRows {
		return rows, false
	}
	rows = paramRows{values: make([]any, width*len(objects)), width: width, count: len(objects)}
	var shape *value.Shape
	places := make([]int, width) // of each parameter in shape
	for i, object := range objects {
		o := value.AsObject(object)
		if o == nil || o.Len() != width {
			return rows, false
		}
		if o.Shape() != shape {
			shape = o.Shape()
			for j, name := range columns.names {
				places[j] = shape.Index(name)
			}
			if slices.Contains(places, -1) {
				return rows, false
			}
		}
		row, values := rows.row(i), o.Values()
		for j, place := range places {
			if row[j], ok = paramOf(values[place]); !ok {
				return rows, false
			}
		}
	}
	return rows, true
}

// paramOf returns what [jsonReader.param] returns for the JSON of a value.
func paramOf(v any) (param any, ok bool) {
	switch typed := v.(type) {
	case nil:
		return nil, false
	case value.NullValue:
		return nil, true
	case bool:
		return v, true
	case string:
		if utf8.ValidString(typed) {
			return v, true
		}
	case value.Number:
		if strings.IndexByte(string(typed), '.') >= 0 {
			return decimal(typed), true
		}
		return numberParam(string(typed)), typed.IsFinite()
	}
	param, err := paramFromJSON(value.Append(nil, v))
	return param, err == nil
}

// valueOf returns the value that the JSON of [appendValue] has, and about the length of that JSON.
func valueOf(stored any) (v any, length int) {
	switch typed := stored.(type) {
	case nil:
		return value.Null, len("null")
	case bool:
		return stored, len("true")
	case string:
		if utf8.ValidString(typed) {
			return stored, len(typed) + len(`""`)
		}
	case int64:
		if typed <= maxExact && typed >= -maxExact {
			n := value.Int(typed)
			return n, len(n)
		}
	case float64:
		if !math.IsNaN(typed) && !math.IsInf(typed, 0) {
			n := value.Float(typed)
			return n, len(n)
		}
	}
	text := string(appendValue(nil, stored))
	return new(value.Parser).ParseValid(text), len(text)
}
