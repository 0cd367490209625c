package editor

import (
	"testing"

	"signalbox.internal/node/internal/integration/generate"
)

func TestPreviewNeedsScriptOnlyForExpressions(t *testing.T) {
	for value, wantScript := range map[string]bool{"a": false, "$unavailable": false, "{expression: record.a}": true} {
		m, err := generate.Parse([]byte("{name: a, source: {channel: {}}, targets: [{name: t, publish: {broker: topic, topic: t}, fields: [{to: a, value: " + value + "}]}]}"))
		if err != nil {
			t.Fatal(err)
		}
		if got := previewPackage(generate.Generate(m)).Direct == nil; got != wantScript {
			t.Errorf("%s: needs a script: %t, want %t", value, got, wantScript)
		}
	}
}
