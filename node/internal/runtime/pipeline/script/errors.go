package script

import (
	"errors"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// rejectedByCode is an Invalid of the script. Its author is responsible for the content of its text.
var rejectedByCode = reject.Reason{Code: "rejected_by_code", Text: "{reason}"}

// misuse is a mistake in edited code. The script gets it as an ordinary error.
type misuse string

// Error implements error.
func (m misuse) Error() string { return string(m) }

// thrown is an error of the script, or the cause of its Go counterpart.
type thrown struct {
	number  any // in the script
	message string
	code    string // of the counterpart
}

// Error implements error.
func (t *thrown) Error() string { return t.message }

// remembered has the latest errors that the script has received, so that it can rethrow them.
type remembered struct {
	latest [64]error
	count  int
	// refusal is the latest result of a built-in table's rejection. The script sees only its sentence.
	refusal *reject.Error
}

func (r *remembered) add(err error) value.Number {
	r.count++
	r.latest[r.count%len(r.latest)] = err
	return value.Int(r.count)
}

// get returns nil if the error is unknown or too old.
func (r *remembered) get(number any) error {
	n := value.AsInt(number)
	if n <= 0 || n > r.count || n <= r.count-len(r.latest) {
		return nil
	}
	return r.latest[n%len(r.latest)]
}

// exportError returns an error for the script.
func (b *Bridge) exportError(err error) special {
	class, message, code := "Error", b.current().Sentence(err), ""
	var fields, fault, number any
	own, _ := errors.AsType[*thrown](err)
	_, isMisuse := errors.AsType[misuse](err)
	_, isSyntax := errors.AsType[convert.SyntaxError](err)
	switch rejection, failure := reject.As(err), pipeline.Failure(err); {
	case rejection != nil && rejection.Kind == reject.ShapeChanged:
		class, code, fields = "ShapeChanged", rejection.Code, value.Strings(rejection.Fields)
	case rejection != nil:
		class, code = "Invalid", rejection.Code
	case failure != nil:
		code, fault = failure.Code, b.host.Fault(failure)
	case isSyntax:
		class = "SyntaxError"
	case own == nil && !isMisuse:
		fault = b.host.Fault(err)
	}
	if own != nil && own.code == code {
		number = own.number
	}
	return special{"error", object(
		"class", class, "message", message, "fields", fields, "fault", fault, "script", number, "node", b.job.errors.add(err),
	)}
}

// importError returns the error that the script has thrown.
func (b *Bridge) importError(description any) error {
	o, run := value.AsObject(description), b.current()
	own := &thrown{number: o.Get("script"), message: value.AsString(o.Get("message"))}
	original := b.job.errors.get(o.Get("node"))
	if original != nil && run.Sentence(original) == own.message {
		return original
	}
	switch o.Get("class") {
	case "Invalid", "ShapeChanged":
		return rejectionOf(o, own, reject.As(original))
	case "ServiceError":
		own.code = value.AsString(o.Get("code"))
		return &service.Error{Code: own.code, Message: own.message, Status: value.AsInt(o.Get("status")), Details: o.Get("details"), Cause: own}
	case "Error":
		if run.Confidential {
			own.message = pipeline.HiddenNote
		}
	}
	return own
}

// rejectionOf returns the rejection for an Invalid. original is set if the script has only changed its message.
func rejectionOf(description *value.Object, own *thrown, original *reject.Error) *reject.Error {
	rejection := rejectedByCode.New("reason", own.message)
	if original != nil {
		rejection.Kind, rejection.MessageID = original.Kind, original.MessageID
	}
	if description.Get("class") == "ShapeChanged" {
		rejection.Kind, rejection.Fields = reject.ShapeChanged, texts(description.Get("fields"))
	}
	own.code, rejection.Cause = rejection.Code, own
	return rejection
}

// exportRejection returns nil for nil.
func (b *Bridge) exportRejection(rejection *reject.Error) any {
	if rejection == nil {
		return nil
	}
	return b.exportError(rejection)
}

// importRejection imports an error that the script has returned instead of throwing it. It returns nil for none.
func (b *Bridge) importRejection(description any, err error) (*reject.Error, error) {
	if err != nil || !value.IsTruthy(description) {
		return nil, err
	}
	err = b.importError(description)
	if rejection := reject.As(err); rejection != nil {
		return rejection, nil
	}
	return nil, err
}
