package integrationadmin

import (
	"net/http"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/propose"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
)

// Limits of the examples for a pattern.
const (
	maxExampleBytes = 100_000
	maxOtherTexts   = 20
)

func derivePattern(_ *endpoint.Call, in wire.Body[integrationapi.PatternRequest]) (integrationapi.Patterns, error) {
	example := propose.Marked{Before: in.Body.Before, Part: in.Body.Marked, After: in.Body.After}
	size := len(example.Before) + len(example.Part) + len(example.After) + len(strings.Join(in.Body.Others, ""))
	if size > maxExampleBytes || len(in.Body.Others) > maxOtherTexts {
		return integrationapi.Patterns{}, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid,
			"the examples exceed the limit of %d bytes or %d further texts; shorten them", maxExampleBytes, maxOtherTexts)
	}
	out := integrationapi.Patterns{Items: []integrationapi.Pattern{}}
	for _, p := range propose.Patterns(example, in.Body.Others) {
		out.Items = append(out.Items, integrationapi.Pattern{Kind: p.Kind, Pattern: p.Text, Position: p.Position, Found: p.Found})
	}
	return out, nil
}
