package topics

import (
	"errors"
	"net/http"

	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var (
	notStored = message.Template{
		Code: "publish_not_stored",
		Text: "the message was not stored because the ODB is unavailable, overloaded or not writable; try again later",
	}
	notConfirmed = message.Template{
		Code: "publish_unconfirmed",
		Text: "the ODB did not confirm the message, so it may or may not have been stored; publish it again with the same id",
	}
)

// Error codes of a failed publish call. All have HTTP status 503.
const (
	CodeFull           = "topic.full"
	CodeNoSubscription = "topic.no_subscription"
	CodeUnavailable    = "topic.unavailable"
	CodeOutcomeUnknown = "topic.outcome_unknown"
)

// CodeKeyReused is the code, with status 422, of a request whose [DeliveryKey] was accepted with other content.
const CodeKeyReused = "idempotency_key_reused"

// notStoredError returns the error for a message that was certainly not stored.
func notStoredError(status int, code, format string, args ...any) *service.Error {
	e := service.Errorf(status, code, format, args...)
	e.Details = map[string]any{"sent": false}
	return e
}

// invalidPublishError returns the error for invalid arguments of a publish call.
func invalidPublishError(format string, args ...any) *service.Error {
	return notStoredError(http.StatusInternalServerError, service.CodeArguments, "cannot publish: "+format, args...)
}

func tooLargeError(what string, size, limit int) *service.Error {
	return notStoredError(http.StatusRequestEntityTooLarge, service.CodeTooLarge, "the size of %s is %d bytes, but the limit is %d; store large data elsewhere and publish a reference to it", what, size, limit)
}

// unavailableError returns the error for a message that was not stored because the ODB is unavailable. The
// error text omits the cause, which can contain host names.
func unavailableError(cause error) *service.Error {
	n := notStored.New()
	e := notStoredError(http.StatusServiceUnavailable, CodeUnavailable, "%s", n.Text)
	e.Cause, e.Diagnosis = cause, n.Cause
	return e
}

// outcomeUnknownError returns the error for a message that the ODB may or may not have stored.
func outcomeUnknownError(cause error) *service.Error {
	e := service.ErrorWith(http.StatusServiceUnavailable, CodeOutcomeUnknown, notConfirmed.New())
	e.Details, e.Cause = map[string]any{"outcome": "unknown"}, cause
	return e
}

// writeFailure converts an error of Enqueue into the error for the publisher. Unless the message was
// certainly not stored, the outcome is reported as unknown.
func writeFailure(err error) *service.Error {
	if hasCause[*odb.LowDisk](err) {
		e := notStoredError(http.StatusServiceUnavailable, CodeFull, "the message was not stored because the ODB's disk is nearly full; try again later, when the backlog has drained")
		e.Cause = err
		return e
	}
	closed := hasCause[*odb.Unwritable](err) || hasCause[*odb.Frozen](err) || hasCause[*odb.Moved](err) || hasCause[*odb.Unmigrated](err)
	if closed || hasCause[*odb.Away](err) || odb.KindOf(err) == odb.Invalid || errors.Is(err, durable.ErrStaleKey) {
		return unavailableError(err)
	}
	return outcomeUnknownError(err)
}

func hasCause[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}
