package effective_test

import (
	"testing"

	"signalbox.internal/node/internal/integration/effective"
	"signalbox.internal/node/internal/integration/generate"
)

func TestServiceThatOverwritesIsOrdered(t *testing.T) {
	for settings, want := range map[string]string{
		"targets: [{http: {method: POST}}]":                                 "",
		"targets: [{sql: {mode: insert}}]":                                  "",
		"targets: [{http: {method: POST}}, {http: {method: PUT}}]":          "a.run",
		"targets: [{http: {method: PATCH}, queue: true}]":                   "a.run",
		"service: own, targets: [{sql: {mode: upsert, key: [id]}}]":         "own",
		"steps: [{changed: {key: [id]}}], targets: [{sql: {mode: insert}}]": "a.run",
	} {
		files := map[string][]byte{"integration.yaml": []byte("{version: 1, name: a, " + settings + "}"), generate.IntegrationFile: []byte("// edited")}
		if got := effective.Code(files).Ordered; got != want {
			t.Errorf("%s: got %q; want %q", settings, got, want)
		}
	}
}
