package identify

import (
	"strings"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Plain returns what JSON makes of a single value: a date is text, and an absent value or NaN is null.
func Plain(v any) any {
	switch typed := v.(type) {
	case nil:
		return value.Null
	case value.Number:
		if !typed.IsFinite() {
			return value.Null
		}
	case value.Date:
		if typed == value.InvalidDate {
			return value.Null
		}
		return string(typed)
	}
	return v
}

// ScalarText returns a text in which 7 equals "7", and null equals "". A list or an object gives its JSON.
func ScalarText(v any) string {
	switch v := Plain(v).(type) {
	case string:
		if !utf8.ValidString(v) { // stored digests have gjson's replacement of unpaired surrogates
			return gjson.Parse(value.JSON(v)).Str
		}
		return v
	case value.Number:
		return string(v)
	case value.NullValue:
		return ""
	default:
		return value.JSON(v)
	}
}

// ExactText is like [ScalarText]. An XML element without child elements gives its text, and any other list or object
// its canonical form.
func ExactText(v any) string {
	switch v := v.(type) {
	case *value.Object:
		if text := v.Get("#text"); text != nil && hasOnlyAttributes(v) {
			return ExactText(text)
		}
	case []any:
	default:
		return ScalarText(v)
	}
	return string(AppendForm(nil, v))
}

func hasOnlyAttributes(element *value.Object) bool {
	for name, v := range element.All() {
		if v != nil && !strings.HasPrefix(name, "@") && !strings.HasPrefix(name, "#") {
			return false
		}
	}
	return true
}

// WithoutHandles returns a copy in which each blob has the digest of its bytes instead of its handle.
func (c *Counter) WithoutHandles(v any) (_ any, err error) {
	switch v := v.(type) {
	case []any:
		list := make([]any, len(v))
		for i, element := range v {
			if list[i], err = c.WithoutHandles(element); err != nil {
				return nil, err
			}
		}
		return list, nil
	case *value.Object:
		var b value.Builder
		for key, member := range v.All() {
			if id, ok := member.(string); ok && key == "$blob" {
				member, err = c.digestOfBlob(id)
			} else {
				member, err = c.WithoutHandles(member)
			}
			if err != nil {
				return nil, err
			}
			b.Set(key, member)
		}
		return b.Object(), nil
	}
	return v, nil
}
