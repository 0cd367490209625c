package readings

import (
	"errors"
	"net/http"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

// Unconfirmed adapts the error of a write that the device may have executed: its status 424
// keeps a channel from retrying the message. Nil and the errors of unsent writes are unchanged.
func Unconfirmed(err error) error {
	seen, ok := errors.AsType[*connector.Seen](err)
	if !ok || seen.Err.Code != service.CodeOutgoing {
		return err
	}
	if details, _ := seen.Err.Details.(map[string]any); details["sent"] == true {
		seen.Err.Status = http.StatusFailedDependency
		seen.Err.Message += "; the device may have executed the write, so read the value before you repeat it"
	}
	return err
}
