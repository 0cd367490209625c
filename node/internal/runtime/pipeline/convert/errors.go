package convert

import (
	"errors"
	"net/http"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/service"
)

// cited starts the reasons why a value cannot be converted.
const cited = "{field}: {value} "

// unconvertible is why a value cannot be converted. The converter adds the field and the value.
type unconvertible struct {
	reason reject.Reason
	params []any
}

func because(reason reject.Reason, params ...any) error { return &unconvertible{reason, params} }

// Error implements error.
func (u *unconvertible) Error() string { return u.reason.Code }

// serviceError gives an error of the library the form that its operation has. It returns any other as it is.
func serviceError(err error) error {
	if e, ok := errors.AsType[*fault.Error](err); ok {
		return &service.Error{Code: e.Code, Message: e.Message, Details: e.Details, Status: http.StatusInternalServerError}
	}
	return err
}

// SyntaxError reports an operand that was not converted first, which only edited code can cause.
type SyntaxError struct{}

// Error implements error.
func (SyntaxError) Error() string {
	return "an operand is not a number in plain notation; convert it with toDecimal first"
}
