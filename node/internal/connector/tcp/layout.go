package tcp

import (
	"github.com/tidwall/gjson"

	"signalbox.internal/node/service"
)

// restoreLayout gives a forwarded message the layout that its service's input type lacks. A layout
// changes no value, so the service's changes remain. The control ID identifies the received message.
func (a *hl7Args) restoreLayout(call *service.Call) {
	layout := call.OmittedLayout(textAt(a.message, "MSH-10"))
	if layout == "" || a.Message[0] != '{' || gjson.GetBytes(a.Message, "layout").Exists() {
		return
	}
	whole := append([]byte(`{"layout":`+layout+","), a.Message[1:]...)
	if m, err := readMessage(whole); err == nil { // the sender of a JSON body can have damaged it
		a.Message, a.message = whole, m
	}
}
