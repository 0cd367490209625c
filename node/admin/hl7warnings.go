package admin

import (
	"encoding/json"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/payload"
)

// layoutWarnings reports a channel with hl7_exact whose deployed service cannot accept its messages.
func (a *API) layoutWarnings(name string, spec json.RawMessage) []string {
	if !gjson.GetBytes(spec, "hl7_exact").Bool() {
		return nil
	}
	if info, _ := a.cfg.Services.Get(gjson.GetBytes(spec, "service").String()); payload.OmitsLayout(info.Input) {
		return []string{"channel " + name + ": " + payload.LayoutRemedy}
	}
	return nil
}
