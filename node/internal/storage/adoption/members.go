package adoption

import (
	"encoding/json"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/odb"
)

// text returns the value of a field of a spec; empty if it is omitted. Dots separate nested names.
func text(spec json.RawMessage, field string) string { return gjson.GetBytes(spec, field).String() }

// omits reports whether a spec lacks a field. As in [odb.Decode], null is no value.
func omits(spec json.RawMessage, field string) bool {
	return gjson.GetBytes(spec, field).Type == gjson.Null
}

// has reports whether a field of a stored spec has a value, which is canonical JSON.
func has(spec json.RawMessage, field, value string) bool {
	return gjson.GetBytes(spec, field).Raw == value
}

// with returns a spec in which a field has a JSON value. The result is not canonical. A malformed
// spec is returned as it is.
func with(spec json.RawMessage, field, value string) json.RawMessage {
	var members map[string]json.RawMessage
	if len(spec) > 0 && json.Unmarshal(spec, &members) != nil {
		return spec
	}
	if members == nil {
		members = map[string]json.RawMessage{}
	}
	if name, rest, nested := strings.Cut(field, "."); nested {
		members[name] = with(members[name], rest, value)
	} else {
		members[name] = json.RawMessage(value)
	}
	out, err := json.Marshal(members)
	if err != nil {
		return spec
	}
	return out
}

// stored returns a spec in its stored form, with what [odb.EncodeLike] retains of like.
func stored(kind string, spec, like json.RawMessage) (json.RawMessage, error) {
	decoded, err := odb.Decode(kind, spec)
	if err != nil {
		return nil, err
	}
	return odb.EncodeLike(decoded, like)
}
