package merge

import (
	"encoding/json"
	"maps"

	"signalbox.internal/odb"
)

// RuntimeFields maps kinds to the names of their run-time fields, which are never nested.
type RuntimeFields map[string][]string

// NewRuntimeFields finds the run-time fields of all kinds.
func NewRuntimeFields() RuntimeFields {
	all := RuntimeFields{}
	for _, kind := range odb.Kinds() {
		for _, f := range odb.Fields(kind.New()) {
			if f.Class == odb.ClassRuntime {
				all[kind.Name] = append(all[kind.Name], f.Name)
			}
		}
	}
	return all
}

// Retain returns spec with the run-time fields of current, or with none if current is nil. The
// result is not canonical. A malformed spec is returned as it is.
func (r RuntimeFields) Retain(kind string, spec, current json.RawMessage) json.RawMessage {
	var given, own map[string]json.RawMessage
	if len(r[kind]) == 0 || json.Unmarshal(spec, &given) != nil {
		return spec
	}
	_ = json.Unmarshal(current, &own) // a new definition has no spec
	out := map[string]json.RawMessage{}
	maps.Copy(out, given)
	for _, name := range r[kind] {
		if delete(out, name); own[name] != nil {
			out[name] = own[name]
		}
	}
	return encode(out)
}
