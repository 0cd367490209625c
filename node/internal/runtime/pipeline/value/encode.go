package value

import (
	"encoding/binary"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"math/bits"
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

// verbatimPrefix returns the number of such bytes with which a text starts. It examines eight at a time.
func verbatimPrefix(s string) int {
	const ones, highBits = 0x0101010101010101, 0x8080808080808080
	i := 0
	for ; i+8 <= len(s); i += 8 {
		word := binary.LittleEndian.Uint64([]byte(s[i : i+8]))
		// A subtraction sets the high bit of the first byte that is below a space, a quote or a backslash.
		marks := word | (word - ' '*ones) | ((word ^ '"'*ones) - ones) | ((word ^ '\\'*ones) - ones)
		if marks &= highBits; marks != 0 {
			return i + bits.TrailingZeros64(marks)/8
		}
	}
	for i < len(s) && verbatim[s[i]] {
		i++
	}
	return i
}

// AppendString appends the JSON of a text. An unpaired surrogate is escaped, and any other invalid byte becomes U+FFFD.
func AppendString(out []byte, s string) []byte {
	out = append(out, '"')
	from := 0
	for i := verbatimPrefix(s); i < len(s); i += verbatimPrefix(s[i:]) {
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
