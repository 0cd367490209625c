package outgoing

import (
	"errors"
	"fmt"
	"net"
	"regexp"
	"strings"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

// hiddenError is a cause without its text.
type hiddenError struct{ cause error }

func (hiddenError) Error() string   { return "the message settings hide the details" }
func (h hiddenError) Unwrap() error { return h.cause }

// conceal returns the error of a confidential call's operation without the text that can quote its data.
func conceal(err error, connection, op string) error {
	if err == nil || connector.IsLoginRejected(err) {
		return err
	}
	e := *service.AsError(err)
	facts := []string{e.Code}
	details, _ := e.Details.(map[string]any)
	for _, name := range []string{"status", "reason", "sqlstate", "number", "constraint"} {
		if value := fmt.Sprint(details[name]); details[name] != nil && isIdentifier.MatchString(value) {
			facts = append(facts, name+" "+value)
		}
	}
	if network, ok := errors.AsType[*net.OpError](err); ok {
		facts = append(facts, network.Error())
	}
	e.Cause = hiddenError{e.Cause}
	e.Message = fmt.Sprintf("%s: %s failed (%s); %v", connection, op, strings.Join(facts, ", "), e.Cause)
	if seen, ok := errors.AsType[*connector.Seen](err); ok {
		hidden := *seen
		hidden.Err = &e
		return &hidden
	}
	return &e
}

// concealResult conceals the errors that a successful operation reports, such as those of rejected rows.
func concealResult(result any, connection, op string) {
	if r, ok := result.(interface{ ReplaceErrors(func(error) error) }); ok {
		r.ReplaceErrors(func(err error) error { return conceal(err, connection, op) })
	}
}

var isIdentifier = regexp.MustCompile(`^\w+$`)
