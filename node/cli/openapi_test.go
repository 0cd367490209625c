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
signalbox set security shop type=basic username=shop password=a-long-password 2>&1
signalbox set channel stock path=/stock method=POST body=soap service=items.get security=shop soap.username_token=text
signalbox openapi stock -o yaml 2>&1
`)
	for _, want := range []string{
		"the channel does not exist", "rejected", "warning: channel rest: GET is omitted",
		"warning: channel stock: OpenAPI has no security scheme", "description: Requires a WS-Security UsernameToken",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("the output lacks %q:\n%s", want, out)
		}
	}
}
