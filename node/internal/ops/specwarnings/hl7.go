package specwarnings

import (
	"encoding/json"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/payload"
)

// layoutWarnings reports a channel with hl7_exact whose service cannot accept its messages.
func (k Checker) layoutWarnings(name string, spec json.RawMessage, after configuration) []string {
	if !gjson.GetBytes(spec, "hl7_exact").Bool() {
		return nil
	}
	service := gjson.GetBytes(spec, "service").String()
	input, planned := after.inputs[service]
	if !planned {
		info, _ := k.Services.Get(service)
		input = info.Input
	}
	if payload.OmitsLayout(input) {
		return []string{"channel " + name + ": " + payload.LayoutRemedy}
	}
	return nil
}
