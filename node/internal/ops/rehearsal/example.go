package rehearsal

import (
	"encoding/json"
	"unicode/utf8"

	"signalbox.internal/odb/textlimit"
)

// excerptLead is how many bytes of an excerpt precede the first difference.
const excerptLead = 64

// redact applies the content rule of a source to the values of a difference.
func (cfg Config) redact(source, field string, before, after json.RawMessage) (_, _ json.RawMessage) {
	if before != nil {
		before = cfg.Redact(source, field, before)
	}
	if after != nil {
		after = cfg.Redact(source, field, after)
	}
	return before, after
}

// exampleValues returns the values of a difference without secrets. A long one becomes an excerpt, as text, that
// includes the first position at which they differ.
func exampleValues(before, after json.RawMessage, mask func(string) string) (_, _ json.RawMessage) {
	b, a := mask(string(before)), mask(string(after))
	start := 0
	if max(len(b), len(a)) > maxValue {
		start = max(0, commonPrefix(textOfValue(b), textOfValue(a))-excerptLead)
	}
	return excerpt(b, start), excerpt(a, start)
}

// excerpt returns nil for an absent value. start is a position in its text.
func excerpt(value string, start int) json.RawMessage {
	switch {
	case value == "":
		return nil
	case start == 0 && len(value) <= maxValue && json.Valid([]byte(value)):
		return json.RawMessage(value)
	}
	text := textOfValue(value)
	for start > 0 && !utf8.RuneStart(text[start]) {
		start--
	}
	if start > 0 {
		text = "…" + text[start:]
	}
	quoted, _ := json.Marshal(textlimit.Bytes(text, maxValue)) //nolint:errcheck // a string always encodes
	return quoted
}

// textOfValue returns the content of a JSON string, and any other value unchanged.
func textOfValue(value string) string {
	text := value
	_ = json.Unmarshal([]byte(value), &text) // it sets text only for a string
	return text
}

func commonPrefix(a, b string) (length int) {
	for length < min(len(a), len(b)) && a[length] == b[length] {
		length++
	}
	return length
}
