package value

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"strconv"
	"unicode/utf8"
)

// JSON is JavaScript's JSON.stringify, except that an absent value gives null.
func JSON(v any) string { return string(Append(nil, v)) }

// Append appends [JSON]. Other Go types pass through [From].
func Append(out []byte, v any) []byte {
	switch v := v.(type) {
	case string:
		return AppendString(out, v)
	case Number:
		if v.IsFinite() {
			return append(out, v...)
		}
	case Date:
		if v != InvalidDate {
			return AppendString(out, string(v))
		}
	case bool:
		return strconv.AppendBool(out, v)
	case *Object:
		return appendObject(out, v)
	case []any:
		return appendList(out, v)
	case nil, NullValue:
	default:
		return Append(out, From(v))
	}
	return append(out, "null"...)
}

func appendObject(out []byte, o *Object) []byte {
	labels, _ := o.Shape().Labels()
	out = append(out, '{')
	start := len(out)
	for i, v := range o.Values() {
		if v == nil {
			continue
		}
		if len(out) > start {
			out = append(out, ',')
		}
		out = Append(append(append(out, labels[i]...), ':'), v)
	}
	return append(out, '}')
}

func appendList(out []byte, list []any) []byte {
	out = append(out, '[')
	for i, element := range list {
		if i > 0 {
			out = append(out, ',')
		}
		out = Append(out, element)
	}
	return append(out, ']')
}

// verbatim marks the bytes that a JSON string contains as they are, wherever they occur.
var verbatim = func() (marks [256]bool) {
	for b := ' '; b < utf8.RuneSelf; b++ {
		marks[b] = b != '"' && b != '\\'
	}
	return marks
}()

// AppendString appends the JSON of a text. An unpaired surrogate is escaped, and any other invalid byte becomes U+FFFD.
func AppendString(out []byte, s string) []byte {
	out = append(out, '"')
	from := 0
	for i := 0; i < len(s); {
		if verbatim[s[i]] {
			i++
			continue
		}
		r, size := DecodeRune(s[i:])
		if r < utf8.RuneSelf || isSurrogate(r) || size == 1 {
			out = appendEscaped(append(out, s[from:i]...), r)
			from = i + size
		}
		i += size
	}
	return append(append(out, s[from:]...), '"')
}

func appendEscaped(out []byte, r rune) []byte {
	const digits = "0123456789abcdef"
	switch r {
	case '"', '\\':
		return append(out, '\\', byte(r))
	case '\b', '\t', '\n', '\f', '\r':
		return append(out, '\\', "btn-fr"[r-'\b'])
	case utf8.RuneError:
		return utf8.AppendRune(out, r)
	}
	return append(out, '\\', 'u', digits[r>>12], digits[r>>8&15], digits[r>>4&15], digits[r&15])
}

var encoding = json.JoinOptions(
	jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true), jsontext.PreserveRawStrings(true), json.Deterministic(true),
)

var decoding = json.JoinOptions(encoding, json.WithUnmarshalers(json.UnmarshalFunc(func(data []byte, v *any) (err error) {
	*v, err = Parse(data)
	return err
})))

// Marshal encodes a Go struct with encoding/json/v2. Its fields of type any may hold values.
func Marshal(v any) ([]byte, error) { return json.Marshal(v, encoding) }

// Unmarshal decodes into a Go struct with encoding/json/v2. Its fields of type any get values.
func Unmarshal(data []byte, into any) error { return json.Unmarshal(data, into, decoding) }
