package convert

import (
	"strings"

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
		if v = embedded(v); returnsText {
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
	if parsed, err := new(value.Parser).Parse(text); err == nil {
		return parsed
	}
	return v
}
