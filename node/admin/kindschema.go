package admin

import (
	"context"
	"time"

	"signalbox.internal/odb"
)

// kindSchema returns the JSON Schema of a kind. During an upgrade, its keyword x-unsupported marks the
// fields that the app must not preset, because another member lacks them.
func (a *API) kindSchema(ctx context.Context, k odb.Kind) map[string]any {
	schema := odb.Schema(k)
	if k.Name != "outgoing" || a.cfg.Admit == nil {
		return schema
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second) // kinds are also served without the ODB
	defer cancel()
	if err := a.cfg.Admit(ctx, []odb.Change{{Kind: k.Name, Name: "new", Spec: []byte(`{"wait_throttled":true}`)}}); odb.KindOf(err) == odb.Invalid {
		schema["x-unsupported"] = map[string]bool{"wait_throttled": true}
	}
	return schema
}
