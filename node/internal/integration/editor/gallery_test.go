package editor

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/generate"
)

func TestNewIntegrationsHaveTheListedOrder(t *testing.T) {
	for _, starter := range Gallery("new", "UTC").Items {
		if code := generate.Generate(starter.Model).Files["src/integration.ts"]; !strings.Contains(code, `order: "listed"`) {
			t.Errorf("%s: got the code\n%s\nwant the listed order", starter.ID, code)
		}
	}
}
