package outcomes

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"signalbox.internal/node/api/base"
)

// writesParam is the parameter of a cause that lists writes with their values.
const writesParam = "writes"

// cause returns the cause of a device write's stored warning, without its list of writes, or nil.
func (d *details) cause() *base.Cause {
	code := base.CauseWriteHeld
	switch {
	case d.Held == "" && d.Later == "":
		return nil
	case d.Held == "":
		return base.NewCause(base.CauseWriteOutOfOrder, writesParam, omittedWrites)
	case d.AtEnd:
		return base.NewCause(base.CauseWritesOmitted, writesParam, omittedWrites)
	case d.AnyValue:
		code = base.CauseVaryingWriteHeld
	}
	return base.NewCause(code, "position", strconv.Itoa(d.Position), writesParam, omittedWrites)
}

// notice returns a warning of a decision as an error with a cause.
func notice(cause *base.Cause, format string, args ...any) error {
	return &base.Notice{Text: fmt.Sprintf(format, args...), Cause: cause}
}

// Notices splits the error of [Decision.Continue] into its warnings. mask hides secrets.
func Notices(err error, mask func(string) string) (all []base.Notice) {
	if parts := joinedErrors(err); parts != nil {
		for _, part := range parts {
			all = append(all, Notices(part, mask)...)
		}
		return all
	}
	out := base.Notice{Text: mask(err.Error())}
	if n, ok := errors.AsType[*base.Notice](err); ok && n.Cause != nil {
		var params []string
		for name, value := range n.Cause.Params {
			params = append(params, name, mask(value))
		}
		out.Cause = base.NewCause(n.Cause.Code, params...)
	}
	return []base.Notice{out}
}

// joinedErrors returns the arguments of [errors.Join], or nil if another function has created err.
func joinedErrors(err error) []error {
	joined, ok := err.(interface{ Unwrap() []error }) //nolint:errorlint // only the outermost error counts
	if !ok {
		return nil
	}
	var lines []string
	for _, part := range joined.Unwrap() {
		lines = append(lines, part.Error())
	}
	if strings.Join(lines, "\n") != err.Error() {
		return nil
	}
	return joined.Unwrap()
}
