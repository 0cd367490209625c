package consumer

import (
	"net/http"

	"signalbox.internal/node/service"
)

// failureClass says how to handle a message after its service call has failed: retry, wait or give up.
type failureClass int

const (
	retryable   failureClass = iota // the service failed: another attempt may help
	unavailable                     // the service cannot be called now: the message is not at fault
	permanent                       // the service rejects the message, and would do so again
)

// classify returns the class of a service call's error; deployed is whether the channel's own service existed
// at the time of the call.
func classify(e *service.Error, deployed bool) failureClass {
	if e.Code == service.CodeNotFound && deployed {
		return retryable // a nested call: the name may come from this message, so waiting could block the channel forever
	}
	switch e.Code {
	case service.CodeBusy, service.CodeDisabled, service.CodeNotFound:
		return unavailable
	}
	switch status := e.HTTPStatus(); {
	case status == http.StatusRequestTimeout, status == http.StatusTooEarly, status == http.StatusTooManyRequests, status >= 500:
		return retryable
	}
	return permanent
}
