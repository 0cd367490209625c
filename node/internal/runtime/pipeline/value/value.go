// Package value holds the records and results of integrations. A value is one of:
//
//	nil       absent
//	Null      an explicit null
//	string    in WTF-8, which retains unpaired surrogates
//	Number, bool
//	Date      only from a script
//	[]any, *Object
//
// Stored IDs are digests of the JSON of values, and scripts receive them. Numbers, the order of keys and JSON
// therefore follow JavaScript. A value is never changed once another part can see it.
package value

import (
	"math"
	"strconv"
	"strings"

	"signalbox.internal/node/library/number"
)

// NullValue is the type of [Null].
type NullValue struct{}

// Null is an explicit null. Compare with it directly: v == value.Null.
var Null any = NullValue{}

// MarshalJSON implements json.Marshaler.
func (NullValue) MarshalJSON() ([]byte, error) { return []byte("null"), nil }

// Date is a script's Date in RFC 3339, or [InvalidDate].
type Date string

// InvalidDate is the text of a Date without a time.
const InvalidDate Date = "Invalid Date"

// Number is the text of a number, as JavaScript writes it. One that a float cannot hold retains all its digits. Only a
// script produces NaN and the infinities.
type Number string

// Int returns the number for an integer.
func Int[T ~int | ~int64](i T) Number { return Number(strconv.FormatInt(int64(i), 10)) }

// Float returns the number for a float.
func Float(f float64) Number {
	switch size := math.Abs(f); {
	case size == 0:
		return "0"
	case math.IsInf(f, 0):
		return Number(strings.TrimPrefix(strconv.FormatFloat(f, 'f', -1, 64), "+") + "inity")
	case size >= 1e-6 && size < 1e21:
		return Number(strconv.FormatFloat(f, 'f', -1, 64))
	}
	return Number(strings.Replace(strconv.FormatFloat(f, 'e', -1, 64), "e-0", "e-", 1))
}

// NumberOf returns the number for a valid JSON literal, such as 6.3 for 6.30.
func NumberOf(literal string) Number {
	if short, ok := shortened(literal); ok {
		return Number(short)
	}
	if !number.Held(literal) {
		return Number(literal)
	}
	return Float(Number(literal).Float())
}

// shortened handles most literals, which JavaScript writes in the same way except for the zeros that end a fraction.
func shortened(literal string) (_ string, ok bool) {
	const alwaysHeld = 15
	if len(literal) > alwaysHeld {
		return "", false
	}
	end, hasPoint := 0, false
	for i := range len(literal) {
		switch b := literal[i]; {
		case b == 'e', b == 'E':
			return "", false
		case b == '.':
			hasPoint = true
		case b != '0' || !hasPoint:
			end = i + 1
		}
	}
	literal = literal[:end]
	return literal, literal != "-0" && !strings.HasPrefix(strings.TrimPrefix(literal, "-"), "0.000000")
}

// Float returns the nearest float.
func (n Number) Float() float64 {
	f, _ := strconv.ParseFloat(string(n), 64) //nolint:errcheck // beyond its range, the result is an infinity
	return f
}

// IsFinite reports whether JSON can hold the number.
func (n Number) IsFinite() bool { return n != "NaN" && n != "Infinity" && n != "-Infinity" }

// IsLong reports whether a float cannot hold the number. A script sees it as a bigint or a boxed number.
func (n Number) IsLong() bool { return n.IsFinite() && !number.Held(string(n)) }

// MarshalJSON implements json.Marshaler.
func (n Number) MarshalJSON() ([]byte, error) { return Append(nil, n), nil }

// IsMissing reports whether a value is absent or null.
func IsMissing(v any) bool { return v == nil || v == Null }

// Or returns fallback if a value is absent or null.
func Or(v, fallback any) any {
	if IsMissing(v) {
		return fallback
	}
	return v
}

// Get returns the value below some names, or nil.
func Get(v any, names ...string) any {
	for _, name := range names {
		o, _ := v.(*Object)
		v = o.Get(name)
	}
	return v
}

// AsString returns a value that is a string, and otherwise "".
func AsString(v any) string {
	s, _ := v.(string)
	return s
}

// AsInt returns a value that is a number without its fraction, and otherwise 0.
func AsInt(v any) int {
	n, _ := v.(Number)
	return int(n.Float())
}

// AsObject returns a value that is an object, and otherwise nil.
func AsObject(v any) *Object {
	o, _ := v.(*Object)
	return o
}

// AsList returns a value that is a list, and otherwise nil.
func AsList(v any) []any {
	list, _ := v.([]any)
	return list
}

// Same is JavaScript's ===, so a list or an object equals only itself.
func Same(a, b any) bool {
	list, isList := a.([]any)
	if !isList {
		return a == b
	}
	other, isList := b.([]any)
	return isList && len(list) == len(other) && (len(list) == 0 || &list[0] == &other[0])
}

// IsTruthy is JavaScript's Boolean.
func IsTruthy(v any) bool {
	switch v := v.(type) {
	case nil, NullValue:
		return false
	case bool:
		return v
	case string:
		return v != ""
	case Number:
		return v != "0" && v != "NaN"
	}
	return true
}

// String is JavaScript's String.
func String(v any) string {
	switch v := v.(type) {
	case nil:
		return "undefined"
	case string:
		return v
	case Number:
		return string(v)
	case Date:
		return string(v)
	case *Object:
		return "[object Object]"
	case []any:
		parts := make([]string, len(v))
		for i, element := range v {
			parts[i] = String(Or(element, ""))
		}
		return strings.Join(parts, ",")
	}
	return JSON(v)
}

// Strings returns a list of texts as a value.
func Strings(texts []string) []any {
	list := make([]any, len(texts))
	for i, text := range texts {
		list[i] = text
	}
	return list
}
