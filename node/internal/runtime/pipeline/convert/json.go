package convert

import (
	"fmt"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// toJSON accepts any value. Text that is a JSON object or array is parsed, and other text is a JSON string.
func toJSON(o *options) Converter {
	fallback, returnsText := o.given.Get("default"), o.As != ""
	o.Default, o.As = "", ""
	asText := toText(o)
	return func(v any) (any, error) {
		if text, isText := v.(string); isText {
			v = value.Trim(text)
		}
		if value.IsMissing(v) || v == "" || IsNil(v) {
			v = fallback
		}
		if v == nil {
			return asText(nil)
		}
		v = embedded(v)
		if returnsText {
			return asText(value.JSON(v))
		}
		return v, nil
	}
}

func embedded(v any) any {
	text := value.Trim(value.AsString(v))
	if !strings.HasPrefix(text, "[") && !strings.HasPrefix(text, "{") {
		return v
	}
	if parsed, err := new(value.Parser).Parse(escapeSurrogates(text)); err == nil {
		return parsed
	}
	return v
}

// escapeSurrogates retains those that are unpaired, which the parser would replace as invalid UTF-8.
func escapeSurrogates(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	var out []byte
	for text != "" {
		r, size := value.DecodeRune(text)
		if utf16.IsSurrogate(r) {
			out = fmt.Appendf(out, `\u%x`, r)
		} else {
			out = append(out, text[:size]...)
		}
		text = text[size:]
	}
	return string(out)
}
