package consumer

import (
	"encoding/json"
	"strings"
	"testing"

	"signalbox.internal/node/service"
)

func TestSendHistory(t *testing.T) {
	t.Parallel()
	busy := &service.Error{Code: service.CodeOutgoing, Message: "not sent", Details: json.RawMessage(`{"sent":false,"busy":true}`)}
	late := service.Errorf(504, service.CodeTimeout, "no reply")
	var h sendHistory
	for i, e := range []*service.Error{busy, busy, late, busy, busy} {
		if got := h.explain(e, i+1).Message; strings.Contains(got, "delivered the message (no reply)") != (i > 2) {
			t.Errorf("attempt %d: %s", i+1, got)
		}
	}
	for i := range maxBusyRetries + 1 {
		if h.excuses(late) || h.excuses(busy) != (i < maxBusyRetries) {
			t.Errorf("retry %d is miscounted", i)
		}
	}
}
