package outgoing

import (
	"encoding/json"
	"net/http"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
)

// isResponseLost reports whether a failed operation may have been executed, so that a resend would repeat it. It is
// false if the operation has an unknown outcome of its own, whose decision prevents that.
func isResponseLost(call *service.Call, op string, args json.RawMessage, e *service.Error) bool {
	cause := connector.Classify(e)
	isInterrupted := e.Code == service.CodeCanceled || e.Code == service.CodeOutDown
	if !isInterrupted && !cause.Is(base.CauseConnectionLost) && !cause.Is(base.CauseNoResponse) {
		return false
	}
	if e.Status == http.StatusFailedDependency || outcomes.Of(call).InOnce() {
		return false
	}
	return service.OutcomeUnknown(e) && isUnsafeToRepeat(op, args)
}

// isUnsafeToRepeat reports whether an operation can have a second effect. Device writes have their own records.
func isUnsafeToRepeat(op string, args json.RawMessage) bool {
	var request struct {
		Method     string
		Idempotent bool
	}
	_ = json.Unmarshal(args, &request) // only HTTP and SOAP have these arguments
	if request.Idempotent || request.Method == http.MethodPut || request.Method == http.MethodDelete {
		return false
	}
	return !effect.Of(op).Is(effect.Idempotent|effect.Device) && service.TakesEffect(op, args, nil)
}
