package consumer

import (
	"cmp"
	"encoding/json"
	"net/http"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb/textlimit"
)

// maxBusyRetries bounds the uncounted attempts, because a service can occupy the connections itself.
const maxBusyRetries = 10

// sendHistory is what the failed attempts at the current call reveal about its delivery.
type sendHistory struct {
	started     bool
	maybeSent   string // the failure of the last attempt that may have reached the remote system
	busyRetries int

	responseLost string // see [connector.Failure.ResponseLost]
}

// detailOf returns a member of an error's details, which are JSON if they come from a runtime.
func detailOf(e *service.Error, name string) gjson.Result {
	details, err := json.Marshal(e.Details)
	if err != nil {
		return gjson.Result{}
	}
	return gjson.GetBytes(details, name)
}

// explain records a failure. If it says that nothing was sent, it adds that an earlier attempt may have.
func (h *sendHistory) explain(e *service.Error, attempt int) *service.Error {
	const maxEarlier = 200
	if !h.started && attempt > 1 {
		h.maybeSent = "before a restart or takeover"
	}
	h.started = true
	sent := detailOf(e, "sent").Type
	if sent == gjson.True || sent != gjson.False && e.HTTPStatus() == http.StatusGatewayTimeout {
		h.maybeSent = textlimit.Bytes(e.Message, maxEarlier)
	}
	if sent != gjson.False || h.maybeSent == "" {
		return e
	}
	noted := *e
	noted.Message = "an earlier attempt may have delivered the message (" + h.maybeSent + "); last attempt: " + e.Message
	return &noted
}

// noteLostResponse remembers a request of an attempt that may have arrived. e can be nil.
func (h *sendHistory) noteLostResponse(e *trace.Exchange) {
	h.responseLost = cmp.Or(e.FailedWith(base.CauseResponseLost), h.responseLost)
}

// excuses reports whether an attempt does not count, because it only waited for a busy connection.
func (h *sendHistory) excuses(e *service.Error) bool {
	if e.Code != service.CodeOutgoing || !detailOf(e, "busy").Bool() {
		return false
	}
	h.busyRetries++
	return h.busyRetries <= maxBusyRetries
}
