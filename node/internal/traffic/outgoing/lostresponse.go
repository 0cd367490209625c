package outgoing

import (
	"encoding/json"
	"net/http"
	"strings"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/runtime/outcomes"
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
	switch group, verb, _ := strings.Cut(op, "."); group {
	case "http", "soap":
		var request struct {
			Method     string
			Idempotent bool
		}
		if json.Unmarshal(args, &request) != nil {
			return true
		}
		if request.Idempotent || request.Method == http.MethodPut || request.Method == http.MethodDelete {
			return false
		}
		return service.MayHaveEffect(op, args, nil, nil)
	case "sql":
		return verb == "commit" || service.MayHaveEffect(op, args, nil, nil)
	case "file":
		return verb == "write" // the recipient may have collected the file
	case "amqp", "kafka", "mqtt", "redis", "tcp", "websocket":
		return true
	}
	return false
}
