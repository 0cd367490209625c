package operations_test

import (
	"encoding/json"
	"slices"
	"testing"

	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/projectapi"
)

func TestIgnoredSettingsAreReported(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{})
	const spec = `{"transport":"topic","topic":{"name":"t"},"service":"signalbox.echo","socket":{"ping_every":"5s"}}`
	const want = "channel c: socket is ignored, because it applies only when upgrade is websocket"
	created := kittest.Must(n.API.Call(t.Context(), definitionapi.CreateDefinitionOp, definitionapi.CreateDefinitionInput{Kind: "channel", Body: definitionapi.CreateDefinition{Name: "c", Spec: json.RawMessage(spec)}}))(t)
	documents := []projectapi.Document{{Name: "c.yaml", Text: `{"kind":"channel","name":"c","spec":` + spec + "}"}}
	applied := kittest.Must(n.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: documents})))(t)
	if !slices.Contains(created.Warnings, want) || !slices.Contains(applied.Warnings, want) {
		t.Errorf("the warnings are %q and %q, want %q", created.Warnings, applied.Warnings, want)
	}
}
