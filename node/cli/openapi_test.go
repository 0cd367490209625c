package cli_test

import (
	"strings"
	"testing"
)

func TestOpenAPIGuide(t *testing.T) {
	out := runGuideThen(t, "openapi.md", `
signalbox openapi missing 2>&1 || echo rejected
signalbox set channel rest 'path=/items/{rest...}' service=items.get
signalbox openapi 2>&1 > openapi.json
`)
	for _, want := range []string{"the channel does not exist", "rejected", "warning: channel rest: GET is omitted"} {
		if !strings.Contains(out, want) {
			t.Errorf("the output lacks %q:\n%s", want, out)
		}
	}
}
