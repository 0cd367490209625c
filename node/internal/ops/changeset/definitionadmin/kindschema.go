package definitionadmin

import (
	"context"
	"time"

	"signalbox.internal/odb"
)

// presets has, for each kind and field that the app presets, a spec that uses the field.
var presets = map[string]map[string]string{
	"outgoing": {
		"modbus.response_timeout": `{"type":"modbus","modbus":{"response_timeout":"1s"}}`,
	},
	"channel": {
		"mcp": `{"body":"mcp"}`,
	},
}

// kindSchema returns the JSON Schema of a kind. During an upgrade, its keyword x-unsupported marks the
// fields that the app must not preset, because another member lacks them.
func (h Handlers) kindSchema(ctx context.Context, k odb.Kind) map[string]any {
	schema := odb.Schema(k)
	if presets[k.Name] == nil {
		return schema
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second) // kinds are also served without the ODB
	defer cancel()
	unsupported := map[string]bool{}
	for field, spec := range presets[k.Name] {
		if err := h.Changes.Admit(ctx, []odb.Change{{Kind: k.Name, Name: "new", Spec: []byte(spec)}}); odb.KindOf(err) == odb.Invalid {
			unsupported[field], schema["x-unsupported"] = true, unsupported
		}
	}
	return schema
}
